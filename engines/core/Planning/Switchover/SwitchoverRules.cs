using Ham4Db.Core.Health;
using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

/// <summary>Completes the plan of a switchover with what its preflight found. Pure.</summary>
public static class SwitchoverRules
{
    /// <summary>The plan with its terms, and with a blocker for everything that would make the switchover harmful.</summary>
    /// <param name="plan">An executable plan.</param>
    /// <param name="topology">The cluster.</param>
    /// <param name="policy">The user's rules.</param>
    /// <param name="terms">The budget, and the results of the checks on the servers.</param>
    /// <param name="unstoppable">The writers that no SQL statement stops on the old primary.</param>
    public static RecoveryPlan Complete(
        RecoveryPlan plan,
        ClusterTopology topology,
        RecoveryPolicy policy,
        SwitchoverTerms terms,
        IReadOnlyList<string> unstoppable
    )
    {
        var old = plan.OldPrimary;
        List<CheckLine> lines = [.. terms.Preflight, .. CheckAcknowledgers(plan, topology, terms)];
        if (policy.OldPrimaryStaysPrimary)
        {
            var stays =
                $"{old} has no agent, so it keeps running as a read-only primary whose commits are blocked. Clients with target_session_attrs=primary keep choosing it until you stop it.";
            lines.Add(new(CheckTopic.Writers, CheckStatus.Warn, stays, "", old));
        }

        if (!terms.ShutsDown && unstoppable.Count > 0)
        {
            var loss =
                $"{old} cannot be fenced, so commits of these writers can be lost: {string.Join("; ", unstoppable)}.";
            var status = policy.DataLoss == DataLossPolicy.Require ? CheckStatus.Fail : CheckStatus.Warn;
            lines.Add(new(CheckTopic.DataLoss, status, loss, "", old));
            plan = plan with { Loss = plan.Loss with { Verdict = LossVerdict.Possible, Description = loss } };
        }

        var blockers = lines
            .Where(line => line.Status == CheckStatus.Fail)
            .Select(line => new PlanBlocker(line.Topic, $"{line.Description} {line.Fix}".TrimEnd()));
        return plan with
        {
            Switchover = terms with { Preflight = lines, IsStrict = policy.DataLoss == DataLossPolicy.Require },
            Blockers = [.. plan.Blockers, .. blockers],
            Steps = terms.ShutsDown ? [.. plan.Steps.Select(WithShutdown)] : plan.Steps,
        };
    }

    /// <summary>Whether the new primary's commits wait until the old primary replicates.</summary>
    public static bool NeedsOldPrimary(RecoveryPlan plan) =>
        plan.Commits is { Outcome: CommitOutcome.Acknowledged } commits && commits.Available == commits.Needed;

    private static PlanStep WithShutdown(PlanStep step) =>
        step.Kind switch
        {
            PlanStepKind.DemoteOldPrimary => step with { Description = $"Shut down {step.Target} cleanly." },
            PlanStepKind.RejoinOldPrimary => step with
            {
                Description = $"Start {step.Target} as a standby of {step.Source}.",
            },
            _ => step,
        };

    // Commits that wait on the new primary prolong the write stop, and by then nothing can be undone.
    private static IEnumerable<CheckLine> CheckAcknowledgers(
        RecoveryPlan plan,
        ClusterTopology topology,
        SwitchoverTerms terms
    )
    {
        var timeout = topology.Members[plan.Candidate!.Value].Snapshot.SemiSync.TimeoutMilliseconds;
        var waitsTooLong = plan.Commits?.Outcome switch
        {
            CommitOutcome.Blocked => true,
            CommitOutcome.TimesOut => timeout > terms.BudgetMilliseconds,
            _ => false,
        };
        return waitsTooLong ? [new(CheckTopic.Acknowledgers, CheckStatus.Fail, plan.Commits!.Description)] : [];
    }
}
