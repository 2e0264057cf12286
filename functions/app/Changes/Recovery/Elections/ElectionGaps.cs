using Ham4Db.Core.Planning;
using Ham4Db.Election.Managers;

namespace Ham4Db.Functions.Changes;

/// <summary>What an election has left undone. That makes its recovery degraded, as after the managers' failover. Pure.</summary>
internal static class ElectionGaps
{
    /// <param name="request">The recovery.</param>
    /// <param name="planned">Its plan, from the probes before the election.</param>
    /// <param name="topology">Those probes.</param>
    /// <param name="seen">The agents' reports after the election.</param>
    /// <returns>A sentence for each gap.</returns>
    public static IEnumerable<string> Of(
        RecoveryRequest request,
        RecoveryPlan planned,
        ClusterTopology topology,
        Survey seen
    )
    {
        // No promise of a standby site binds the old one.
        if (request is { Kind: RecoveryKind.DeadPrimary, Site: not null })
        {
            yield return $"The old site has not confirmed that {request.Primary} accepts no writes.";
        }

        foreach (var key in planned.LostReplicas.Select(lost => lost.Instance).Where(IsDown))
        {
            yield return $"{key} was left behind, because it is down.";
        }

        // An agent may only be slow, and a probe may be outdated.
        bool IsDown(InstanceKey key) =>
            key != request.Primary
            && topology.Members.GetValueOrDefault(key) is { IsLastCheckValid: false }
            && !seen.Runs($"{key}");
    }
}
