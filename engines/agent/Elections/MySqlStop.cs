using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.MySql;
using Ham4Db.ElectionServers.MySql;
using Ham4Db.Engines.Shared.Joining;

namespace Ham4Db.Agent.Elections;

/// <summary>What must precede the shutdown of a MySQL primary, which would confirm the commits that wait for a replica.</summary>
internal static class MySqlStop
{
    /// <summary>Disconnects the primary's clients, or kills it if it does not respond.</summary>
    /// <remarks>The guard's unit can also be stopped alone, which must not disturb the server.</remarks>
    public static async Task PrepareAsync(AgentOptions options)
    {
        var process = new ServerProcess(options.Database);
        if (
            DataLock.FindHolder(options.Database.DataFolder) is not { Alive: true, Pid: var pid }
            || new StateStore(options.StateFolder).LoadLease().WriterPid != pid
            || !await IsStoppingAsync(process.FindUnit(pid))
        )
        {
            return;
        }

        if (!await StopHook.PrepareAsync(new("", ElectedMySql.ConnectionOf(options.Database), "", "")))
        {
            process.Kill(pid);
        }
    }

    // systemd may not respond while the host shuts down.
    private static async Task<bool> IsStoppingAsync(string unit) =>
        await SystemSetup.TryAsync(new("systemctl", ["show", "--property=Job", "--value", unit])) is not (0, "");
}
