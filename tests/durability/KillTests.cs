using Ham4Db.Durability.Tests.Support;
using Ham4Db.Topologies;

namespace Ham4Db.Durability.Tests;

public sealed class KillTests
{
    [Fact]
    public Task A_failover_and_a_takeover_end_the_same_if_the_manager_is_killed_after_any_change_of_a_server() =>
        new KillMatrix(Rig.Servers(ServerFlavor.MariaDb), Clusters: 4).RunAsync(boundary =>
            !boundary.IsBefore && boundary.Label.StartsWith("server ", StringComparison.Ordinal)
        );

    [LongFact]
    public Task A_failover_and_a_takeover_end_the_same_wherever_the_manager_is_killed() =>
        new KillMatrix(Rig.Servers(ServerFlavor.MariaDb), Clusters: 7).RunAsync(_ => true);
}
