using Ham4Db.Core.Planning;
using Ham4Db.Core.Rebuilding;
using Ham4Db.Election;
using Ham4Db.Election.Managers;

namespace Ham4Db.Functions.Changes;

/// <summary>What the desired state and the promotion rules ask of an election. Pure.</summary>
internal static class ElectionWishes
{
    /// <summary>The rules of the desired state, under which the servers of one site vote.</summary>
    /// <param name="state">The decisions.</param>
    /// <param name="topology">The cluster.</param>
    /// <param name="site">The active site.</param>
    public static ClusterRules RulesOf(ClusterState state, ClusterTopology topology, string site)
    {
        var placement = state.Desired.Placement ?? new();
        var keys = TermCopy.MembersOf(state).Where(key => topology.CanonicalKey(key) == key);
        return new(
            Revision: 0,
            [.. keys.Select(MemberOf)],
            Math.Max(1, state.Desired.Durability.Acknowledgers),
            placement.AcrossZones
        );

        Member MemberOf(InstanceKey key)
        {
            var known = topology.Members.GetValueOrDefault(key);
            var place = placement.Of(key);
            var zone = placement.AcrossZones ? known?.FindZone() ?? place.Zone : "";
            var host = known is { VirtualHost.Length: > 0 } ? known.VirtualHost : key.Host;
            return new($"{key}", host, key.Port, zone, Votes: place.Site == site)
            {
                Acknowledges = !place.NeverAcknowledge && (zone.Length > 0 || !placement.AcrossZones),
            };
        }
    }

    /// <summary>The intent that changes nothing, and asks every known member.</summary>
    public static Intent Of(ClusterState state, ClusterTopology topology) =>
        new(RulesOf(state, topology, state.FindSite(state.Term!.Key))) { First = state.Term.Election?.ReadFirst() };

    /// <summary>
    /// Adds what a running copy of the primary needs. That is true for one pass only: a recovery, which repeats its
    /// intent, would end one term after another.
    /// </summary>
    public static Intent WithCopy(Intent intent, ClusterState state, ClusterTopology topology) =>
        intent with
        {
            HasWaitingCommit = topology.Members.GetValueOrDefault(state.Term!.Key)?.CommitWait > TimeSpan.Zero,
            CopiesPrimary =
                state.Term.Key.Engine == DatabaseEngine.MySql
                && state.Rebuilds.Any(rebuild =>
                    rebuild.Phase == RebuildPhase.Copy && rebuild.Request.Donor == state.Term.Key
                ),
        };

    /// <summary>The desired rules as the successors of a record's, unless they are the same.</summary>
    public static ClusterRules Succeeding(TermRecord record, ClusterRules desired) =>
        desired.AreSameAs(record.Rules) ? record.Rules : desired with { Revision = record.Rules.Revision + 1 };

    /// <summary>The members that may be promoted, most preferred first.</summary>
    /// <param name="topology">The cluster.</param>
    /// <param name="policy">The promotion rules.</param>
    /// <param name="preferred">The candidate of the plan; null for none.</param>
    /// <param name="seen">The latest reports.</param>
    public static List<string> CandidatesOf(
        ClusterTopology topology,
        RecoveryPolicy policy,
        InstanceKey? preferred,
        Survey seen
    )
    {
        var last = seen.Records is [.., var newest] ? newest.Primary : null;
        var old = topology.Primary;
        var barred = topology
            .Members.Values.Where(member => member.Key != old?.Key && IsBarred(member, old, policy))
            .Select(member => $"{member.Key}")
            .ToList();

        // A primary that is back with its whole log needs no change of the routers.
        return
        [
            .. seen
                .Reports.Where(report => !barred.Contains(report.Name))
                .OrderByDescending(report =>
                    report.Name == last && report.Log is not null && report.Log == seen.Best?.Log
                )
                .ThenByDescending(report => report.Name == $"{preferred}")
                .ThenByDescending(report => report.Log)
                .Select(report => report.Name),
        ];
    }

    /// <summary>The plan that an election has carried out, for the history and the hooks.</summary>
    public static RecoveryPlan PlanOf(RecoveryPlan planned, TermRecord record, DatabaseEngine engine)
    {
        var (old, successor) = (planned.OldPrimary, AgentVoters.KeyOf(record.Primary, engine));
        var others = record
            .Rules.Members.Select(member => AgentVoters.KeyOf(member.Name, engine))
            .Where(key => key != successor)
            .ToList();
        var donor = record.Donor is { } holder ? AgentVoters.KeyOf(holder.Name, engine) : (InstanceKey?)null;
        var stop =
            planned.Kind == RecoveryKind.PlannedTakeover ? PlanStepKind.DemoteOldPrimary : PlanStepKind.FenceOldPrimary;
        PlanStep?[] steps =
        [
            new(
                1,
                stop,
                old,
                Source: null,
                $"End the term of {old}: a majority of the agents promises term {record.Term}."
            ),
            donor is null
                ? null
                : new(2, PlanStepKind.CatchUp, successor, donor, $"Let {successor} fetch what it lacks from {donor}."),
            new(3, PlanStepKind.Promote, successor, Source: null, $"Promote {successor}."),
            .. others.Select(key => new PlanStep(
                4,
                key == old ? PlanStepKind.RejoinOldPrimary : PlanStepKind.Repoint,
                key,
                successor,
                $"Let {key} replicate from {successor}."
            )),
        ];
        return planned with
        {
            Candidate = successor,
            CandidateStartedAt = planned.Candidate == successor ? planned.CandidateStartedAt : null,
            Verdicts = planned.Candidate == successor ? planned.Verdicts : [],
            Blockers = [],
            Steps = [.. steps.OfType<PlanStep>()],
            LostReplicas = [],
            Commits = null,
            Loss = LossOf(planned, successor, record.MayLoseCommits),
        };
    }

    private static DataLoss LossOf(RecoveryPlan planned, InstanceKey successor, bool mayLoseCommits)
    {
        // The agents know only that the old site has not shown its logs. The last probe tells how far ahead it was.
        var isDisaster = planned is { Kind: RecoveryKind.DeadPrimary, Site: not null };
        if (mayLoseCommits && isDisaster && planned.Loss.Verdict != LossVerdict.None)
        {
            return planned.Loss;
        }

        var description = mayLoseCommits
            ? "Commits may be lost: a server that may have their only copy has not shown its log."
            : $"No data loss: the agents have compared their logs, and {successor} has every acknowledged commit.";
        var durability =
            successor.Engine == DatabaseEngine.MySql ? DurabilityClass.SemiSynchronous : DurabilityClass.Synchronous;
        return new(durability, "", description) { Verdict = mayLoseCommits ? LossVerdict.Possible : LossVerdict.None };
    }

    /// <summary>Why no primary can be elected, with the servers that could change that.</summary>
    public static string Explain(Wait wait, Survey seen, ClusterRules rules)
    {
        var record = seen.Records is [.., var newest] ? newest : null;
        var absent = (record?.Rules ?? rules).Voters().Where(name => !seen.Runs(name));
        var silent = wait.Awaited.Where(name => !seen.Runs(name)).Union(absent).ToList();
        var awaited = string.Join(", ", silent);

        // A restored primary that has written over its log will never show one.
        var hasSeenEveryLog = silent.TrueForAll(name => seen.Of(name) is { IsForked: true });
        var forgetful = string.Join(", ", wait.Awaited.Where(seen.Runs));
        var force = $"To proceed anyway, run 'ham4db recover {record?.Primary}'.";
        return wait.Obstacle switch
        {
            Obstacle.NoMajority when forgetful.Length > 0 =>
                $"The agents of {forgetful} have lost their state, so their votes do not count.{Waiting()} {force}",
            Obstacle.CommitsMayBeMissing when hasSeenEveryLog =>
                $"Every server has lost commits that it had acknowledged, as after a restore. {force}",
            Obstacle.NoMajority =>
                $"Too few agents respond to elect a primary. Ham4Db is waiting for {awaited}. {force}",
            Obstacle.CommitsMayBeMissing =>
                $"A server that may have the only copy of a commit has not shown its log. Ham4Db is waiting for {awaited}. {force}",
            Obstacle.NoCandidate when awaited.Length == 0 =>
                "No server may be promoted. Check the promotion rules and the placement.",
            Obstacle.NoCandidate =>
                $"No server that may be promoted has enough replicas to acknowledge its commits. Ham4Db is waiting for {awaited}.",
            _ when awaited.Length > 0 => $"No primary can be elected yet. Ham4Db is waiting for {awaited}.",
            _ =>
                "No primary can be elected, because the agents' records do not fit the servers' logs. Run 'ham4db pause', and then 'ham4db resume --from'.",
        };

        string Waiting() => awaited.Length > 0 ? $" Ham4Db is waiting for {awaited}." : "";
    }

    private static bool IsBarred(ClusterMember member, ClusterMember? old, RecoveryPolicy policy)
    {
        var server = member.Snapshot;
        return member.PromotionRule == PromotionRule.MustNot
            || (member.InMaintenance && !member.IsRebuilding)
            || policy.IgnoredForPromotion.Contains(member.Key)
            || (!member.IsUnseen && !(server.LogBin && server.LogReplicaUpdates))
            || server.IsMultiSource
            || server.Replication?.DelaySeconds > policy.MaintenanceLagSeconds
            || (policy.PreventCrossDataCenter && server.DataCenter != old?.Snapshot.DataCenter)
            || (policy.PreventCrossRegion && server.Region != old?.Snapshot.Region);
    }
}
