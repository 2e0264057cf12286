using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Records;

namespace Ham4Db.Functions.Tests.Clusters;

public sealed class TermCopyTests
{
    private static readonly DateTimeOffset Now = new(2026, 12, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly InstanceKey First = new(DatabaseEngine.MySql, "db-1", 3306);
    private static readonly InstanceKey Second = new(DatabaseEngine.MySql, "db-2", 3306);
    private static readonly ClusterState Backup = new()
    {
        Epoch = 9,
        Term = new(First, Now) { Epoch = 1, IsProtected = true },
        TermRevision = 4,
        Desired = new()
        {
            Durability = new() { Acknowledgers = 1 },
            Members = [new() { Key = Second }, new() { Key = First with { Host = "db-3" } }],
        },
    };

    [Theory]
    [InlineData(false, 0, 0)]
    [InlineData(true, 0, 1)]
    [InlineData(false, 3, 4)]
    public void Agents_get_every_change_of_a_term_that_was_ever_protected(
        bool isProtected,
        long revision,
        long expected
    )
    {
        var before = new ClusterState { Term = new(First, Now), TermRevision = revision };

        var after = TermCopy.Revise(before, before with { Term = new(Second, Now) { IsProtected = isProtected } });

        Assert.Equal(expected, after.TermRevision);
    }

    [Fact]
    public void A_removed_former_primary_counts_toward_no_majority()
    {
        var removed = First with { Host = "db-0" };
        var before = Backup with
        {
            Demoted =
            [
                new()
                {
                    Key = removed,
                    RecoveryUid = "r",
                    At = Now,
                },
            ],
        };

        var after = TermCopy.Revise(before, DemotionTransitions.Forget(before, removed));

        Assert.Null(AskTwoAgents(TermCopy.Of(before)));
        Assert.Equal(before.TermRevision + 1, AskTwoAgents(TermCopy.Of(after))?.TermRevision);
        Assert.Single(after.Demoted);

        static ClusterState? AskTwoAgents(ClusterState copy) =>
            TermCopy.FindNewest(new Dictionary<InstanceKey, ClusterState?> { [First] = copy, [Second] = copy });
    }

    [Fact]
    public void A_store_that_has_promoted_before_it_learned_the_term_gets_its_rules_once()
    {
        var copy = Backup with { Desired = Backup.Desired with { Placement = new() { AcrossZones = true } } };
        var hasty = new ClusterState
        {
            Epoch = 2,
            Term = new(Second, Now) { Epoch = 2 },
        };

        var kept = AdoptionTransitions.KeepRules(hasty, copy);
        var relaxed = kept with { Desired = kept.Desired with { Placement = null } };

        Assert.Equal(
            (hasty.Term, copy.Desired.Placement, 1),
            (kept.Term, kept.Desired.Placement, kept.Desired.Durability.Acknowledgers)
        );
        Assert.Same(relaxed, AdoptionTransitions.KeepRules(relaxed, copy));
    }

    [Fact]
    public void An_operation_that_leaves_the_primary_alone_makes_no_newer_term() =>
        Assert.False(TermCopy.IsNewer(TermCopy.Revise(Backup, Backup with { Epoch = 10 }), Backup));

    [Fact]
    public void The_newest_copy_counts_even_if_only_one_agent_has_it()
    {
        var newer = TermCopy.Of(Backup with { TermRevision = 5 });

        Assert.Same(
            newer,
            TermCopy.FindNewest(
                new Dictionary<InstanceKey, ClusterState?> { [First] = TermCopy.Of(Backup), [Second] = newer }
            )
        );
    }

    [Fact]
    public void A_former_primary_that_is_discovered_alone_does_not_get_its_term_back() =>
        Assert.Null(TermCopy.FindNewest(new Dictionary<InstanceKey, ClusterState?> { [First] = TermCopy.Of(Backup) }));

    [Fact]
    public void Later_recoveries_do_not_outrank_a_promotion_that_their_manager_has_missed()
    {
        var promoted = Backup with
        {
            Term = new(Second, Now) { Epoch = 10, IsProtected = true },
        };
        var stale = Backup with { Epoch = 12, LastRecovery = Failover("repair") with { Epoch = 12 } };

        Assert.True(TermCopy.IsNewer(promoted, stale));
    }

    [Fact]
    public void A_new_store_learns_that_commits_have_to_wait()
    {
        var adopted = AdoptionTransitions.Adopt(new ClusterState(), TermCopy.Of(Backup), "shop", Now);

        Assert.Equal(1, adopted.Desired.Durability.Acknowledgers);
    }

    [Fact]
    public void A_new_store_learns_which_replicas_an_interrupted_failover_has_stopped()
    {
        var request = new RecoveryRequest
        {
            ClusterId = "shop",
            Primary = First,
            Replicas = [Second],
            Witnesses = [Second],
        };
        var failingOver = Backup with
        {
            ActiveRecovery = new()
            {
                Uid = "failover",
                ClusterId = "shop",
                Kind = RecoveryKind.DeadPrimary,
                Failed = First,
            },
            Work = new("failover", "lost") { Request = request },
        };

        var adopted = AdoptionTransitions.Adopt(new ClusterState(), TermCopy.Of(failingOver), "shop", Now);

        Assert.True(adopted.Desired.Find(Second)?.WasInterrupted);
    }

    [Fact]
    public void A_restored_store_takes_the_primary_and_the_demotions_under_a_new_epoch()
    {
        var latest = Backup with
        {
            Term = new(Second, Now) { Epoch = 12, IsProtected = true },
            Demoted = [new() { Key = First, RecoveryUid = "failover" }],
        };
        var copy = TermCopy.Of(TermCopy.Revise(Backup, latest));

        var adopted = AdoptionTransitions.Adopt(Backup, copy, "shop", Now);

        Assert.True(TermCopy.IsNewer(copy, Backup));
        Assert.False(TermCopy.IsNewer(copy, adopted));
        Assert.Equal(Second, adopted.Term?.Key);
        Assert.Equal(First, Assert.Single(adopted.Demoted).Key);
        Assert.Equal(13, adopted.Epoch);
    }

    private static RecoveryRecord Failover(string uid) =>
        new()
        {
            Uid = uid,
            ClusterId = "shop",
            Kind = RecoveryKind.DeadPrimary,
            Epoch = 10,
            Failed = First,
        };
}
