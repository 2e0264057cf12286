using Ham4Db.Core.Model;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Records;

namespace Ham4Db.Functions.Tests.Clusters;

public sealed class SetDesiredStateTests
{
    private static readonly InstanceKey Primary = new(DatabaseEngine.MySql, "db-1", 3306);
    private static readonly InstanceKey Replica = new(DatabaseEngine.MySql, "db-2", 3306);

    [Theory, InlineData(true, "0-1-5"), InlineData(false, "0-1-9")]
    public void A_successor_needs_everything_that_was_logged_until_a_rule_took_effect(
        bool stillAcknowledges,
        string expected
    )
    {
        var state = new ClusterState
        {
            Term = new(Primary, At: default) { IsProtected = true, Inherited = "0-1-5" },
            Desired = Seeing(acknowledges: true),
        };
        var change = new SetDesiredState(Seeing(stillAcknowledges), Epoch: 0) { Logged = "0-1-9" };

        Assert.Equal(expected, change.ApplyTo(state).Term!.Inherited);
    }

    private static DesiredState Seeing(bool acknowledges) =>
        new()
        {
            Placement = new() { Servers = [new(Replica) { NeverAcknowledge = true }] },
            Members =
            [
                new()
                {
                    Key = Replica,
                    Seen = new(Restarts: 0, IsReadOnly: true, acknowledges, WaitsForReplicas: false),
                },
            ],
        };
}
