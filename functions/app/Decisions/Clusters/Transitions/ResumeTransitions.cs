using Ham4Db.Core.Rebuilding;

namespace Ham4Db.Functions.Decisions;

/// <summary>The input of <see cref="ClusterEntity.BeginAgain"/>.</summary>
/// <param name="Primary">The only server whose data counts.</param>
/// <param name="Epoch">The cluster's epoch when the request was made, so that a late or repeated one changes nothing.</param>
/// <param name="AgentEpoch">The newest epoch of a term that an agent keeps.</param>
public sealed record BeginAgain(InstanceKey Primary, long Epoch, long AgentEpoch);

/// <summary>What <c>ham4db resume --from</c> changes in a cluster's decisions. Pure.</summary>
internal static class ResumeTransitions
{
    /// <summary>Begins a term that inherits nothing. The history and the operator's own rules stay.</summary>
    public static ClusterState BeginAgain(ClusterState state, BeginAgain request, DateTimeOffset now)
    {
        if (state.Epoch != request.Epoch)
        {
            return state;
        }

        var epoch = Math.Max(state.Epoch, request.AgentEpoch) + 1;
        return state with
        {
            Epoch = epoch,
            Term = new(request.Primary, now) { Epoch = epoch, DataEpoch = epoch },
            Desired = new()
            {
                Revision = state.Desired.Revision + 1,
                Primary = request.Primary,
                Placement = state.Desired.Placement,
            },
            ActiveRecovery = null,
            ActiveOperation = null,
            Work = null,
            Unsettled = null,
            Block = null,
            Demoted = [],
            Detections = [],
            RecentRecoveries = [],
            Rebuilds = [.. state.Rebuilds.Where(rebuild => rebuild.Phase == RebuildPhase.Ended)],
            Downtimes = state.Downtimes.Where(entry => entry.Value.Reason != Downtime.LostInRecovery).ToDictionary(),
        };
    }
}
