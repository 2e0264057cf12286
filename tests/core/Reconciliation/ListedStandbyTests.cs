using Ham4Db.Core.Model;
using Ham4Db.Core.Reconciliation;
using Ham4Db.Core.Tests.Fixtures;

namespace Ham4Db.Core.Tests.Reconciliation;

/// <summary>A protected PostgreSQL cluster with the servers n1 to n3.</summary>
public sealed class ListedStandbyTests
{
    private DesiredState _desired = new();

    [Fact]
    public void A_new_primary_gets_the_standby_that_its_own_list_lacks()
    {
        Assert.Empty(Observe(primary: 1, "n2, n3"));

        Assert.EndsWith("lacks n3.", Assert.Single(Observe(primary: 2, "n1, retired")).Description);
        Assert.Empty(Observe(primary: 2, "n1, retired, n3"));
    }

    [Fact]
    public void A_standby_that_an_operator_has_left_out_stays_out()
    {
        Assert.Empty(Observe(primary: 1, "n2, n3"));

        Assert.Empty(Observe(primary: 1, "n2"));
        Assert.Empty(Observe(primary: 2, "n1"));
    }

    [Fact]
    public void An_operator_can_take_a_standby_off_a_list_that_is_still_incomplete()
    {
        Assert.Empty(Observe(primary: 1, "n2, n3"));
        Assert.Single(Observe(primary: 2, "n3, retired"));

        Assert.Empty(Observe(primary: 2, "retired"));
    }

    private static InstanceKey Key(int number) => new(DatabaseEngine.PostgreSql, $"n{number}", 5432);

    private IEnumerable<Difference> Observe(int primary, string names)
    {
        var fleet = TestFleet.Oracle();
        var members = Enumerable.Range(1, 3).Select(number => number == primary ? Primary() : Standby(number)).ToList();
        _desired = DesiredStateLearner.Learn(_desired, new("c", members) { Desired = _desired }, Key(primary));
        return Differences
            .Find(new("c", members) { Desired = _desired }, new())
            .Where(difference => difference.Instance == Key(primary));

        ClusterMember Primary()
        {
            var waits = new SemiSyncStatus
            {
                IsAvailable = true,
                SourceEnabled = true,
                SourceActive = true,
                WaitForReplicaCount = 1,
                ConnectedReplicas = 1,
                SynchronousStandbyNames = $"ANY 1 ({names})",
            };
            return fleet[1] with
            {
                HoldsProtectedTerm = true,
                Snapshot = fleet[1].Snapshot with { Key = Key(primary), SemiSync = waits },
            };
        }

        ClusterMember Standby(int number) =>
            fleet[2] with
            {
                Snapshot = fleet[2].Snapshot with
                {
                    Key = Key(number),
                    SemiSync = new() { StandbyName = $"n{number}" },
                    Replication = fleet[2].Snapshot.Replication! with { Source = Key(primary) },
                },
            };
    }
}
