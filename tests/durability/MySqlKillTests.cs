using Ham4Db.Durability.Tests.Support;
using Ham4Db.Topologies;

namespace Ham4Db.Durability.Tests;

public sealed class MySqlKillTests
{
    // What differs between the engines is in the operations on servers.
    [LongFact]
    public Task On_MySQL_they_end_the_same_wherever_the_manager_is_killed_between_operations_on_servers() =>
        new KillMatrix(Rig.Servers(ServerFlavor.MySql), Clusters: 4).RunAsync(b =>
            b.Label.StartsWith("server ", StringComparison.Ordinal)
        );
}
