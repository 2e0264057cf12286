using Ham4Db.Functions.Store;

namespace Ham4Db.Functions.Clusters.Transitions;

/// <summary>What becomes of demoted primaries. Pure.</summary>
internal static class DemotionTransitions
{
    /// <summary>Takes back the demotions of a recovery that was abandoned.</summary>
    public static ClusterState ReturnRole(ClusterState state, string uid) =>
        state is { ActiveRecovery: null, LastRecovery: { IsAbandoned: true } left }
        && left.Uid == uid
        && state.Demoted.Any(d => d.RecoveryUid == uid)
            ? state with
            {
                Demoted = [.. state.Demoted.Where(d => d.RecoveryUid != uid)],
            }
            : state;

    /// <summary>Forgets one that has rejoined, with its downtime, or notes why it has not.</summary>
    public static ClusterState ReportRejoin(ClusterState state, RejoinReport report)
    {
        var rejoined = report.Problem.Length == 0;
        var downtimes = new Dictionary<string, Downtime>(state.Downtimes);
        if (rejoined)
        {
            downtimes.Remove(FleetTables.RowKey(report.Key));
        }
        return state with
        {
            Downtimes = downtimes,
            Demoted = rejoined
                ? [.. state.Demoted.Where(d => d.Key != report.Key)]
                : [.. state.Demoted.Select(d => d.Key == report.Key ? Tried(d, report) : d)],
        };
    }

    /// <summary>Notes that its own transactions may be discarded.</summary>
    public static ClusterState ApproveRejoin(ClusterState state, ApproveRejoin approval) =>
        state with
        {
            Demoted =
            [
                .. state.Demoted.Select(d =>
                    d.Key == approval.Key ? d with { ApprovalUid = approval.Uid, AwaitsDecision = false } : d
                ),
            ],
        };

    // A decision is for what was shown: if it came to nothing, the next one is another.
    private static DemotedInstance Tried(DemotedInstance demoted, RejoinReport report) =>
        demoted with
        {
            Problem = report.Problem,
            ErrantGtidSet = report.ErrantGtidSet,
            OwnLog = report.OwnLog,
            IsBegun = report.IsBegun,
            AwaitsDecision = report.AwaitsDecision,
            ApprovalUid = report.AwaitsDecision ? "" : demoted.ApprovalUid,
        };
}
