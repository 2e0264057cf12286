using Ham4Db.Core.Model;

namespace Ham4Db.Core.Health;

/// <summary>The verdict on a paused cluster. Pure.</summary>
internal static class PauseHealth
{
    /// <summary>The pause is the only reason, because the others would describe the operator's work, and advise against it.</summary>
    public static ClusterHealth Judge(ClusterTopology topology, PauseNotice pause)
    {
        var acceptsWrites = topology.Members.Values.Any(member =>
            HealthVerdict.IsWritablePrimary(topology, member) && CommitCheck.FindBlock(topology, member) is null
        );
        var writers = topology.Members.Values.Where(AcceptsWrites).Select(member => member.Key).Order().ToList();
        string[] sentences =
        [
            pause.Reason.Length > 0
                ? $"{pause.By} paused the cluster at {pause.At:u}: {pause.Reason.TrimEnd('.')}."
                : $"{pause.By} paused the cluster at {pause.At:u}.",
            pause.IsOverdue ? $"It was to be resumed by {pause.Until:u}." : "",
            "Ham4Db changes nothing, and replaces no primary.",
            "After a restore, resume with --from.",
            pause.HoldsApplications ? "The routers hold applications back." : "",
            acceptsWrites ? "" : "No server is known to accept commits.",
            writers.Count > 1 ? $"Several servers are writable: {string.Join(", ", writers)}." : "",
        ];
        var state =
            pause.HoldsApplications || !acceptsWrites ? HealthState.Down
            : pause.IsOverdue ? HealthState.Degraded
            : HealthState.AtRisk;
        var reason = new HealthReason(
            pause.IsOverdue ? HealthCode.PauseOverdue : HealthCode.Paused,
            state,
            string.Join(' ', sentences.Where(sentence => sentence.Length > 0)),
            $"ham4db resume {topology.ClusterId}"
        );
        return new(state, [reason], IsFailoverReady: false);
    }

    private static bool AcceptsWrites(ClusterMember member) =>
        member is { IsLastCheckValid: true, Snapshot.IsReadOnly: false };
}
