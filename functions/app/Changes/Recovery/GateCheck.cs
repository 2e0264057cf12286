using Ham4Db.Core.Analysis;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// Applies the <see cref="PromotionGate"/> to a recovery. The monitor asks before it starts one, and the recovery asks
/// again on fresh probes before it changes anything.
/// </summary>
public sealed class GateCheck(FleetStore store, Ham4DbOptions options)
{
    /// <summary>Why the recovery must not proceed; null if it may.</summary>
    public PlanBlocker? Refuse(RecoveryRequest request, ClusterTopology topology)
    {
        if (request.IsForced || !topology.Members.TryGetValue(request.Primary, out var primary))
        {
            return null;
        }

        var policy = PolicyOf(topology);
        if (!IsGated(request))
        {
            // Every recovery takes an epoch, and would compete with the majority's when the store returns.
            return PromotionGate.CheckStore(topology, primary, policy);
        }

        if (IsAboutLivingPrimary(request))
        {
            return PromotionGate.CheckLivingPrimary(topology, primary, policy);
        }

        // A request that an earlier release stored has no record of the outage, and has passed that release's checks.
        var outage = request.Outage ?? new PrimaryOutage { IsProcessDown = true };
        return PromotionGate.CheckFailover(topology, primary, outage, policy);
    }

    /// <summary>Why a failover must end once it has isolated the primary; null if it may promote a replica.</summary>
    public PlanBlocker? RefusePromotion(RecoveryRequest request, ClusterTopology topology) =>
        request is { IsForced: false, Code: AnalysisCode.OutdatedPrimary }
            ? PromotionGate.CheckOutdatedPrimary(topology.Members[request.Primary], PolicyOf(topology))
            : null;

    /// <summary>The value of <see cref="RecoveryRequest.LockQuorum"/> for a request.</summary>
    public int LockQuorumOf(RecoveryRequest request, ClusterTopology topology)
    {
        if (!IsGated(request) || !PolicyOf(topology).RequiresMajority)
        {
            return 0;
        }

        return Witnesses.OfFailure(topology, topology.Members[request.Primary]).Majority;
    }

    private static bool IsGated(RecoveryRequest request) =>
        request is { IsForced: false, Kind: RecoveryKind.DeadPrimary or RecoveryKind.ReadOnlyPrimary };

    private static bool IsAboutLivingPrimary(RecoveryRequest request) =>
        request.ReplacesLiving || request.Kind == RecoveryKind.ReadOnlyPrimary;

    private GatePolicy PolicyOf(ClusterTopology topology) =>
        Policies.ForGate(options, topology, isWithoutStore: store.DetachedSince is not null);
}
