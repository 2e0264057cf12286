using System.Runtime.InteropServices;
using Ham4Db.Cli.Rendering;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Cli.Hosting;

/// <summary>SIGHUP reads the configuration again, as orchestrator's scripts and units expect. In a terminal it ends the process all the same: that is how a closed window says so.</summary>
internal static class ReloadSignal
{
    /// <summary>Listens until it is disposed.</summary>
    public static IDisposable? Listen(ConfigurationState configuration, CliEnvironment environment) =>
        Console.IsInputRedirected ? PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal =>
            {
                signal.Cancel = true;
                environment.Error.WriteLine(SafeText.Clean(Reload(configuration)));
            }) : null;

    private static string Reload(ConfigurationState configuration)
    {
        try
        {
            return configuration.Reload(furtherFile: null).ToString();
        }
        catch (ConfigurationException exception)
        {
            return $"Nothing was changed. {exception.Message}";
        }
    }
}
