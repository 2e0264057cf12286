using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.State.Clusters;
using Ham4Db.Functions.State.Recovery;

namespace Ham4Db.Functions.Clusters.Transitions;

/// <summary>
/// What the promotion of a standby site adds to a failover. It is decided without a majority, so the lost site may have
/// changed its primary any number of times without this manager's knowledge. Pure.
/// </summary>
internal static class SiteTransitions
{
    // More recoveries and operations than a site can have run on its own.
    private const long EpochLead = 1_000_000;

    /// <summary>The epoch of a new recovery. That of a site promotion outranks every term of the lost site.</summary>
    public static long NextEpoch(ClusterState state, RecoveryRequest request) =>
        state.Epoch + (request is { Kind: RecoveryKind.DeadPrimary, Site: not null } ? EpochLead : 1);

    /// <summary>Demotes every server of a site that a recovery has replaced, because any of them may be a primary.</summary>
    public static ClusterState DemoteLostSite(ClusterState state, RecoveryOutcome outcome)
    {
        var primary = state.Demoted.FirstOrDefault(demoted => demoted.Key == state.ActiveRecovery!.Failed);
        if (outcome.Successor is null || primary is not { LostItsSite: true })
        {
            return state;
        }

        var others = state
            .Desired.Members.Where(member =>
                !member.HasDeparted && state.FindSite(member.Key) == state.FindSite(primary.Key)
            )
            .Select(member => primary.ExtendTo(member.Key));
        return state with { Demoted = [.. state.Demoted.UnionBy(others, demoted => demoted.Key)] };
    }
}
