using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.PostgreSql;
using Ham4Db.ElectionServers.PostgreSql;

namespace Ham4Db.Agent.Elections;

/// <summary>What must precede every start of a PostgreSQL server whose agent votes.</summary>
internal static class PostgreSqlStart
{
    private const int LockAttempts = 500;
    private static readonly TimeSpan LockPause = TimeSpan.FromMilliseconds(10);

    /// <summary>The directory with the server's role. The server cannot enter the private directory of an agent that runs as root.</summary>
    public static string FolderOf(AgentOptions options)
    {
        var beside = $"{Path.TrimEndingDirectorySeparator(options.StateFolder)}-role";
        var isRoots = options.HostFolder.Length == 0 && (Environment.IsPrivilegedProcess || Directory.Exists(beside));
        return isRoots ? beside : FolderIn(options.StateFolder);
    }

    /// <summary>The same on a joined host.</summary>
    public static string FolderIn(string stateFolder) => Path.Combine(stateFolder, "role");

    /// <summary>The link that the server had before its agent took it over, as lines of postgresql.conf.</summary>
    public static string OrdinaryFileIn(string folder) => Path.Combine(folder, "ordinary.conf");

    /// <summary>The settings of that link; null without elections.</summary>
    public static IReadOnlyDictionary<string, string>? FindOrdinaryLink(AgentOptions options)
    {
        var folder = FolderOf(options);
        return new TermSettings(folder).IsInstalled
            ? new SettingFiles(folder, OrdinaryFileIn(folder)).ReadMain()
            : null;
    }

    /// <summary>Does nothing without elections, or while the server runs.</summary>
    public static async Task PrepareAsync(AgentOptions options)
    {
        var (folder, data) = (FolderOf(options), options.Database.DataFolder);
        if (
            !new TermSettings(folder).IsInstalled
            || Postmaster.Read(data).Process.Alive
            || ControlFile.Read(data) is not { } control
        )
        {
            return;
        }

        await using var turn = await TakeTurnAsync(Path.Combine(folder, "start.lock"));

        // Restored files may hold the role that the server had when they were copied.
        var settings = new ServerConfiguration(options.Database, options.StateFolder).Settings;
        if (settings.ReadAutomatic().Keys.Intersect(TermSettings.Owned).Any())
        {
            settings.Set(TermSettings.Owned.ToDictionary(name => name, _ => (string?)null));
        }

        // A restored server would promote itself at its target, and archive a timeline that misleads every other standby.
        settings.ClearRecoveryTarget();
        new StartNotes(folder, data).PrepareStart(
            control.IsShutDown ? new(control.Timeline, (long)control.Checkpoint) : null
        );
    }

    // The agent and the guard's unit may both prepare the same start.
    private static async Task<FileStream> TakeTurnAsync(string path)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return new(path, FileMode.OpenOrCreate, FileAccess.Read, FileShare.None);
            }
            catch (IOException) when (attempt < LockAttempts)
            {
#pragma warning disable RS0030 // Another process holds the lock, so only real time helps.
                await Task.Delay(LockPause, TimeProvider.System, CancellationToken.None);
#pragma warning restore RS0030
            }
        }
    }
}
