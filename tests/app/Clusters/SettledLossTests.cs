using Ham4Db.Core.Analysis;
using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Records;

namespace Ham4Db.Functions.Tests.Clusters;

/// <summary>A possible loss is counted or ruled out when the former primary returns.</summary>
public sealed class SettledLossTests
{
    private static readonly InstanceKey Old = new(DatabaseEngine.MySql, "db1", 3306);

    private static readonly RecoveryRecord Failover = new()
    {
        Uid = "failover",
        ClusterId = "shop",
        Kind = RecoveryKind.DeadPrimary,
        Failed = Old,
        Status = RecoveryStatus.Succeeded,
        Plan = new()
        {
            Kind = RecoveryKind.DeadPrimary,
            ClusterId = "shop",
            OldPrimary = Old,
            Loss = DataLoss.Nothing with { Verdict = LossVerdict.Possible },
        },
    };

    [Theory]
    [InlineData("0-1-100", "", true)]
    [InlineData("0-1-101", "", false)]
    [InlineData("0-1-90", "", false)]
    [InlineData("0-1-100", "sync_binlog", false)]
    public void Only_a_durable_server_with_exactly_the_inherited_transactions_is_proof(
        string executed,
        string risk,
        bool isProof
    )
    {
        var returned = new InstanceSnapshot
        {
            Key = Old,
            SeenAt = default,
            GtidKind = GtidKind.MariaDb,
            ExecutedGtidSet = executed,
            Risks = risk.Length > 0 ? [new SettingRisk(risk, "0", "", "")] : [],
        };
        var demotion = new DemotedInstance
        {
            Key = Old,
            RecoveryUid = "failover",
            PromotedAt = "0-1-100",
        };

        Assert.Equal(isProof, OldPrimaryHistory.RulesOutLoss(returned, demotion));
    }

    [Fact]
    public void The_next_failover_of_a_protected_cluster_then_needs_no_acknowledgment()
    {
        var state = new ClusterState
        {
            Term = new(Old, default) { IsProtected = true },
            LastRecovery = DemotionTransitions.RuleOutLoss(Failover, Old),
            RecentRecoveries = [Failover.AsRecent(RecoveryStatus.Succeeded)],
        };

        var settled = RecoveryGate.Reconsider(state, new Ham4DbOptions());

        Assert.Equal(LossVerdict.None, settled.LastRecovery?.Plan?.Loss.Verdict);
        Assert.NotNull(Assert.Single(settled.RecentRecoveries).Pause);
    }

    [Fact]
    public void A_primary_that_was_replaced_for_stale_data_proves_nothing()
    {
        var stale = Failover with { Code = AnalysisCode.OutdatedPrimary };

        Assert.Same(stale, DemotionTransitions.RuleOutLoss(stale, Old));
    }

    [Theory]
    [InlineData("12 transactions", "9 transactions")]
    [InlineData("9 transactions", "12 transactions")]
    [InlineData("12 transactions", "At least 1 transaction")]
    [InlineData("12568 bytes of WAL", "12 transactions")]
    [InlineData("12 transactions", "12568 bytes of WAL")]
    public void The_largest_loss_counts_whichever_server_returns_last(string first, string last)
    {
        var report = new RejoinReport(Old, "It has diverged.", ErrantGtidSet: null);

        var corrected = DemotionTransitions.CorrectLoss(Failover, report with { Lost = first });
        corrected = DemotionTransitions.CorrectLoss(corrected, report with { Lost = last });

        Assert.Equal("12 transactions", corrected.Plan?.Loss.Correction);
    }

    [Theory]
    [InlineData(LossVerdict.None, null, "No acknowledged commit was lost.")]
    [InlineData(LossVerdict.Possible, null, "The new primary lacks 3 transactions")]
    [InlineData(LossVerdict.Possible, "dr", "3 transactions lost")]
    public void Only_an_election_without_a_loss_proves_that_no_client_saw_the_commits(
        LossVerdict verdict,
        string? site,
        string expected
    )
    {
        var plan = Failover.Plan! with { Site = site, Loss = DataLoss.Nothing with { Verdict = verdict } };
        var report = new RejoinReport(Old, "It has diverged.", ErrantGtidSet: null) { Lost = "3 transactions" };

        var corrected = DemotionTransitions.CorrectLoss(Failover with { Plan = plan }, report, wasProtected: true);

        Assert.StartsWith(expected, corrected.Plan?.Loss.Description, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_lost_site_proves_that_nothing_is_lost_only_when_all_of_its_data_has_returned(bool isRebuilt)
    {
        var primary = new DemotedInstance
        {
            Key = Old,
            RecoveryUid = "failover",
            LostItsSite = true,
        };
        var replica = primary.ExtendTo(Old with { Host = "db2" }) with { WasRebuildTried = isRebuilt };
        var state = new ClusterState { Demoted = [primary, replica] };
        var first = new RejoinReport(Old, "", "") { RulesOutLoss = true };
        Assert.Null(SiteTransitions.FindProofOfNoLoss(state, primary, first));

        state = DemotionTransitions.ReportRejoin(SiteTransitions.PassOnProof(state, primary, first), first);
        var proof = SiteTransitions.FindProofOfNoLoss(state, Assert.Single(state.Demoted), new(replica.Key, "", ""));

        Assert.Equal(isRebuilt ? null : Old, proof);
    }
}
