using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>Reads from a failover's timeline when commits succeeded again. Pure.</summary>
internal static class DrillOutage
{
    /// <summary>When enough acknowledgers followed the new primary. The failover may have waited longer for other members.</summary>
    public static DateTimeOffset FindEnd(
        RecoveryRecord failover,
        IEnumerable<RecoveryStepRecord> steps,
        ClusterTopology topology
    )
    {
        var successor = topology.Members.GetValueOrDefault(failover.Successor!.Value);
        var followedAt = steps
            .Where(step =>
                step.Step == RecoveryTimeline.Repoint && step.HasSucceeded() && Acknowledges(step.Target!.Value)
            )
            .GroupBy(step => step.Target, (_, own) => own.Max(step => step.EndedAt))
            .Order();
        var needed = failover.Plan?.Commits?.Needed ?? 1;
        return followedAt.ElementAtOrDefault(needed - 1) ?? failover.EndedAt!.Value;

        bool Acknowledges(InstanceKey key) =>
            successor is not null
            && topology.Members.GetValueOrDefault(key) is { Snapshot.SemiSync.ReplicaEnabled: true } replica
            && replica.MayAcknowledge(successor);
    }
}
