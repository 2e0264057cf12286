using Ham4Db.Core.Analysis;
using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

public static partial class RecoveryPlanner
{
    /// <summary>Plans that one of two primaries is stopped. Never where it is not known which; it rejoins afterwards like any former primary.</summary>
    /// <param name="topology">The cluster.</param>
    /// <param name="key">The one to be stopped.</param>
    public static RecoveryPlan PlanDuplicatePrimary(ClusterTopology topology, InstanceKey key)
    {
        key = topology.CanonicalKey(key);
        var plan = NoRoleChanges(RecoveryKind.DuplicatePrimary, topology, key);
        if (!topology.Members.ContainsKey(key))
        {
            return Refuse(plan, topology, new(BlockerCode.UnknownInstance, $"{key} is not known in this cluster."));
        }
        if (ManagedElsewhere(topology) is { } managed)
        {
            return Refuse(plan, topology, managed);
        }
        var rivals = FailureAnalysis.WritableRoots(topology);
        if (DuplicatePrimaries.Surplus(topology, rivals) != key)
        {
            return Refuse(
                plan,
                topology,
                new(
                    BlockerCode.NoSurplusPrimary,
                    rivals.Count < 2
                        ? $"{key} is not one of two primaries."
                        : $"{string.Join(" and ", rivals)} accept writes as primaries, and it is unclear whether {key} is the one to stop: their timelines, WAL positions and standbys disagree."
                )
            );
        }

        var stays = rivals.Single(r => r != key);
        return plan with
        {
            Candidate = stays,
            Loss = new DataLoss(
                topology.Durability,
                "",
                $"Nothing now: the unreplicated transactions of {key} stay there until an operator resolves them."
            ),
            Verdicts =
            [
                .. topology
                    .Members.Keys.Where(k => k != key)
                    .Select(k => new CandidateVerdict(
                        k,
                        k == stays,
                        k == stays,
                        $"{stays} has the newer timeline or more WAL, and stays the primary."
                    )),
            ],
            Steps =
            [
                new(
                    1,
                    PlanStepKind.StopDuplicatePrimary,
                    key,
                    null,
                    $"Stop {key}, and prevent it from starting as a primary: {stays} is one, and has the newer timeline or more WAL."
                ),
            ],
        };
    }

    /// <summary>Plans that a standby is started which is down, as its agent says.</summary>
    /// <param name="topology">The cluster.</param>
    /// <param name="key">The standby.</param>
    public static RecoveryPlan PlanDeadStandby(ClusterTopology topology, InstanceKey key)
    {
        key = topology.CanonicalKey(key);
        var plan = NoRoleChanges(RecoveryKind.DeadStandby, topology, key);
        if (!topology.Members.TryGetValue(key, out var member))
        {
            return Refuse(plan, topology, new(BlockerCode.UnknownInstance, $"{key} is not known in this cluster."));
        }
        if (ManagedElsewhere(topology) is { } managed)
        {
            return Refuse(plan, topology, managed);
        }
        if (member.IsLastCheckValid)
        {
            return Refuse(plan, topology, new(BlockerCode.NotADeadStandby, $"{key} runs."));
        }
        if (!member.IsKnownDown)
        {
            return Refuse(
                plan,
                topology,
                new(
                    BlockerCode.NotADeadStandby,
                    $"{key} cannot be started: no agent reports that it is down ({member.LastCheckError.TrimEnd('.')})."
                )
            );
        }
        if (member.IsDemoted || member.Snapshot.Replication is null)
        {
            return Refuse(
                plan,
                topology,
                new(
                    BlockerCode.NotADeadStandby,
                    $"{key} was a primary when it was last seen: rejoin it, or start it manually."
                )
            );
        }
        return plan with
        {
            Candidate = key,
            Verdicts =
            [
                .. topology
                    .Members.Keys.Where(k => k != key)
                    .Select(k => new CandidateVerdict(k, false, false, "No role changes.")),
            ],
            Steps = [new(1, PlanStepKind.StartStandby, key, null, $"Start {key} in its previous standby role.")],
        };
    }
}
