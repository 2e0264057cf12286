using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Configuration.Loading;
using Ham4Db.Functions.Hosting;
using Microsoft.Extensions.Configuration;

namespace Ham4Db.Cli.Commands;

/// <summary>Reads a configuration file as <c>up</c> does, and starts nothing.</summary>
internal static class ConfigurationCheck
{
    /// <summary>All that would be said of it, errors included.</summary>
    public static IReadOnlyList<ConfigurationNote> Run(string file, CliEnvironment environment)
    {
        IReadOnlyList<ConfigurationNote> notes = [];
        try
        {
            var settings = new ConfigurationBuilder().AddEnvironmentVariables().Build();
            var loaded = new OptionsLoader(environment.Variable, Directory.GetCurrentDirectory()).Load(file, settings);
            notes = loaded.Notes;
            if (loaded.Options.UseSSL)
            {
                ServerTls.From(loaded.Options);
            }
            return notes;
        }
        catch (ConfigurationException exception)
        {
            return [.. notes, .. exception.Notes];
        }
    }
}
