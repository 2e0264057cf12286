namespace Ham4Db.Functions.Decisions;

/// <summary>What detected failures change in a cluster's state. Pure.</summary>
internal static class DetectionTransitions
{
    /// <summary>The findings, and those of a server that is being recovered. Its demotion hides them, which is no all-clear.</summary>
    public static List<Detection> WithRecovering(ClusterState state, IReadOnlyList<Detection> seen) =>
        [
            .. seen,
            .. state.Detections.Where(known =>
                known.Instance == state.ActiveRecovery?.Failed && seen.All(other => other.Instance != known.Instance)
            ),
        ];

    /// <summary>Keeps each finding as it was first seen, and picks those that were not announced within the quiet period.</summary>
    public static (ClusterState State, List<Detection> Announced) Detect(
        ClusterState state,
        string clusterId,
        IReadOnlyList<Detection> seen,
        TimeSpan quietPeriod,
        DateTimeOffset now
    )
    {
        var kept = WithRecovering(state, seen).ConvertAll(d => state.Detections.FirstOrDefault(k => k.IsOf(d)) ?? d);
        var announced = kept.Where(d => Detection.IsToBeAnnounced(state, d, quietPeriod, now))
            .Select(d => d with { At = now })
            .ToList();
        var detected = state with
        {
            Incident =
                kept.Count + state.Detections.Count > 0
                    ? IncidentTransitions.Extend(state, clusterId, now)
                    : state.Incident,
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
