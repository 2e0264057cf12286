using Ham4Db.Core.Model;
using Ham4Db.Functions.Managers;
using Ham4Db.Functions.State.Clusters;

namespace Ham4Db.Functions.Tests.Clusters;

/// <summary>Decisions that managers made apart from each other, as one.</summary>
public sealed class MergedDecisionsTests
{
    private static readonly DateTimeOffset Then = new(2026, 12, 1, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Who_got_the_role_of_the_primary_back_is_not_demoted_any_more()
    {
        var (back, gone) = (
            new InstanceKey(DatabaseEngine.MySql, "db-1", 3306),
            new InstanceKey(DatabaseEngine.MySql, "db-2", 3306)
        );
        DemotedInstance Demoted(InstanceKey key) =>
            new()
            {
                Key = key,
                ServerId = "",
                RecoveryUid = "r",
                At = Then,
                PromotedAt = "",
            };
        var merged = new ClusterState
        {
            Epoch = 9,
            Demoted = [Demoted(back), Demoted(gone)],
            LatestPromotion = new LatestPromotion(back, Then.AddMinutes(1)),
        };
        var settled = SharedStorage.Settled(merged);
        Assert.Equal([gone], settled.Demoted.Select(d => d.Key));
        Assert.Equal(9, settled.Epoch);
        Assert.Equal(
            2,
            SharedStorage
                .Settled(merged with { LatestPromotion = new LatestPromotion(back, Then.AddMinutes(-1)) })
                .Demoted.Count
        );
    }
}
