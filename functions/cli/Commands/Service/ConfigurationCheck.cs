using Ham4Db.Functions.Configuration;
using Microsoft.Extensions.Configuration;

namespace Ham4Db.Cli.Commands;

/// <summary>Reads a configuration file as <c>up</c> does, and starts nothing.</summary>
internal static class ConfigurationCheck
{
    /// <summary>All that would be said of it, errors included.</summary>
    public static IReadOnlyList<ConfigurationNote> Run(string file, CliEnvironment environment)
    {
        List<ConfigurationNote> notes = [];
        var variables = ReadVariables(file, notes);
        try
        {
            var keys = variables
                .Select(pair =>
                    KeyValuePair.Create(pair.Key.Replace("__", ":", StringComparison.Ordinal), (string?)pair.Value)
                )
                .DistinctBy(pair => pair.Key, StringComparer.OrdinalIgnoreCase);
            var settings = new ConfigurationBuilder().AddInMemoryCollection(keys).AddEnvironmentVariables().Build();
            var loaded = new OptionsLoader(
                name => environment.Variable(name) ?? variables.GetValueOrDefault(name),
                Directory.GetCurrentDirectory()
            ).Load(file, settings);
            notes.AddRange(loaded.Notes);
            notes.AddRange(CheckAccess(file, loaded.Options));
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

    // The packaged service reads this directory's files as its own account.
    private static IEnumerable<ConfigurationNote> CheckAccess(string file, Ham4DbOptions options)
    {
        if (Path.GetDirectoryName(Path.GetFullPath(file)) != "/etc/ham4db")
        {
            return [];
        }

        var named = typeof(Ham4DbOptions)
            .GetProperties()
            .Where(setting =>
                setting.Name.EndsWith("KeyFile", StringComparison.Ordinal)
                || setting.Name.EndsWith("CertFile", StringComparison.Ordinal)
                || setting.Name.EndsWith("CAFile", StringComparison.Ordinal)
            )
            .Select(setting => setting.GetValue(options))
            .OfType<string>();
        return ServiceAccess
            .FindUnreadable("ham4db", named.Prepend(file).Distinct())
            .Select(path => new ConfigurationNote(
                ConfigurationNoteLevel.Warning,
                path,
                "",
                "The service's account, ham4db, cannot read this file."
            ));
    }

    // systemd passes this file to the service, so the check must see the same variables.
    private static Dictionary<string, string> ReadVariables(string file, List<ConfigurationNote> notes)
    {
        var path = Path.Join(Path.GetDirectoryName(file), "ham4db.env");
        try
        {
            return File.Exists(path) ? EnvironmentFile.Parse(File.ReadAllText(path)) : [];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            notes.Add(
                new(
                    ConfigurationNoteLevel.Warning,
                    path,
                    "",
                    $"The check runs without this file's variables: {exception.Message}"
                )
            );
            return [];
        }
    }
}
