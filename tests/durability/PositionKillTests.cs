using Ham4Db.Core.Planning;
using Ham4Db.Durability.Tests.Manager;
using Ham4Db.Durability.Tests.Support;
using Ham4Db.Topologies;

namespace Ham4Db.Durability.Tests;

/// <summary>Positions that are not written down, or used twice, would show in rows that are missing or doubled.</summary>
public sealed class PositionKillTests
{
    [LongFact]
    public Task Without_GTIDs_they_end_the_same_wherever_the_manager_is_killed_between_operations_on_servers_and_steps() =>
        new KillMatrix(Rig.Servers(ServerFlavor.MariaDb) with { UseGtid = false }, Clusters: 6).RunAsync(IsTried);

    [LongFact]
    public Task So_does_a_failover_on_MySQL() =>
        new KillMatrix(Rig.Servers(ServerFlavor.MySql) with { UseGtid = false }, Clusters: 3)
        {
            Kinds = [RecoveryKind.DeadPrimary],
        }.RunAsync(IsTried);

    private static bool IsTried(Boundary boundary) =>
        boundary
            is {
                IsBefore: false,
                Label: "server stop replication"
                    or "server repoint"
                    or "server start replication"
                    or "server reset replication"
                    or "server writable"
                    or "write step fix-position ended",
            };
}
