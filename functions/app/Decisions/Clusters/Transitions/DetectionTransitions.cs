namespace Ham4Db.Functions.Decisions;

/// <summary>What detected failures change in a cluster's state. Pure.</summary>
internal static class DetectionTransitions
{
    /// <summary>Keeps each finding as it was first seen, and picks those that were not announced within the quiet period.</summary>
    public static (ClusterState State, List<Detection> Announced) Detect(
        ClusterState state,
        IReadOnlyList<Detection> seen,
        TimeSpan quietPeriod,
        DateTimeOffset now
    )
    {
        var kept = seen.Select(d => state.Detections.FirstOrDefault(k => k.IsOf(d)) ?? d).ToList();
        var announced = kept.Where(d => Detection.IsToBeAnnounced(state, d, quietPeriod, now))
            .Select(d => d with { At = now })
            .ToList();
        var detected = state with
        {
            Detections = kept,
            Announced =
            [
                .. state.Announced.Where(a => now - a.At < quietPeriod && !announced.Any(a.IsOf)),
                .. announced,
            ],
            Block = kept.Count == 0 ? null : state.Block,
        };
        return (detected, announced);
    }
}
