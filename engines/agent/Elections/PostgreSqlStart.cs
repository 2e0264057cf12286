using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.PostgreSql;
using Ham4Db.ElectionServers.PostgreSql;

namespace Ham4Db.Agent.Elections;

/// <summary>What must precede every start of a PostgreSQL server whose agent votes.</summary>
internal static class PostgreSqlStart
{
    public static string FolderIn(string stateFolder) => Path.Combine(stateFolder, "role");

    /// <summary>Does nothing without elections, or while the server runs.</summary>
    public static void Prepare(AgentOptions options)
    {
        var (folder, data) = (FolderIn(options.StateFolder), options.Database.DataFolder);
        if (
            !new TermSettings(folder).IsInstalled
            || Postmaster.Read(data).Process.Alive
            || ControlFile.Read(data) is not { } control
        )
        {
            return;
        }

        // Restored files may hold the role that the server had when they were copied.
        var settings = new ServerConfiguration(options.Database, options.StateFolder).Settings;
        if (settings.ReadAutomatic().Keys.Intersect(TermSettings.Owned).Any())
        {
            settings.Set(TermSettings.Owned.ToDictionary(name => name, _ => (string?)null));
        }

        new StartNotes(folder, data).PrepareStart(
            control.IsShutDown ? new(control.Timeline, (long)control.Checkpoint) : null
        );
    }
}
