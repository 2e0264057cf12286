using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Records;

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
            Term = new Term(back, Then.AddMinutes(1)),
        };
        var settled = SharedStorage.Settled(merged);
        Assert.Equal([gone], settled.Demoted.Select(d => d.Key));
        Assert.Equal(9, settled.Epoch);
        Assert.Equal(
            2,
            SharedStorage.Settled(merged with { Term = new Term(back, Then.AddMinutes(-1)) }).Demoted.Count
        );
    }

    [Theory]
    [InlineData(false, "failover", 1)]
    [InlineData(true, "repair", 3)]
    public void A_running_failover_survives_the_merge_unless_the_other_side_ended_it(
        bool wasKnown,
        string uid,
        long epoch
    )
    {
        var failover = Running("failover", RecoveryKind.DeadPrimary, 1);
        var repair = Running("repair", RecoveryKind.DeadIntermediate, 3);
        var before = wasKnown ? failover : FleetJson.Write(new ClusterState());

        foreach (var (ours, theirs) in new[] { (failover, repair), (repair, failover) })
        {
            var settled = SharedStorage.Settled(SharedStorage.KeepPromotion(new(before, ours, theirs, Merged: repair)));

            Assert.Equal((uid, uid, epoch), (settled.ActiveRecovery!.Uid, settled.Work!.Uid, settled.Epoch));
        }
    }

    [Theory]
    [InlineData("db-2", 2, "promoted")]
    [InlineData("db-3", 2, "watched")]
    [InlineData("db-2", 600, "watched")]
    public void The_demotion_of_the_manager_that_promoted_survives_the_merge(string successor, int seconds, string uid)
    {
        var promoted = Demoting("promoted", "db-2", Then, wasProtected: true);
        var watched = Demoting("watched", successor, Then.AddSeconds(seconds), wasProtected: false);

        var merged = SharedStorage.KeepPromotion(new(Before: null, promoted, watched, Merged: watched));

        Assert.Equal(uid, Assert.Single(merged.Demoted).RecoveryUid);
    }

    [Fact]
    public void The_demotion_of_a_completed_failover_replaces_that_of_its_unfinished_rival()
    {
        var unfinished = FleetJson.Read<ClusterState>(Demoting("rival", "db-2", Then, wasProtected: true));
        var rival = FleetJson.Write(unfinished with { Term = new(unfinished.Demoted[0].Key, default) });
        var winner = FleetJson.Read<ClusterState>(Demoting("winner", "db-2", Then.AddSeconds(8), wasProtected: true));
        var recovery = FleetJson.Read<ClusterState>(Running("winner", RecoveryKind.DeadPrimary, 6)).ActiveRecovery!;
        var completed = FleetJson.Write(
            winner with
            {
                Term = new(new(DatabaseEngine.MySql, "db-2", 3306), Then.AddSeconds(9)) { Epoch = 6 },
                LastRecovery = recovery with { Status = RecoveryStatus.Succeeded },
            }
        );

        foreach (var (ours, theirs) in new[] { (completed, rival), (rival, completed) })
        {
            var merged = SharedStorage.KeepPromotion(new(Before: null, ours, theirs, Merged: rival));

            Assert.Equal("winner", Assert.Single(merged.Demoted).RecoveryUid);
        }
    }

    [Fact]
    public void A_place_that_has_missed_a_promotion_cannot_end_the_demotion_of_its_old_primary()
    {
        var before = Demoting("switchover", "db-2", Then, wasProtected: true);
        var undone = FleetJson.Write(new ClusterState { Epoch = 3 });
        var failover = FleetJson.Read<ClusterState>(
            Demoting("failover", "db-2", Then.AddSeconds(8), wasProtected: true)
        );
        var promoted = FleetJson.Write(
            failover with
            {
                Term = new(failover.Demoted[0].Successor!.Value, Then.AddSeconds(9)) { Epoch = 2 },
            }
        );

        foreach (var (ours, theirs) in new[] { (promoted, undone), (undone, promoted) })
        {
            var merged = SharedStorage.KeepPromotion(new(before, ours, theirs, Merged: undone));

            Assert.Equal("failover", Assert.Single(merged.Demoted).RecoveryUid);
        }
    }

    private static string Demoting(string uid, string successor, DateTimeOffset at, bool wasProtected)
    {
        var demotion = new DemotedInstance
        {
            Key = new(DatabaseEngine.MySql, "db-1", 3306),
            Successor = new InstanceKey(DatabaseEngine.MySql, successor, 3306),
            RecoveryUid = uid,
            At = at,
            WasProtected = wasProtected,
        };
        return FleetJson.Write(new ClusterState { Demoted = [demotion] });
    }

    private static string Running(string uid, RecoveryKind kind, long epoch) =>
        FleetJson.Write(
            new ClusterState
            {
                Epoch = epoch,
                ActiveRecovery = new()
                {
                    Uid = uid,
                    ClusterId = "shop",
                    Kind = kind,
                    Epoch = epoch,
                    Failed = new(DatabaseEngine.MySql, "db-1", 3306),
                },
                Work = new(uid, "manager"),
            }
        );
}
