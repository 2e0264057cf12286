using Ham4Db.Core;
using Ham4Db.Core.Model;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Records;

namespace Ham4Db.Functions.Tests.Clusters;

public sealed class DecisionInvariantsTests
{
    private static readonly InstanceKey Primary = new(DatabaseEngine.MySql, "db-1", 3306);
    private static readonly DemotedInstance Demotion = new() { Key = Primary, RecoveryUid = "r" };
    private static readonly ClusterState Before = new() { Epoch = 5, Generation = 1 };

    [Fact]
    public void A_decision_that_breaks_a_rule_is_refused_with_that_rule()
    {
        var stale = new RecoveryRecord
        {
            Uid = "r",
            ClusterId = "c",
            Failed = Primary,
            Epoch = 4,
        };

        Assert.Contains("epoch never decreases", Refusal(Before with { Epoch = 4 }));
        Assert.Contains("generation never decreases", Refusal(Before with { Generation = 0 }));
        Assert.Contains("has the cluster's epoch", Refusal(Before with { ActiveRecovery = stale }));
        Assert.Contains("at most one demotion", Refusal(Before with { Demoted = [Demotion, Demotion] }));
    }

    [Fact]
    public void A_state_that_was_already_broken_can_still_be_changed()
    {
        var merged = Before with { Demoted = [Demotion, Demotion] };

        Assert.Null(Record.Exception(() => DecisionInvariants.Assert(merged, merged with { Epoch = 6 })));
    }

    private static string Refusal(ClusterState after) =>
        Assert.Throws<InvariantException>(() => DecisionInvariants.Assert(Before, after)).Message;
}
