using Ham4Db.Core.Planning;
using Ham4Db.Functions.Configuration;
using Ham4Db.Simulator.Engines;
using Ham4Db.Simulator.Scenarios;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Managers;

/// <summary>A setup as the managers' configuration.</summary>
internal static class ManagerOptions
{
    public static Ham4DbOptions Of(Setup setup, Server seed, string dataFolder)
    {
        var defaults = new Ham4DbOptions();
        return defaults with
        {
            DataFolder = dataFolder,
            Storage =
                setup.Managers > 1
                    ? $"mysql://ham4db@{(setup.HostsStore ? $"{seed.Key()}" : "store")}/ham4db"
                    : "sqlite",
            DiscoverySeeds = [$"{seed.Key().Engine}:{seed.Key()}"],
            HostnameResolveMethod = "none",
            MySQLHostnameResolveMethod = "none",
            MySQLReplicationUser = "repl",
            MySQLReplicationPassword = "repl",
            PostgreSQLReplicationUser = "repl",
            PostgreSQLReplicationPassword = "repl",
            RecoverMasterClusterFilters = ["*"],
            RecoverIntermediateMasterClusterFilters = ["*"],
            AutoRebuildClusterFilters = setup.RebuildsAutomatically ? ["*"] : [],
            RecoverNonWriteableMaster = setup.ReopensPrimary,
            RecoveryPeriodBlockSeconds = setup.RepeatsFailovers ? 1 : defaults.RecoveryPeriodBlockSeconds,
            IsRecoveryPeriodBlockSet = setup.RepeatsFailovers,
            DataLossPolicy = setup.RequiresNoLoss ? DataLossPolicy.Require : DataLossPolicy.Prefer,
            HangToleranceMilliseconds = setup.ToleranceSeconds * 1000,
            InstancePollSeconds = setup.PollSeconds,
            HAProxyAdmins = setup.HasRouter
                ?
                [
                    new()
                    {
                        Address = "/simulated/haproxy.sock",
                        WriterBackend = "writer",
                        Clusters = ["*"],
                    },
                ]
                : [],
        };
    }
}
