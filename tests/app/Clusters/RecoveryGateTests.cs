using Ham4Db.Core.Analysis;
using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Tests.Fakes;

namespace Ham4Db.Functions.Tests.Clusters;

/// <summary>An hour of blocking; the earlier recovery was opened ten minutes ago.</summary>
public sealed class RecoveryGateTests
{
    private static readonly DateTimeOffset Now = new(2026, 5, 4, 12, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly InstanceKey One = ScriptedFleet.Key("db1");
    private static readonly InstanceKey Two = ScriptedFleet.Key("db2");
    private static readonly GlobalSwitch On = new(AreRecoveriesDisabled: false, "", Now);

    [Theory]
    [InlineData(RecoveryKind.DeadPrimary, RecoveryKind.DeadPrimary, true)]
    [InlineData(RecoveryKind.DeadIntermediate, RecoveryKind.DeadPrimary, false)]
    [InlineData(RecoveryKind.DeadGroupMember, RecoveryKind.DeadPrimary, false)]
    [InlineData(RecoveryKind.SemiSyncReplicas, RecoveryKind.DeadPrimary, false)]
    [InlineData(RecoveryKind.DeadPrimary, RecoveryKind.DeadIntermediate, true)]
    [InlineData(RecoveryKind.DeadIntermediate, RecoveryKind.DeadIntermediate, true)]
    [InlineData(RecoveryKind.ReadOnlyPrimary, RecoveryKind.DeadIntermediate, false)]
    [InlineData(RecoveryKind.DeadIntermediate, RecoveryKind.DeadGroupMember, true)]
    [InlineData(RecoveryKind.DeadPrimary, RecoveryKind.SemiSyncReplicas, false)]
    [InlineData(RecoveryKind.SemiSyncReplicas, RecoveryKind.SemiSyncReplicas, true)]
    [InlineData(RecoveryKind.ReadOnlyPrimary, RecoveryKind.SemiSyncReplicas, false)]
    [InlineData(RecoveryKind.ReadOnlyPrimary, RecoveryKind.ReadOnlyPrimary, true)]
    public void What_moves_replicas_or_settings_never_holds_a_failover_back(
        RecoveryKind earlier,
        RecoveryKind wanted,
        bool isHeldBack
    )
    {
        var state = State(earlier, RecoveryStatus.Succeeded);

        var block = RecoveryGate.Refuse(state, Request(wanted), On, Hour, Now);

        Assert.Equal(isHeldBack, block is not null);
        if (block is null)
        {
            return;
        }
        Assert.Equal(("earlier", Now.AddMinutes(50)), (block.BlockingUid, block.Until));
        Assert.Contains("3000 s", block.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_backoff_says_that_it_ends_without_an_acknowledgment()
    {
        var state = State(RecoveryKind.DeadPrimary, RecoveryStatus.Succeeded);
        var recent = state.RecentRecoveries[0] with { StartedAt = Now, Pause = TimeSpan.FromSeconds(5) };

        var block = RecoveryGate.Refuse(
            state with
            {
                RecentRecoveries = [recent],
            },
            Request(RecoveryKind.DeadPrimary),
            On,
            Hour,
            Now
        );

        Assert.StartsWith("Automatic recovery resumes in 5 s", block!.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void One_that_failed_is_tried_again_soon_and_one_that_a_person_wants_at_once()
    {
        Assert.Null(
            RecoveryGate.Refuse(
                State(RecoveryKind.DeadPrimary, RecoveryStatus.Failed),
                Request(RecoveryKind.DeadPrimary),
                On,
                Hour,
                Now
            )
        );
        Assert.Null(
            RecoveryGate.Refuse(
                State(RecoveryKind.DeadPrimary, RecoveryStatus.Succeeded),
                Request(RecoveryKind.DeadPrimary) with
                {
                    IsForced = true,
                },
                On,
                Hour,
                Now
            )
        );
        Assert.Null(
            RecoveryGate.Refuse(
                State(RecoveryKind.DeadPrimary, RecoveryStatus.Succeeded),
                Request(RecoveryKind.DeadPrimary),
                On,
                TimeSpan.Zero,
                Now
            )
        );
        Assert.Null(
            RecoveryGate.Refuse(
                State(RecoveryKind.DeadPrimary, RecoveryStatus.Succeeded),
                Request(RecoveryKind.DeadPrimary),
                On,
                Hour,
                Now + Hour
            )
        );
    }

    [Theory]
    [InlineData(AnalysisCode.DeadPrimary, RecoveryStatus.Failed, false)]
    [InlineData(AnalysisCode.DeadPrimary, RecoveryStatus.Succeeded, true)]
    [InlineData(AnalysisCode.OutdatedPrimary, RecoveryStatus.Failed, true)]
    public void A_primary_that_is_back_with_an_older_state_is_not_saved_by_the_failover_that_was_given_up_for_it(
        AnalysisCode earlier,
        RecoveryStatus status,
        bool isHeldBack
    )
    {
        var state = State(RecoveryKind.DeadPrimary, status);
        state = state with
        {
            RecentRecoveries = [state.RecentRecoveries[0] with { Code = earlier, StartedAt = Now.AddSeconds(-5) }],
        };
        Assert.Equal(
            isHeldBack,
            RecoveryGate.Refuse(
                state,
                Request(RecoveryKind.DeadPrimary) with
                {
                    Code = AnalysisCode.OutdatedPrimary,
                },
                On,
                Hour,
                Now
            )
                is not null
        );
    }

    [Fact]
    public void A_setting_of_another_primary_is_no_reason() =>
        Assert.Null(
            RecoveryGate.Refuse(
                State(RecoveryKind.ReadOnlyPrimary, RecoveryStatus.Succeeded),
                Request(RecoveryKind.ReadOnlyPrimary) with
                {
                    Primary = Two,
                },
                On,
                Hour,
                Now
            )
        );

    [Fact]
    public void Switches_and_downtime_are_told_with_the_time_that_is_left()
    {
        var request = Request(RecoveryKind.DeadPrimary);
        var downtime = new Dictionary<string, Downtime>
        {
            [FleetTables.RowKey(One)] = new("me", "disk", Now, Now.AddMinutes(2)),
        };
        Assert.Contains(
            "globally by me",
            RecoveryGate
                .Refuse(
                    new ClusterState(),
                    request,
                    new GlobalSwitch(AreRecoveriesDisabled: true, "me", Now),
                    Hour,
                    Now
                )!
                .Reason,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "for this cluster",
            RecoveryGate.Refuse(new ClusterState { AreRecoveriesDisabled = true }, request, On, Hour, Now)!.Reason,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "for another 120 s",
            RecoveryGate.Refuse(new ClusterState { Downtimes = downtime }, request, On, Hour, Now)!.Reason,
            StringComparison.Ordinal
        );
        Assert.Null(
            RecoveryGate.Refuse(new ClusterState { Downtimes = downtime }, request, On, Hour, Now.AddMinutes(2))
        );
    }

    [Fact]
    public void A_detection_that_comes_and_goes_is_announced_once_in_its_period()
    {
        var detection = new Detection(One, AnalysisCode.DeadPrimary, "It is dead.", Now);
        var state = new ClusterState { Announced = [detection] };
        Assert.True(Detection.IsToBeAnnounced(new ClusterState(), detection, Hour, Now));
        Assert.False(Detection.IsToBeAnnounced(state, detection, Hour, Now.AddMinutes(59)));
        Assert.True(Detection.IsToBeAnnounced(state, detection, Hour, Now.AddMinutes(60)));
        Assert.True(
            Detection.IsToBeAnnounced(state, detection with { Code = AnalysisCode.DeadPrimaryAndReplicas }, Hour, Now)
        );
        Assert.True(Detection.IsToBeAnnounced(state, detection, TimeSpan.Zero, Now));
        Assert.False(
            Detection.IsToBeAnnounced(new ClusterState { Detections = [detection] }, detection, TimeSpan.Zero, Now)
        );
    }

    [Theory]
    [InlineData(true, false, LossVerdict.None, 0, 5)]
    [InlineData(true, false, LossVerdict.None, 3, 40)]
    [InlineData(true, false, LossVerdict.None, 20, 600)]
    [InlineData(true, false, LossVerdict.Possible, 0, 3600)]
    [InlineData(true, true, LossVerdict.None, 0, 3600)]
    [InlineData(false, false, LossVerdict.None, 0, 3600)]
    public void A_protected_cluster_pauses_after_a_failover_that_lost_nothing(
        bool isProtected,
        bool isPeriodSet,
        LossVerdict verdict,
        int earlier,
        int seconds
    )
    {
        var before = new RecentRecovery("earlier", RecoveryKind.DeadPrimary, One, Now, RecoveryStatus.Succeeded);
        var state = new ClusterState
        {
            Term = new Term(One, Now) { IsProtected = isProtected },
            RecentRecoveries = [.. Enumerable.Repeat(before, earlier)],
        };
        var plan = new RecoveryPlan
        {
            Kind = RecoveryKind.DeadPrimary,
            ClusterId = "c",
            OldPrimary = One,
            Loss = DataLoss.Nothing with { Verdict = verdict },
        };
        var ended = new RecoveryRecord
        {
            Uid = "latest",
            ClusterId = "c",
            Kind = RecoveryKind.DeadPrimary,
            Failed = One,
            Status = RecoveryStatus.Succeeded,
            Plan = plan,
        };

        var pause = RecoveryGate.PauseAfter(state, ended, new Ham4DbOptions { IsRecoveryPeriodBlockSet = isPeriodSet });
        state = state with { RecentRecoveries = [before with { Pause = pause }] };

        Assert.Equal(
            Now.AddSeconds(seconds),
            RecoveryGate.Refuse(state, Request(RecoveryKind.DeadPrimary), On, Hour, Now)?.Until
        );
    }

    [Theory, InlineData("shop", true), InlineData("other", false)]
    public void A_cluster_of_the_setup_commands_needs_no_acknowledgment_even_while_unprotected(
        string alias,
        bool isPaused
    )
    {
        var created = new ManagedCluster
        {
            Name = "shop",
            DataLoss = DataLossPolicy.Require,
            Run = new() { Uid = "setup", Action = SetupAction.Create },
        };
        var options = new Ham4DbOptions { Stored = new([], [created], _ => null, "", "") };
        var ended = new RecoveryRecord
        {
            Uid = "latest",
            ClusterId = "c",
            ClusterAlias = alias,
            Kind = RecoveryKind.DeadPrimary,
            Failed = One,
            Status = RecoveryStatus.Succeeded,
            Plan = new()
            {
                Kind = RecoveryKind.DeadPrimary,
                ClusterId = "c",
                OldPrimary = One,
                Loss = DataLoss.Nothing with { Verdict = LossVerdict.None },
            },
        };

        var pause = RecoveryGate.PauseAfter(new() { Term = new(One, Now) }, ended, options);

        Assert.Equal(isPaused, pause is not null);
    }

    private static ClusterState State(RecoveryKind kind, RecoveryStatus status) =>
        new() { RecentRecoveries = [new RecentRecovery("earlier", kind, One, Now.AddMinutes(-10), status)] };

    private static RecoveryRequest Request(RecoveryKind kind) =>
        new()
        {
            ClusterId = "c",
            Kind = kind,
            Primary = One,
        };

    [Theory]
    [InlineData(RecoveryStatus.Failed, -1, false)]
    [InlineData(RecoveryStatus.Failed, -6, true)]
    [InlineData(RecoveryStatus.Succeeded, -1, true)]
    public void A_failed_attempt_delays_its_retry_but_not_a_new_failure(
        RecoveryStatus status,
        int noticedAt,
        bool isHeldBack
    )
    {
        var state = State(RecoveryKind.DeadPrimary, status);
        state = state with { RecentRecoveries = [state.RecentRecoveries[0] with { StartedAt = Now.AddSeconds(-5) }] };
        var request = Request(RecoveryKind.DeadPrimary) with { NoticedAt = Now.AddSeconds(noticedAt) };

        Assert.Equal(isHeldBack, RecoveryGate.Refuse(state, request, On, Hour, Now) is not null);
    }
}
