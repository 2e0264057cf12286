using Ham4Db.Core.Planning;
using Ham4Db.Durability.Tests.Support;
using Ham4Db.Topologies;

namespace Ham4Db.Durability.Tests;

public sealed class StandbyManagerKillTests
{
    [Theory, InlineData(RecoveryKind.DeadPrimary), InlineData(RecoveryKind.PlannedTakeover)]
    public Task Another_manager_goes_on_with_it_wherever_the_one_in_charge_is_killed(RecoveryKind kind) =>
        KillMatrix.RunAsync(
            ServerFlavor.MariaDb,
            kind,
            b => b is { IsBefore: false, Occurrence: 1, Label: "decide promotion" or "server stop receiver" or "server end clients" or "server reset replication" or "server writable" or "server repoint" },
            hasStandby: true);

    // Each death costs the time of a lease, too much for every run: "-explicit only" runs it.
    [Theory(Explicit = true), InlineData(RecoveryKind.DeadPrimary), InlineData(RecoveryKind.PlannedTakeover)]
    public Task Another_manager_goes_on_after_every_change(RecoveryKind kind) =>
        KillMatrix.RunAsync(ServerFlavor.MariaDb, kind, b => !b.IsBefore, hasStandby: true);
}
