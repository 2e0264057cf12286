using Ham4Db.Core.Model;
using Ham4Db.Core.Protection;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Monitoring;
using Ham4Db.Functions.Records;

namespace Ham4Db.Functions.Tests.Clusters;

public sealed class TermTests
{
    private static readonly DateTimeOffset Started = new(2026, 12, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly DateTimeOffset Restarted = Started.AddHours(1);
    private static readonly InstanceKey Primary = new(DatabaseEngine.MySql, "db-1", 3306);
    private static readonly Term Open = new(Primary, At: default) { Process = Started };

    [Fact]
    public void A_promotion_that_an_earlier_release_stored_is_a_term_and_keeps_its_name()
    {
        var key = FleetJson.Write(Primary);
        var stored =
            $$$"""{"epoch":7,"latestPromotion":{"key":{{{key}}},"at":"2026-12-01T12:00:00+00:00","epoch":5}}""";

        var state = FleetJson.Read<ClusterState>(stored);

        Assert.Equal(new Term(Primary, Started) { Epoch = 5 }, state.Term);
        Assert.Contains("\"latestPromotion\":{", FleetJson.Write(state), StringComparison.Ordinal);
    }

    [Fact]
    public void The_only_writer_of_a_new_cluster_gets_the_term() =>
        Assert.Equal(Open, Learn(term: null, Server(Started, isReadOnly: false)));

    [Fact]
    public void A_primary_that_restarts_read_only_is_owed_its_writes()
    {
        var restarted = Server(Restarted, isReadOnly: true);

        Assert.True(Learn(Open, restarted)!.OwesWritesTo(restarted));
    }

    [Fact]
    public void A_primary_that_an_operator_closed_stays_closed_after_a_restart()
    {
        var closed = Learn(Open, Server(Started, isReadOnly: true))!;

        Assert.False(closed.OwesWritesTo(Server(Restarted, isReadOnly: true)));
        Assert.False(Learn(closed, Server(Restarted, isReadOnly: false))!.IsClosed);
    }

    [Theory]
    [InlineData(-1, true)]
    [InlineData(1, false)]
    public void Only_a_probe_after_an_aborted_recovery_shows_that_its_undo_worked(
        int probedAfterSeconds,
        bool isStillOwed
    )
    {
        var owed = Open with { OwedSince = Restarted.AddSeconds(-probedAfterSeconds) };

        var learned = Learn(owed, Server(Started, isReadOnly: false))!;

        Assert.Equal(isStillOwed, learned.OwesWritesTo(Server(Started, isReadOnly: true)));
    }

    [Theory]
    [InlineData(true, "server-unreachable", true)]
    [InlineData(true, "data-loss-policy", false)]
    [InlineData(false, "server-unreachable", false)]
    public void A_failure_keeps_the_protection_and_a_changed_setting_ends_it(
        bool wasProtected,
        string lack,
        bool expected
    )
    {
        var protection = new ClusterProtection(IsProtected: false, [new(lack, "", "", [])]);

        var learned = Learn(
            Open with
            {
                IsProtected = wasProtected,
            },
            Waiting(Server(Started, isReadOnly: false)),
            protection
        )!;

        Assert.Equal(expected, learned.IsProtected);
    }

    [Fact]
    public void A_writer_whose_commits_do_not_wait_ends_the_protection()
    {
        var protection = new ClusterProtection(IsProtected: false, [new("commits-do-not-wait", "", "", [])]);

        var learned = Learn(Open with { IsProtected = true }, Server(Started, isReadOnly: false), protection)!;

        Assert.False(learned.IsProtected);
    }

    [Theory]
    [InlineData(false, null)]
    [InlineData(true, true)]
    public void A_restarted_primary_gets_its_durability_before_its_writes(bool hasRestarted, bool? waits)
    {
        var state = new ClusterState
        {
            Term = Open,
            Desired = new() { Durability = new() { Acknowledgers = 1 } },
        };
        var server = Server(hasRestarted ? Restarted : Started, isReadOnly: true);

        Assert.Equal(waits, CommitSettings.ForReopening(state, server).Waits);
    }

    [Fact]
    public void A_protected_primary_whose_fence_was_interrupted_gets_its_durability_before_its_writes()
    {
        var state = new ClusterState
        {
            Term = Open with { IsProtected = true },
            Desired = new() { Durability = new() { Acknowledgers = 1 } },
        };

        Assert.True(CommitSettings.ForReopening(state, Server(Started, isReadOnly: true)).Waits);
    }

    private static InstanceSnapshot Server(DateTimeOffset startedAt, bool isReadOnly) =>
        new()
        {
            Key = Primary,
            SeenAt = Restarted,
            StartedAt = startedAt,
            IsReadOnly = isReadOnly,
            SemiSync = new() { IsAvailable = true },
        };

    private static InstanceSnapshot Waiting(InstanceSnapshot server) =>
        server with
        {
            SemiSync = new()
            {
                SourceEnabled = true,
                SourceActive = true,
                WaitForReplicaCount = 1,
            },
        };

    private static Term? Learn(Term? term, InstanceSnapshot server, ClusterProtection? protection = null)
    {
        var topology = new ClusterTopology("c", [new ClusterMember { Snapshot = server, LastChecked = Restarted }]);
        return TermLearner.Learn(new ClusterState { Term = term }, topology, protection);
    }
}
