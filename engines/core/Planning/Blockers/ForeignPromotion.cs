using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

/// <summary>A primary that an operator, or a manager with another store, has promoted since this recovery was requested.</summary>
/// <param name="Successor">It.</param>
/// <param name="Reason">What tells that, as a sentence.</param>
public sealed record ForeignPromotion(InstanceKey Successor, string Reason)
{
    /// <summary>Finds it before a plan is executed; null where there is none.</summary>
    /// <param name="topology">The cluster as it is seen now.</param>
    /// <param name="plan">The failover or takeover.</param>
    /// <param name="direct">Instances that replicated from the old primary when it was asked for.</param>
    /// <param name="own">Instances that the recovery itself has begun to promote.</param>
    public static ForeignPromotion? Find(
        ClusterTopology topology,
        RecoveryPlan plan,
        IReadOnlyCollection<InstanceKey> direct,
        IReadOnlyCollection<InstanceKey> own
    )
    {
        // A successor that has restarted is read-only, but the old primary still shows that it was replaced.
        if (
            topology.Members.GetValueOrDefault(plan.OldPrimary) is { IsLastCheckValid: true }
            && topology.SourceOf(plan.OldPrimary) is { Snapshot.IsReplica: false } source
            && !own.Contains(source.Key)
            && plan.Verdicts.Any(v => v.Instance == source.Key && v.Exclusion != ExclusionCause.NotAReplica)
        )
        {
            return Of(source.Key);
        }

        // These were replicas when it was planned, also one that is still noted as demoted. That may have been fenced since, and a takeover can wait.
        var promoted = plan
            .Steps.Where(s => s.Kind == PlanStepKind.Repoint && !own.Contains(s.Target))
            .Select(s => topology.Members.GetValueOrDefault(s.Target))
            .FirstOrDefault(m =>
                m is { IsLastCheckValid: true, HasDeparted: false, Snapshot.IsReplica: false }
                && (!m.Snapshot.IsReadOnly || plan.Kind == RecoveryKind.PlannedTakeover)
            );
        return promoted is null
            ? Find(topology, plan.OldPrimary, [.. plan.Verdicts.Select(v => v.Instance)], direct, own)
            : Of(promoted.Key);
    }

    /// <summary>Finds it; null where there is none.</summary>
    /// <param name="topology">The cluster as it is seen now.</param>
    /// <param name="old">The primary that the recovery replaces.</param>
    /// <param name="replicas">Instances that were replicas when it was asked for or planned.</param>
    /// <param name="direct">Those of them that replicated from the old primary.</param>
    /// <param name="own">Instances that the recovery itself has begun to promote.</param>
    public static ForeignPromotion? Find(
        ClusterTopology topology,
        InstanceKey old,
        IReadOnlyCollection<InstanceKey> replicas,
        IReadOnlyCollection<InstanceKey> direct,
        IReadOnlyCollection<InstanceKey> own
    )
    {
        var seen = topology
            .Members.Values.Where(m =>
                m is { IsLastCheckValid: true, HasDeparted: false } && m.Key != old && !own.Contains(m.Key)
            )
            .ToList();
        if (
            seen.Find(m =>
                m is { IsDemoted: false, Snapshot: { IsReadOnly: false, IsReplica: false } } && replicas.Contains(m.Key)
            ) is
            { } promoted
        )
        {
            return Of(promoted.Key);
        }
        foreach (var member in seen.Where(m => m.Snapshot.IsReplica && direct.Contains(m.Key)))
        {
            var source = topology.SourceOf(member.Key);
            var key = source?.Key ?? member.Snapshot.Replication!.Source;
            // If its source is a sibling that is still a replica, it has only been moved.
            if (key != old && !own.Contains(key) && source is not { IsLastCheckValid: true })
            {
                return new(
                    key,
                    $"{member.Key} replicates from {key} now, which cannot be reached: an operator or another manager may have promoted that server."
                );
            }
        }

        return null;
    }

    private static ForeignPromotion Of(InstanceKey key) =>
        new(key, $"{key} was a replica and is a primary now: an operator or another manager has promoted it.");
}
