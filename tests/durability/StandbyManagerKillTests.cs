using Ham4Db.Durability.Tests.Support;
using Ham4Db.Topologies;

namespace Ham4Db.Durability.Tests;

public sealed class StandbyManagerKillTests
{
    // One cluster: of several, some would be the other manager's.
    private static readonly KillMatrix Matrix = new(Rig.Servers(ServerFlavor.MariaDb), Clusters: 1)
    {
        HasStandby = true,
    };

    [LongFact]
    public Task Another_manager_goes_on_with_it_wherever_the_one_in_charge_is_killed() =>
        Matrix.RunAsync(b =>
            b
                is {
                    IsBefore: false,
                    Occurrence: 1,
                    Label: "decide promotion"
                        or "server stop receiver"
                        or "server end clients"
                        or "server reset replication"
                        or "server writable"
                        or "server repoint"
                }
        );

    // Each death costs the time of a lease, too much for every run: "-explicit only" runs it.
    [Fact(Explicit = true)]
    public Task Another_manager_goes_on_after_every_change() => Matrix.RunAsync(b => !b.IsBefore);
}
