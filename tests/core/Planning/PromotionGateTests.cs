using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Tests.Fixtures;

namespace Ham4Db.Core.Tests.Planning;

public sealed class PromotionGateTests
{
    private static readonly PrimaryOutage Killed = new() { IsProcessDown = true };
    private static readonly PrimaryOutage LongSilent = new() { Duration = TimeSpan.FromMinutes(1) };
    private static readonly GatePolicy Defaults = new() { MaxSimultaneousFailovers = 3 };

    [Theory]
    [InlineData(1, 0, true)]
    [InlineData(2, 0, true)]
    [InlineData(2, 1, false)]
    [InlineData(3, 1, true)]
    [InlineData(3, 2, false)]
    [InlineData(4, 2, false)]
    public void More_than_half_of_the_replicas_must_confirm(int replicas, int unreachable, bool passes)
    {
        var fleet = Failed(replicas).Invalid([.. Enumerable.Range(2, unreachable)]);

        Assert.Equal(passes ? null : BlockerCode.NoQuorum, Check(fleet, Killed)?.Code);
        Assert.Null(Check(fleet, Killed, Defaults with { RequiresMajority = false }));
    }

    [Fact]
    public void An_agent_that_confirms_the_death_replaces_the_majority()
    {
        var fleet = Failed(2).Invalid(2);

        Assert.Null(Check(fleet, Killed with { IsConfirmedDown = true }));
        Assert.Equal(BlockerCode.NoQuorum, Check(fleet, LongSilent with { IsConfirmedDown = true })?.Code);
    }

    [Fact]
    public void A_primary_that_was_replaced_and_not_seen_since_is_not_replaced_again()
    {
        var fleet = Failed(2).Member([1], member => member with { PredatesTerm = true });

        Assert.Equal(BlockerCode.DataLoss, Check(fleet, Killed)?.Code);
    }

    [Fact]
    public void A_refusal_names_the_missing_witnesses_and_the_override()
    {
        var reason = Check(Failed(3).Invalid(2, 3), Killed)!.Reason;

        Assert.Contains("Missing witnesses: testhost:2, testhost:3.", reason, StringComparison.Ordinal);
        Assert.Contains("ham4db recover testhost:1", reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(new long[] { 3 }, 60, true)]
    [InlineData(new long[] { 2, 3 }, 60, false)]
    [InlineData(new long[] { 3, 0 }, 60, false)]
    [InlineData(new long[] { 3 }, 0, false)]
    [InlineData(null, 60, false)]
    public void An_unreachable_replica_leaves_the_count_only_if_the_primary_reported_it_gone(
        long[]? reported,
        int secondsAway,
        bool passes
    )
    {
        var clients = reported?.Select(number => new ReplicationClient { ServerNumber = number }).ToList();
        var fleet = Failed(2)
            .Invalid(2)
            .Snapshot([2], s =>
                s with
                {
                    SeenAt = s.SeenAt.AddSeconds(-secondsAway),
                    Replication = s.Replication! with { Receiver = ReplicationThreadState.Running },
                }
            )
            .Snapshot([1], s => s with { ReplicationClients = clients });

        Assert.Equal(passes, Check(fleet, Killed) is null);
    }

    [Fact]
    public void Only_the_downtime_of_an_operator_takes_a_replica_out_of_the_count()
    {
        var lost = new Downtime("ham4db", Downtime.LostInRecovery, TestFleet.Now, TestFleet.Now.AddDays(1));

        Assert.Null(Check(Failed(2).Invalid(2).Downtimed(2), Killed));
        Assert.NotNull(Check(Failed(2).Invalid(2).Member([2], m => m with { Downtime = lost }), Killed));
    }

    [Fact]
    public void A_downtimed_replica_counts_while_it_can_renew_the_write_lease()
    {
        var fleet = Failed(2).Invalid(2).Downtimed(2);
        string[] both = [$"{fleet[2].Key}", $"{fleet[3].Key}"];

        Assert.Equal(BlockerCode.NoQuorum, Check(fleet, LongSilent with { LeaseWitnesses = both })?.Code);
        Assert.Null(Check(fleet, LongSilent with { LeaseWitnesses = both[1..] }));
    }

    [Fact]
    public void A_forgotten_replica_counts_while_it_can_renew_the_write_lease()
    {
        var fleet = Failed(1);
        string[] both = ["forgotten:3306", $"{fleet[2].Key}"];

        Assert.Contains(
            "Missing witnesses: forgotten:3306",
            Check(fleet, LongSilent with { LeaseWitnesses = both })?.Reason,
            StringComparison.Ordinal
        );
        Assert.Null(Check(fleet, LongSilent with { LeaseWitnesses = both[1..] }));
    }

    [Fact]
    public void A_replica_that_was_stopped_long_ago_does_not_make_a_minority_a_majority()
    {
        ReplicationClient[] clients = [new() { ServerNumber = 3 }, new() { ServerNumber = 4 }];
        var fleet = Failed(3).Invalid(4).NoReceiver(2).Snapshot([1], s => s with { ReplicationClients = clients });

        Assert.Equal(BlockerCode.NoQuorum, Check(fleet, Killed)?.Code);
    }

    [Fact]
    public void A_manager_without_its_store_needs_a_majority_of_all_members()
    {
        var detached = Defaults with { IsWithoutStore = true };

        Assert.Null(Check(Failed(2), Killed, detached));
        Assert.Equal(BlockerCode.NoQuorum, Check(Failed(1), Killed, detached)?.Code);
        Assert.Equal(BlockerCode.NoQuorum, Check(Failed(2).Invalid(2).Downtimed(2), Killed, detached)?.Code);
    }

    [Theory]
    [InlineData(false, false, 9.9, 1, BlockerCode.WithinTolerance)]
    [InlineData(false, false, 10, 1, null)]
    [InlineData(true, false, 0, 1, null)]
    [InlineData(true, true, 9.9, 1, BlockerCode.WithinTolerance)]
    [InlineData(true, true, 10, 1, null)]
    [InlineData(false, false, 29, 2, BlockerCode.WithinTolerance)]
    [InlineData(false, false, 30, 3, null)]
    [InlineData(false, false, 600, 4, BlockerCode.FleetOutage)]
    [InlineData(true, false, 0, 4, null)]
    public void Only_a_killed_process_is_replaced_before_the_tolerance_ends(
        bool isDown,
        bool isRestarting,
        double seconds,
        int silentPrimaries,
        string? code
    )
    {
        var outage = new PrimaryOutage
        {
            IsProcessDown = isDown,
            IsRestarting = isRestarting,
            Duration = TimeSpan.FromSeconds(seconds),
            SilentPrimaries = silentPrimaries,
        };

        Assert.Equal(code, Check(Failed(2), outage)?.Code);
    }

    [Fact]
    public void Another_manager_that_reaches_the_primary_vetoes()
    {
        Assert.Equal(BlockerCode.Vetoed, Check(Failed(2), LongSilent with { ReachedBy = ["other"] })?.Code);
        Assert.Equal(BlockerCode.Vetoed, Check(Failed(2), LongSilent with { AwaitsManagers = true })?.Code);
    }

    [Theory, InlineData(null, false), InlineData(10_000L, false), InlineData(3_600_000L, true)]
    public void Require_refuses_while_an_unfenced_primary_could_acknowledge_writes(long? timeout, bool passes)
    {
        var fleet = Failed(2);
        if (timeout is { } milliseconds)
        {
            fleet
                .SemiSync(1, active: true, wait: 1, clients: 2)
                .Snapshot([1], s => s with { SemiSync = s.SemiSync with { TimeoutMilliseconds = milliseconds } });
        }

        var require = Defaults with { DataLoss = DataLossPolicy.Require };
        Assert.Equal(passes ? null : BlockerCode.MayBeWritable, Check(fleet, LongSilent, require)?.Code);
        Assert.Equal(timeout is null ? BlockerCode.DataLoss : null, Check(fleet, Killed, require)?.Code);
        Assert.NotNull(Check(fleet, LongSilent with { RanUnseen = true }, require));

        var diedAfterSilence = Killed with { Silence = TimeSpan.FromSeconds(11) };
        Assert.Equal(passes ? null : BlockerCode.DataLoss, Check(fleet, diedAfterSilence, require)?.Code);
    }

    [Fact]
    public void Require_replaces_a_killed_primary_whose_commits_waited_after_the_commit()
    {
        var fleet = Failed(2)
            .SemiSync(1, active: true, wait: 1, clients: 2)
            .Snapshot([1], s => s with { SemiSync = s.SemiSync with { IsLossless = false } });

        Assert.Null(Check(fleet, Killed, Defaults with { DataLoss = DataLossPolicy.Require }));
    }

    [Theory, InlineData(9, BlockerCode.WithinTolerance), InlineData(10, null)]
    public void A_primary_that_was_down_before_the_manager_started_gets_the_tolerance(int seconds, string? expected)
    {
        var outage = Killed with { BeganUnseen = true, Duration = TimeSpan.FromSeconds(seconds) };

        Assert.Equal(expected, Check(Failed(2), outage)?.Code);
    }

    [Theory, InlineData(1), InlineData(2), InlineData(3), InlineData(4), InlineData(5)]
    public void The_two_sides_of_a_partition_never_both_pass(int replicas)
    {
        for (var withPrimary = 0; withPrimary <= replicas; withPrimary++)
        {
            int[] near = [.. Enumerable.Range(2, withPrimary)];
            int[] far = [.. Enumerable.Range(2 + withPrimary, replicas - withPrimary)];
            var nearSide = TestFleet.Oracle(replicas).Invalid(far);

            var reopens = PromotionGate.CheckLivingPrimary(nearSide.Topology, nearSide[1], Defaults) is null;
            var promotes = Check(Failed(replicas).Invalid(near), LongSilent) is null;

            Assert.NotEqual(reopens, promotes);
        }
    }

    private static TestFleet Failed(int replicas) =>
        TestFleet
            .Oracle(replicas)
            .Invalid(1)
            .Replication([.. Enumerable.Range(2, replicas)], r => r with { Receiver = ReplicationThreadState.Other });

    private static PlanBlocker? Check(TestFleet fleet, PrimaryOutage outage, GatePolicy? policy = null) =>
        PromotionGate.CheckFailover(fleet.Topology, fleet[1], outage, policy ?? Defaults);
}
