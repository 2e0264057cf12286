using Ham4Db.Core.Analysis;
using Ham4Db.Core.Health;
using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Reconciliation;
using Ham4Db.Core.Tests.Fixtures;

namespace Ham4Db.Core.Tests.Health;

public sealed class HealthVerdictTests
{
    private static readonly Downtime OwnDowntime = new(
        "ham4db",
        Downtime.LostInRecovery,
        TestFleet.Now,
        TestFleet.Now.AddYears(1)
    );

    private static readonly Dictionary<
        string,
        (Func<TestFleet, TestFleet> Change, HealthState State, string Code)
    > Situations = new()
    {
        ["dead primary"] = (fleet => fleet.Dead(1), HealthState.Down, "no-writable-primary"),
        ["dead primary in a downtime"] = (fleet => fleet.Dead(1).Downtimed(1), HealthState.Down, "no-writable-primary"),
        ["stalled receiver"] = (
            fleet => fleet.Member([2], m => m with { IsReceiverStalled = true }),
            HealthState.Degraded,
            "replica-not-replicating"
        ),
        ["automatic rebuild"] = (
            fleet => fleet.Member([2], m => m with { InMaintenance = true, IsRebuildAutomatic = true }),
            HealthState.Degraded,
            "replica-not-replicating"
        ),
        ["replica below a stopped one"] = (
            fleet => fleet.From(2, 3).NoApplier(2).Downtimed(2),
            HealthState.Degraded,
            "replica-not-replicating"
        ),
        ["another manager"] = (
            fleet => fleet.Snapshot([2], s => s with { OtherManager = "Patroni" }),
            HealthState.AtRisk,
            "managed-elsewhere"
        ),
        ["read-only primary"] = (
            fleet => fleet.Snapshot([1], s => s with { IsReadOnly = true }),
            HealthState.Down,
            "no-writable-primary"
        ),
        ["semi-sync timed out"] = (
            fleet => fleet.SemiSync(1, active: false, wait: 1, clients: 1),
            HealthState.Degraded,
            "durability-lost"
        ),
        ["semi-sync lost at a restart"] = (
            fleet =>
                fleet
                    .SemiSync(1, active: true, wait: 1, clients: 1)
                    .Learn()
                    .Restarted(1)
                    .Snapshot([1], s => s with { SemiSync = new() }),
            HealthState.Degraded,
            "durability-lost"
        ),
        ["replica writable after a restart"] = (
            fleet => fleet.Learn().Restarted(2).Snapshot([2], s => s with { IsReadOnly = false }),
            HealthState.AtRisk,
            "drift"
        ),
        ["no acknowledger"] = (
            fleet => fleet.SemiSync(1, active: true, wait: 1, clients: 0),
            HealthState.Down,
            "commits-blocked"
        ),
        ["read-only transactions"] = (
            fleet => fleet.Snapshot([1], s => s with { WriteBarrier = "tx_read_only" }),
            HealthState.Down,
            "no-writable-primary"
        ),
        ["replicas that follow each other"] = (
            fleet => fleet.From(3, 2).From(2, 3),
            HealthState.Degraded,
            "replica-not-replicating"
        ),
        ["delayed standby under remote_apply"] = (
            fleet =>
                TestFleet
                    .Oracle(1)
                    .SemiSync(1, active: true, wait: 1, clients: 1)
                    .Snapshot([1], s =>
                        s with
                        {
                            SemiSync = s.SemiSync with { WaitsForReplay = true, SynchronousStandbyNames = "*" },
                        }
                    )
                    .Snapshot([2], s => s with { SemiSync = new() { ReplicaEnabled = true } })
                    .Replication([2], r => r with { UsesWal = true, DelaySeconds = 3600 }),
            HealthState.Down,
            "commits-blocked"
        ),
        ["unreachable replica"] = (fleet => fleet.Invalid(3), HealthState.Degraded, "replica-unreachable"),
        ["stopped applier"] = (fleet => fleet.NoApplier(3), HealthState.Degraded, "replica-not-replicating"),
        ["replica lost in a recovery"] = (
            fleet => fleet.NoReceiver(3).Member([3], m => m with { Downtime = OwnDowntime }),
            HealthState.Degraded,
            "replica-not-replicating"
        ),
        ["lagging replica"] = (fleet => fleet.Lag(60, 3), HealthState.AtRisk, "replica-lagging"),
        ["former primary down"] = (
            fleet => WithFormerPrimary(fleet).Invalid(4),
            HealthState.Degraded,
            "former-primary-down"
        ),
        ["former primary back"] = (WithFormerPrimary, HealthState.Degraded, "former-primary-not-rejoined"),
        ["protected former primary is silent"] = (
            fleet =>
                WithFormerPrimary(fleet)
                    .Invalid(4)
                    .Member([4], m => m with { IsUnfenced = true, WasReplacedWithoutLoss = true }),
            HealthState.Degraded,
            "former-primary-down"
        ),
        ["protected former primary has unacknowledged commits"] = (
            fleet =>
                WithFormerPrimary(fleet).Member([4], m => m with { IsDiverged = true, WasReplacedWithoutLoss = true }),
            HealthState.Degraded,
            "former-primary-not-rejoined"
        ),
        ["former primary not fenced"] = (
            fleet => WithFormerPrimary(fleet).Invalid(4).Member([4], m => m with { IsUnfenced = true }),
            HealthState.Degraded,
            "former-primary-not-fenced"
        ),
    };

    public static TheoryData<string> SituationNames => [.. Situations.Keys];

    [Theory, MemberData(nameof(SituationNames))]
    public void A_problem_has_its_state_and_its_reason(string name)
    {
        var (change, state, code) = Situations[name];

        var health = HealthVerdict.Judge(Facts(change(TestFleet.Oracle())));

        Assert.Equal(state, health.State);
        Assert.Contains(health.Reasons, reason =>
            reason.Code == code && reason.Command.StartsWith("ham4db ", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void A_replica_that_was_promoted_by_hand_is_said_to_accept_writes()
    {
        var fleet = TestFleet
            .Oracle()
            .Snapshot([4], server => server with { Replication = null, IsReadOnly = false })
            .Member([4], member => member with { HasDeparted = true });

        var reason = Assert.Single(HealthVerdict.Judge(Facts(fleet)).Reasons);

        Assert.Contains(
            "accept writes that the cluster does not get: testhost:4",
            reason.Description,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_pause_does_not_hide_a_second_writable_server()
    {
        var fleet = TestFleet.Oracle().Snapshot([4], server => server with { Replication = null, IsReadOnly = false });
        var pause = new PauseNotice(
            "dba",
            "",
            TestFleet.Now,
            TestFleet.Now,
            IsOverdue: false,
            HoldsApplications: false
        );

        var reason = Assert.Single(HealthVerdict.Judge(Facts(fleet) with { Pause = pause }).Reasons);

        Assert.EndsWith("are writable: testhost:1, testhost:4.", reason.Description, StringComparison.Ordinal);
    }

    [Fact]
    public void A_replica_that_is_downtimed_or_delayed_on_purpose_is_no_problem()
    {
        var health = HealthVerdict.Judge(Facts(TestFleet.Oracle().Invalid(3).Downtimed(3).Delay(3600, 4).Lag(3601, 4)));

        Assert.Empty(health.Reasons);
        Assert.Equal((HealthState.Healthy, true), (health.State, health.IsFailoverReady));
    }

    [Theory, InlineData(true, "ham4db start testhost:3"), InlineData(false, "ham4db problems")]
    public void A_protected_replica_whose_host_is_up_can_be_started(bool refuses, string command)
    {
        var fleet = TestFleet
            .Oracle()
            .Member([1], m => m with { HoldsProtectedTerm = true })
            .Invalid(3)
            .Member([3], m => m with { RefusesConnections = refuses });

        var reason = HealthVerdict.Judge(Facts(fleet)).Reasons.Single(reason => reason.Code == "replica-unreachable");

        Assert.StartsWith(command, reason.Command, StringComparison.Ordinal);
    }

    [Fact]
    public void No_downtime_hides_a_diverged_former_primary()
    {
        var facts = Facts(
            WithFormerPrimary(TestFleet.Oracle()).Downtimed(4).Member([4], m => m with { IsDiverged = true })
        );

        var reason = Assert.Single(HealthVerdict.Judge(facts).Reasons);

        Assert.Equal(("former-primary-diverged", "ham4db errant testhost:4"), (reason.Code, reason.Command));
    }

    [Theory, InlineData(true, false), InlineData(false, true)]
    public void A_cluster_that_is_down_does_not_blame_the_store_that_it_holds(bool holdsStore, bool namesStore)
    {
        var facts = Facts(TestFleet.Oracle().Dead(1)) with
        {
            IsDetached = true,
            IsStale = true,
            HoldsStore = holdsStore,
        };

        var codes = HealthVerdict.Judge(facts).Reasons.Select(reason => reason.Code).ToList();

        Assert.Equal(HealthCode.NoWritablePrimary, codes[0]);
        Assert.Equal(namesStore, codes.Contains(HealthCode.StoreUnreachable));
        Assert.Equal(namesStore, codes.Contains(HealthCode.NotMonitored));
    }

    [Fact]
    public void A_cluster_is_not_healthy_unless_a_failover_would_work()
    {
        var facts = Facts(TestFleet.Oracle());
        HealthFacts[] variants =
        [
            facts with
            {
                Candidate = null,
            },
            facts with
            {
                Blockers = [new(BlockerCode.NoQuorum, "")],
            },
            facts with
            {
                Hold = new("Disabled.", ""),
            },
            facts with
            {
                IsStale = true,
            },
            facts with
            {
                FailoverBlocksCommits = true,
            },
            facts with
            {
                FailedChecks = [new(CheckTopic.Privileges, CheckStatus.Fail, "", "", TestFleet.Key(2))],
            },
        ];

        Assert.All(variants.Select(HealthVerdict.Judge), health =>
            Assert.True(health is { State: not HealthState.Healthy, IsFailoverReady: false })
        );
    }

    [Theory]
    [InlineData(0, DataLossPolicy.Prefer, CheckStatus.Pass)]
    [InlineData(1, DataLossPolicy.Prefer, CheckStatus.Pass)]
    [InlineData(2, DataLossPolicy.Prefer, CheckStatus.Fail)]
    [InlineData(0, DataLossPolicy.Require, CheckStatus.Fail)]
    public void The_check_asks_the_gate(int unreachable, DataLossPolicy policy, CheckStatus expected)
    {
        var fleet = TestFleet.Oracle().Invalid([.. Enumerable.Range(2, unreachable)]);

        var lines = FailoverReadiness.Check(
            fleet.Topology,
            new RecoveryPolicy(),
            new GatePolicy { DataLoss = policy },
            hold: null
        );

        Assert.Equal(expected, lines.Single(line => line.Topic == CheckTopic.Gate).Status);
    }

    [Theory, InlineData(1, CheckStatus.Fail), InlineData(2, CheckStatus.Pass)]
    public void The_check_counts_who_would_acknowledge_the_new_primary(int replicas, CheckStatus expected)
    {
        var fleet = TestFleet
            .Oracle(replicas)
            .SemiSync(1, active: true, wait: 1, clients: replicas)
            .Snapshot([.. Enumerable.Range(2, replicas)], s => s with { SemiSync = new()
                    {
                        IsAvailable = true,
                        ReplicaEnabled = true,
                        TimeoutMilliseconds = 3_600_000,
                    } });

        var lines = FailoverReadiness.Check(fleet.Topology, new RecoveryPolicy(), new GatePolicy(), hold: null);

        Assert.Equal(expected, lines.Single(line => line.Topic == CheckTopic.Acknowledgers).Status);
    }

    [Theory, InlineData("binlog-do-db=shop"), InlineData("require_secure_transport"), InlineData("synchronous_commit")]
    public void The_check_names_a_setting_that_takes_effect_only_after_a_promotion(string setting)
    {
        var fleet = TestFleet.Oracle(2).SemiSync(1, active: true, wait: 1, clients: 2).Snapshot([2, 3], Change);

        var lines = FailoverReadiness.Check(fleet.Topology, new RecoveryPolicy(), new GatePolicy(), hold: null);

        Assert.Contains(lines, line =>
            line.Status != CheckStatus.Pass && line.Description.Contains(setting, StringComparison.Ordinal)
        );

        InstanceSnapshot Change(InstanceSnapshot replica) =>
            setting switch
            {
                "require_secure_transport" => replica with { RequiresTls = true },
                "synchronous_commit" => replica with { SemiSync = new() { SkipsStandbys = true } },
                _ => replica with { BinlogFilter = setting },
            };
    }

    [Theory, InlineData(2, true), InlineData(3, false)]
    public void Replication_filters_are_a_risk_on_the_candidate(int filtered, bool isAtRisk)
    {
        var fleet = TestFleet.Oracle(2).Replication([filtered], channel => channel with { HasFilters = true });

        var health = HealthVerdict.Judge(Facts(fleet));

        Assert.Equal(isAtRisk, health.Reasons.Any(reason => reason.Code == "weak-candidate"));
    }

    [Theory, InlineData(true, HealthState.Down), InlineData(false, HealthState.AtRisk)]
    public void A_router_without_a_writer_means_down(bool hasNoWriter, HealthState expected)
    {
        var problem = new CheckLine(
            CheckTopic.Router,
            CheckStatus.Fail,
            "",
            Instance: hasNoWriter ? TestFleet.Key(1) : null
        );

        var health = HealthVerdict.Judge(Facts(TestFleet.Oracle(2)) with { FailedChecks = [problem] });

        Assert.Equal((expected, "router-problem"), (health.State, health.Reasons[0].Code));
    }

    [Fact]
    public void A_promotion_in_doubt_is_the_first_reason_and_names_the_silent_members()
    {
        var fleet = TestFleet.Oracle(2).Snapshot([1], s => s with { IsReadOnly = true }).Invalid(2, 3);
        var plan = new RecoveryPlan
        {
            Kind = RecoveryKind.PlannedTakeover,
            ClusterId = "c1",
            OldPrimary = TestFleet.Key(1),
            Candidate = TestFleet.Key(2),
        };

        var first = HealthVerdict.Judge(Facts(fleet) with { InDoubt = plan }).Reasons[0];

        Assert.StartsWith($"{TestFleet.Key(2)} may have been promoted", first.Description, StringComparison.Ordinal);
        Assert.Contains($"{TestFleet.Key(2)}, {TestFleet.Key(3)}.", first.Description, StringComparison.Ordinal);
        Assert.EndsWith($"'ham4db accept-primary {TestFleet.Key(1)}'.", first.Description, StringComparison.Ordinal);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_held_failover_is_explained(bool isTriedAgain)
    {
        var health = HealthVerdict.Judge(
            Facts(TestFleet.Oracle(2).Dead(1)) with
            {
                IsRecovering = isTriedAgain,
                Refusal = "Too few replicas confirm it.",
            }
        );

        var held = Assert.Single(health.Reasons, reason => reason.Code == "failover-held");
        Assert.EndsWith("Too few replicas confirm it.", held.Description, StringComparison.Ordinal);
    }

    [Theory, InlineData(2, 3), InlineData(3, 2)]
    public void A_candidate_that_the_routers_lack_comes_last(int unroutable, int expected)
    {
        var policy = new RecoveryPolicy { Unroutable = [TestFleet.Key(unroutable)] };

        var plan = RecoveryPlanner.PlanDeadPrimary(TestFleet.Oracle(2).Dead(1).Topology, TestFleet.Key(1), policy);

        Assert.Equal(TestFleet.Key(expected), plan.Candidate);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_rejoin_that_waits_for_an_operator_says_why(bool wasLossless)
    {
        var fleet = WithFormerPrimary(TestFleet.Oracle())
            .Member([4], m => m with { IsDiverged = true, WasReplacedWithoutLoss = wasLossless });

        var health = HealthVerdict.Judge(
            Facts(fleet) with
            {
                FailedRejoins = [(TestFleet.Key(4), "The export is incomplete.")],
                HeldRejoins = [TestFleet.Key(4)],
            }
        );

        var reason = Assert.Single(health.Reasons, one =>
            one.Code.StartsWith("former-primary", StringComparison.Ordinal)
        );
        Assert.EndsWith("The export is incomplete.", reason.Description, StringComparison.Ordinal);
        Assert.DoesNotContain("retried", reason.Description, StringComparison.Ordinal);
    }

    private static TestFleet WithFormerPrimary(TestFleet fleet) =>
        fleet
            .Snapshot([4], s => s with { Replication = null, IsReadOnly = true })
            .Member([4], m => m with { IsDemoted = true, Downtime = OwnDowntime });

    private static HealthFacts Facts(TestFleet fleet) =>
        new(fleet.Topology, FailureAnalysis.Analyze(fleet.Topology, new AnalysisPolicy(), TestFleet.Now))
        {
            Candidate = TestFleet.Key(2),
            Differences = Differences.Find(fleet.Topology, new RecoveryPolicy()),
        };
}
