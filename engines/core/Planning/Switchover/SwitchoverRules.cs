using Ham4Db.Core.Health;
using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

/// <summary>Completes the plan of a switchover with what its preflight found. Pure.</summary>
public static class SwitchoverRules
{
    private const int MostNames = 10;

    /// <summary>The plan with its terms, and with a blocker for everything that would make the switchover harmful.</summary>
    /// <param name="plan">An executable plan.</param>
    /// <param name="topology">The cluster.</param>
    /// <param name="policy">The user's rules.</param>
    /// <param name="terms">The budget, and the results of the checks on the servers.</param>
    /// <param name="findings">What was found on the old primary.</param>
    public static RecoveryPlan Complete(
        RecoveryPlan plan,
        ClusterTopology topology,
        RecoveryPolicy policy,
        SwitchoverTerms terms,
        OldPrimaryFindings findings
    )
    {
        var old = plan.OldPrimary;
        var unstoppable = findings.Unstoppable;
        List<CheckLine> lines =
        [
            .. terms.Preflight,
            .. CheckAcknowledgers(plan, topology, terms),
            .. CheckLimits(plan, topology, findings.Start),
            .. CheckWork(old, findings.Work),
        ];
        if (terms.ShutsDown)
        {
            lines.Add(CheckStart(old, findings.Start));
        }
        else if (topology.Members[old].Snapshot.SemiSync.FixedStandbyNames is not null)
        {
            var unfenced = $"{CommitForecast.DescribeFixedList(old)} Without an agent, its commits cannot be blocked.";
            lines.Add(new(CheckTopic.Settings, CheckStatus.Fail, unfenced, "", old));
        }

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

        if (findings.Work is { UnloggedTables: { Count: > 0 } tables })
        {
            var emptied = $"The rows of these unlogged tables are lost: {Abridge(tables)}.";
            var loss = plan.Loss.Verdict == LossVerdict.None ? emptied : $"{plan.Loss.Description} {emptied}";
            lines.Add(new(CheckTopic.DataLoss, CheckStatus.Warn, emptied, "", old));
            plan = plan with { Loss = plan.Loss with { Verdict = LossVerdict.Possible, Description = loss } };
        }

        if (old.Engine == DatabaseEngine.PostgreSql && !terms.ShutsDown)
        {
            var hole =
                $"No agent shuts down {old}, so sessions that set their own synchronous_commit to off or local can still commit there, and those commits are lost.";
            lines.Add(new(CheckTopic.DataLoss, CheckStatus.Warn, hole, "", old));
            plan = plan with { Loss = plan.Loss with { Description = $"{plan.Loss.Description} {hole}" } };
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

    /// <summary>Finds replicas that need binary logs which the candidate has purged. Regular probes read MariaDB's only once a minute.</summary>
    public static IEnumerable<CheckLine> CheckPurged(
        RecoveryPlan plan,
        ClusterTopology topology,
        InstanceSnapshot candidate
    )
    {
        if (plan.UsesPositions)
        {
            return [];
        }

        return plan
            .Steps.Where(step => step.Kind == PlanStepKind.Repoint)
            .Select(step => topology.Members[step.Target])
            .Where(replica =>
                replica.Downtime is null && ReplicationCompatibility.NeedsPurged(replica.Snapshot, candidate)
            )
            .Select(replica => new CheckLine(
                CheckTopic.Position,
                CheckStatus.Fail,
                $"{candidate.Key} has purged binary logs that {replica.Key} has not applied."
            ));
    }

    /// <summary>Whether the new primary's commits wait until the old primary replicates.</summary>
    public static bool NeedsOldPrimary(RecoveryPlan plan) =>
        plan.Commits is { Outcome: CommitOutcome.Acknowledged } commits && commits.Available == commits.Needed;

    /// <summary>Whether the plan is a switchover that leaves the old primary running with its commits blocked.</summary>
    public static bool BlocksCommits(RecoveryPlan plan) =>
        plan is { OldPrimary.Engine: DatabaseEngine.PostgreSql, Switchover.ShutsDown: false };

    /// <summary>Describes commits that were found on such a primary. Nothing records whether they were acknowledged.</summary>
    public static string DescribeLateCommits(InstanceKey old) =>
        $"{old} has commits after its final position, which the new primary lacks. Blocked commits were not acknowledged, but acknowledged commits of sessions that set their own synchronous_commit can be lost.";

    // Both the rejoin and an undo need this start.
    private static CheckLine CheckStart(InstanceKey old, StartCheck? start)
    {
        var (status, description) = start?.Problem switch
        {
            null => (CheckStatus.Warn, $"The agent could not test whether {old} can start again."),
            "" => (CheckStatus.Pass, $"The configuration of {old} passed a trial start."),
            var problem => (CheckStatus.Fail, $"{old} would not start again after a shutdown: {problem}."),
        };
        return new(CheckTopic.Settings, status, description, "", old);
    }

    private static IEnumerable<CheckLine> CheckLimits(RecoveryPlan plan, ClusterTopology topology, StartCheck? start)
    {
        var old = topology.Members[plan.OldPrimary].Snapshot;
        var restarted = old with { StandbyLimits = start?.StandbyLimits ?? old.StandbyLimits };
        return StandbyLimitRules
            .FindTooLow(topology, restarted, topology.Members[plan.Candidate!.Value].Snapshot)
            .Select(description => new CheckLine(CheckTopic.Settings, CheckStatus.Fail, description));
    }

    private static IEnumerable<CheckLine> CheckWork(InstanceKey old, UnreplicatedWork? work)
    {
        if (work is { HasBaseBackup: true })
        {
            var backup = $"A base backup of {old} is running, and the switchover can abort it.";
            yield return new(CheckTopic.Transactions, CheckStatus.Warn, backup, "", old);
        }

        if (work is { UnexaminedDatabases: { Count: > 0 } databases })
        {
            var unknown = $"These databases could not be checked for unlogged tables: {Abridge(databases)}.";
            yield return new(CheckTopic.DataLoss, CheckStatus.Warn, unknown, "", old);
        }
    }

    private static string Abridge(IReadOnlyList<string> names) =>
        string.Join(", ", names.Take(MostNames)) + (names.Count > MostNames ? $" (+{names.Count - MostNames})" : "");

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
