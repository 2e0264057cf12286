using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Sites;

namespace Ham4Db.Core.Health;

/// <summary>Answers "would a failover work right now, and what would it lose?" with the rules that would decide it. Pure.</summary>
public static class FailoverReadiness
{
    /// <summary>Checks everything that follows from probes.</summary>
    /// <param name="topology">The cluster.</param>
    /// <param name="policy">The rules for choosing a candidate.</param>
    /// <param name="gate">The settings of the promotion gate.</param>
    /// <param name="hold">What keeps a failover from starting automatically; null for nothing.</param>
    public static IReadOnlyList<CheckLine> Check(
        ClusterTopology topology,
        RecoveryPolicy policy,
        GatePolicy gate,
        FailoverHold? hold
    )
    {
        if (topology.Primary is not { } primary)
        {
            return
            [
                new(
                    CheckTopic.Primary,
                    CheckStatus.Fail,
                    "The cluster has no primary.",
                    $"ham4db analysis {topology.ClusterId}"
                ),
            ];
        }

        var plan = RecoveryPlanner.PlanDeadPrimary(topology, primary.Key, policy);
        return
        [
            OfPrimary(topology, primary),
            OfHold(hold),
            OfGate(topology, primary, gate),
            .. OfPlan(topology, plan),
            .. OfSettings(topology),
            .. ZoneOutlook.Check(topology, policy, gate),
        ];
    }

    private static CheckLine OfPrimary(ClusterTopology topology, ClusterMember primary)
    {
        var analysis = $"ham4db analysis {topology.ClusterId}";
        return primary switch
        {
            { IsLastCheckValid: false } => new(
                CheckTopic.Primary,
                CheckStatus.Fail,
                $"The primary {primary.Key} cannot be reached.",
                analysis
            ),
            { Snapshot.IsReadOnly: true } => new(
                CheckTopic.Primary,
                CheckStatus.Fail,
                $"The primary {primary.Key} is read-only.",
                analysis
            ),
            _ when (CommitCheck.FindBarrier(primary.Snapshot) ?? CommitCheck.FindBlock(topology, primary))
                    is { } block => new(CheckTopic.Primary, CheckStatus.Fail, block, analysis),
            _ => new(CheckTopic.Primary, CheckStatus.Pass, $"The primary {primary.Key} is writable."),
        };
    }

    private static CheckLine OfHold(FailoverHold? hold) =>
        hold is null
            ? new(CheckTopic.Automatic, CheckStatus.Pass, "Automatic failover is enabled.")
            : new(CheckTopic.Automatic, CheckStatus.Fail, hold.Description, hold.Command);

    private static CheckLine OfGate(ClusterTopology topology, ClusterMember primary, GatePolicy gate) =>
        PromotionGate.Forecast(topology, primary, gate) is { } blocker
            ? new(CheckTopic.Gate, CheckStatus.Fail, blocker.Reason)
            : new(CheckTopic.Gate, CheckStatus.Pass, "The quorum and the data loss policy allow a failover.");

    private static IEnumerable<CheckLine> OfPlan(ClusterTopology topology, RecoveryPlan plan)
    {
        var show = $"ham4db plan {topology.ClusterId}";
        if (!plan.IsExecutable)
        {
            var reasons = string.Join(' ', plan.Blockers.Select(blocker => blocker.Reason));
            yield return new(
                CheckTopic.Candidate,
                CheckStatus.Fail,
                $"No replica can be promoted. {reasons}".TrimEnd(),
                show
            );
            yield break;
        }

        yield return new(CheckTopic.Candidate, CheckStatus.Pass, $"{plan.Candidate} would be promoted.");
        var candidate = topology.Members[plan.Candidate!.Value].Snapshot;
        if (CommitCheck.FindBarrier(candidate) is { } barrier)
        {
            yield return new(
                CheckTopic.Candidate,
                CheckStatus.Fail,
                barrier,
                candidate.Key.Engine == DatabaseEngine.MySql ? $"SET GLOBAL {candidate.WriteBarrier} = OFF;" : "",
                candidate.Key
            );
        }

        foreach (var lost in plan.LostReplicas)
        {
            yield return new(
                CheckTopic.Candidate,
                CheckStatus.Warn,
                $"{lost.Instance} would be left behind. {lost.Reason}",
                show,
                lost.Instance
            );
        }

        yield return OfLoss(topology.Primary!, plan.Loss);
        if (plan.Commits is { } commits)
        {
            yield return OfAcknowledgers(commits);
        }

        foreach (var omission in plan.Omissions.Except([RecoveryPolicy.DisabledHooks]))
        {
            yield return new(CheckTopic.Candidate, CheckStatus.Warn, omission);
        }
    }

    private static CheckLine OfLoss(ClusterMember primary, DataLoss loss)
    {
        var status = loss.Verdict == LossVerdict.None ? CheckStatus.Pass : CheckStatus.Warn;

        // The plan speaks of a primary that has failed. Its other sentences, such as those on filters, still apply.
        var past = LossEstimate.Asynchronous(primary);
        if (!primary.IsLastCheckValid || !loss.Description.Contains(past, StringComparison.Ordinal))
        {
            return new(CheckTopic.DataLoss, status, loss.Description);
        }

        var forecast =
            $"{primary.Key} replicates asynchronously: in a failover, commits that reached no replica would be lost.";
        var text = loss
            .Description.Replace($"{DataLoss.Nothing.Description} ", "", StringComparison.Ordinal)
            .Replace(past, forecast, StringComparison.Ordinal);
        var fix =
            primary.Key.Engine == DatabaseEngine.MySql
                ? $"ham4db enable-semi-sync-master {primary.Key}"
                : "synchronous_standby_names";
        return new(CheckTopic.DataLoss, status, text, fix);
    }

    private static CheckLine OfAcknowledgers(CommitForecast commits)
    {
        if (commits.Outcome == CommitOutcome.Acknowledged)
        {
            return new(CheckTopic.Acknowledgers, CheckStatus.Pass, commits.Description);
        }

        var status = commits.Outcome == CommitOutcome.Blocked ? CheckStatus.Fail : CheckStatus.Warn;
        return new(CheckTopic.Acknowledgers, status, commits.Description, "Add a replica that acknowledges commits.");
    }

    private static IEnumerable<SettingRisk> SlotRisks(ClusterTopology topology, ClusterMember source) =>
        topology
            .Members.Values.Where(member =>
                !source.Snapshot.IsReplica && topology.SourceOf(member.Key)?.Key == source.Key
            )
            .SelectMany(standby =>
                LogicalSlotLoss
                    .Risks(source.Snapshot, standby.Snapshot)
                    .Concat(ToolSlotGaps.Risks(source.Snapshot, standby.Snapshot))
            )
            .Select(risk => risk.Setting)
            .Distinct();

    private static IEnumerable<CheckLine> OfSettings(ClusterTopology topology) =>
        topology
            .Members.Values.Where(member => member.IsLastCheckValid)
            .SelectMany(member =>
                member
                    .Snapshot.Risks.Concat(SlotRisks(topology, member))
                    .Select(risk => new CheckLine(
                        CheckTopic.Settings,
                        CheckStatus.Warn,
                        $"{member.Key} has {risk.Setting}={risk.Value}. {risk.Risk}",
                        risk.Advice,
                        member.Key
                    ))
            );
}
