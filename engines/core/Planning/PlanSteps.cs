using Ham4Db.Core.Model;
using Ham4Db.Core.Operations;

namespace Ham4Db.Core.Planning;

/// <summary>The steps towards a chosen candidate.</summary>
static class PlanSteps
{
    /// <summary>
    /// Fence, disconnect all replicas from the old primary so that nothing more arrives, catch up, promote, and only then move the others: the cluster is
    /// writable before the slowest replica has been moved. Replicas of reachable intermediates stay where they are.
    /// </summary>
    public static IReadOnlyList<PlanStep> AfterLoss(CandidateAssessment candidate)
    {
        var (context, key, old) = (candidate.Context, candidate.Key, candidate.Context.Old.Key);
        List<PlanStep> steps =
        [
            .. Fences(context),
            .. context
                .Topology.Members.Values.Where(m => m.IsLastCheckValid && MayReceive(context, m))
                .OrderBy(m => m.Key)
                .Select(m => new PlanStep(
                    1,
                    PlanStepKind.StopReceiver,
                    m.Key,
                    old,
                    $"Stop {m.Key} receiving from {old}."
                )),
        ];
        var stage = 2;
        foreach (var (source, reached) in candidate.Route?.Stops ?? [])
        {
            steps.Add(
                new(
                    stage++,
                    PlanStepKind.CatchUp,
                    key,
                    source,
                    $"Let {key} apply its received transactions and fetch the missing ones from {source}."
                )
                {
                    GtidSet = $"{reached}",
                }
            );
        }
        if (candidate.Donor is { } donor)
        {
            steps.Add(
                new(
                    stage++,
                    PlanStepKind.CatchUp,
                    key,
                    donor.Key,
                    $"Let {key} apply its received transactions and fetch the missing ones from {donor.Key}, at the position found by Pseudo-GTID."
                )
                {
                    Positioning = Positioning.PseudoGtid,
                }
            );
        }

        steps.Add(
            new(
                stage++,
                PlanStepKind.WaitForApply,
                key,
                null,
                $"Wait until {key} has applied everything that it received."
            )
            {
                GtidSet = $"{candidate.Route?.Reached}",
            }
        );
        steps.Add(new(stage++, PlanStepKind.Promote, key, null, $"Promote {key}."));
        steps.AddRange(Repoints(candidate, stage));
        var last = steps[^1].Stage;
        if (context.Policy.DetachLostReplicas)
        {
            steps.AddRange(
                candidate
                    .Stranded.OrderBy(s => s.Instance)
                    .Select(s => Detach(s.Instance, context.Topology.SourceOf(s.Instance)?.Key ?? old, last))
            );
        }
        return steps;
    }

    /// <summary>
    /// Clients wait only for the candidate to catch up and be promoted. Siblings move last, unless its first commit would wait for them: those go ahead.
    /// </summary>
    public static IReadOnlyList<PlanStep> ForSwitchover(CandidateAssessment candidate)
    {
        var (key, old) = (candidate.Key, candidate.Context.Old.Key);
        var ahead = MovingAhead(candidate);
        List<PlanStep> steps =
        [
            .. Fences(candidate.Context),
            .. ahead.Select(m => new PlanStep(
                1,
                PlanStepKind.StopReceiver,
                m.Key,
                old,
                $"Stop {m.Key} receiving from {old}."
            )),
            .. ahead.Select(m => Repoint(candidate, stage: 2, m)),
        ];
        var stage = ahead.Count > 0 ? 3 : 1;
        steps.Add(
            new(stage++, PlanStepKind.DemoteOldPrimary, old, null, EngineOperations.DescribeFence(old))
            {
                GtidSet = candidate.Context.Old.Snapshot.ExecutedGtidSet,
            }
        );
        // In a circle the old primary may hold back what another has written: it has to pass that on first.
        if (candidate.Context.Topology.SourceOf(old) is { } upstream && upstream.Key != key)
        {
            steps.Add(
                new(
                    stage++,
                    PlanStepKind.WaitForApply,
                    old,
                    upstream.IsLastCheckValid ? upstream.Key : null,
                    $"Wait until {old} has applied everything that it receives from {upstream.Key}."
                )
            );
        }
        steps.Add(
            new(
                stage++,
                PlanStepKind.WaitForApply,
                key,
                old,
                $"Wait until {key} has applied everything that {old} has executed."
            )
        );
        steps.Add(new(stage++, PlanStepKind.Promote, key, null, $"Promote {key}."));
        steps.AddRange(Repoints(candidate, stage).Where(step => !ahead.Exists(m => m.Key == step.Target)));
        if (
            ReplicationCompatibility
                .CanReplicateFrom(candidate.Context.Old, candidate.Member, candidate.Context.Policy)
                .Can
        )
        {
            steps.Add(
                new(Math.Max(stage, steps[^1].Stage), PlanStepKind.RejoinOldPrimary, old, key, Rejoin(old, key))
                {
                    Positioning = candidate.UsesPositions ? Positioning.SamePlace : Positioning.Gtid,
                }
            );
        }
        return steps;
    }

    /// <summary>
    /// The siblings that follow the candidate while the old primary still takes writes. It keeps as many as its commits wait for. Only by GTID, which finds its
    /// place in a log that still grows, and not in a circle, where the candidate is a source already.
    /// </summary>
    static List<ClusterMember> MovingAhead(CandidateAssessment candidate)
    {
        var (context, old) = (candidate.Context, candidate.Context.Old);
        if (
            old.Snapshot is not { Key.Engine: DatabaseEngine.MySql, SemiSync.SourceEnabled: true, IsReplica: false }
            || candidate.UsesPositions
        )
        {
            return [];
        }
        var movable = candidate
            .Followers.Where(m =>
                context.IsDirect(m)
                && m.MayAcknowledge(candidate.Member)
                && m.Snapshot
                    is {
                        SemiSync.ReplicaActive: true,
                        Replication: { IsRunning: true, UsesGtid: true, DelaySeconds: 0 }
                    }
            )
            .ToList();
        var acknowledging = context
            .Topology.ReplicasOf(old.Key)
            .Count(m =>
                m
                    is {
                        IsLastCheckValid: true,
                        Snapshot: { SemiSync.ReplicaActive: true, Replication.IsConnected: true }
                    }
            );
        var spare = acknowledging - Math.Max(1, old.Snapshot.SemiSync.WaitForReplicaCount);

        return [.. movable.OrderBy(m => m.Key).Take(spare)];
    }

    // A server that ran as a primary follows no other by what SQL can do.
    static string Rejoin(InstanceKey old, InstanceKey key) =>
        old.Engine == DatabaseEngine.PostgreSql
            ? $"Stop {old} and rewind it to be a standby of {key}; that needs an agent on its host, and without one it stays read-only."
            : $"Point {old} at {key}.";

    static PlanStep Detach(InstanceKey key, InstanceKey source, int stage) =>
        new(stage, PlanStepKind.Detach, key, source, $"Detach {key} from {source}: it is left behind.");

    /// <summary>Replicas that are delayed on purpose move last, so that they delay no other step.</summary>
    static IEnumerable<PlanStep> Repoints(CandidateAssessment candidate, int stage)
    {
        var enlisted = CommitForecast.FindEnlisted(candidate);
        return candidate
            .Followers.Select(m =>
                (
                    Member: m,
                    IsPostponed: m.Snapshot.Replication?.DelaySeconds > candidate.Context.Policy.PostponeDelaySeconds
                )
            )
            .OrderBy(m => m.IsPostponed)
            .ThenBy(m => m.Member.Key)
            .Select(m => Repoint(candidate, m.IsPostponed ? stage + 1 : stage, m.Member))
            .Select(step => enlisted.Contains(step.Target) ? Enlist(step) : step);
    }

    static PlanStep Enlist(PlanStep repoint) =>
        repoint with
        {
            Acknowledges = true,
            Description = $"{repoint.Description} Make it acknowledge commits.",
        };

    static PlanStep Repoint(CandidateAssessment candidate, int stage, ClusterMember replica)
    {
        var (key, source) = (replica.Key, candidate.Key);
        var way = candidate.UsesPositions
            ? LogPositions.WayOf(candidate.Context, replica, candidate.Reaching).Way!.Value
            : Positioning.Gtid;
        var description = way switch
        {
            Positioning.SamePlace =>
                $"Let {key} apply everything that it received, and point it at {source}, at the position that {source} had at that time.",
            Positioning.PseudoGtid => $"Point {key} at {source}, at the position found by Pseudo-GTID.",
            _ => $"Point {key} at {source}.",
        };
        return new PlanStep(stage, PlanStepKind.Repoint, key, source, description)
        {
            Positioning = way,
            Acknowledges = replica.FindReplicaSide(candidate.Member),
            AcknowledgesOldPrimary = replica.FindReplicaSide(candidate.Context.Old),
        };
    }

    /// <summary>The servers that were or may still be writable primaries: the lost one, earlier demoted ones, and unreachable co-primaries.</summary>
    static IEnumerable<PlanStep> Fences(FailoverContext context) =>
        context
            .Topology.Members.Values.Where(m => context.Topology.CanonicalKey(m.Key) == m.Key && NeedsFence(context, m))
            .Select(m => new PlanStep(
                1,
                PlanStepKind.FenceOldPrimary,
                m.Key,
                null,
                $"Make {m.Key} read-only, if it can be reached."
            ));

    static bool NeedsFence(FailoverContext context, ClusterMember member)
    {
        if (member.Key == context.Old.Key)
        {
            return context.Kind == RecoveryKind.DeadPrimary;
        }
        // A healthy replica must not wait for an unreachable one.
        if (context.Kind == RecoveryKind.PlannedTakeover && !member.IsLastCheckValid)
        {
            return false;
        }
        if (member.Snapshot.IsReadOnly || member.Snapshot.Replication?.IsDetached == true)
        {
            return false;
        }
        return (member.IsDemoted || !member.IsLastCheckValid)
            && (context.Topology.IsPrimary(member.Key) || context.Topology.IsCoPrimary(member.Key));
    }

    // A rejoining openGauss standby may have no source yet, and then takes any primary that answers.
    static bool MayReceive(FailoverContext context, ClusterMember member) =>
        context.IsInTree(member)
            ? context.IsDirect(member)
            : member.Key != context.Old.Key
                && member
                    is {
                        Key.Engine: DatabaseEngine.OpenGauss,
                        IsDemoted: true,
                        Snapshot: { IsReplica: true } or { Condition.RejoiningAt: not null }
                    };
}
