using Ham4Db.Core.Planning;

namespace Ham4Db.Functions.Decisions;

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

    /// <summary>The former primary whose return rules out a loss with this report; null for none.</summary>
    /// <remarks>At a lost site, that needs every server, because any of them may have succeeded the primary.</remarks>
    public static InstanceKey? FindProofOfNoLoss(ClusterState state, DemotedInstance demoted, RejoinReport report)
    {
        var intact = report.RulesOutLoss ? report.Key : (InstanceKey?)null;
        if (!demoted.LostItsSite)
        {
            return intact;
        }

        var isLast = state.Demoted.All(other => other.Key == demoted.Key || other.RecoveryUid != demoted.RecoveryUid);
        return isLast && IsClean(demoted, report) ? demoted.IntactPrimary ?? intact : null;
    }

    /// <summary>Hands what a server has proven by its rejoin to the servers of its site that are still away.</summary>
    public static ClusterState PassOnProof(ClusterState state, DemotedInstance demoted, RejoinReport report)
    {
        if (!demoted.LostItsSite || !report.HasRejoined())
        {
            return state;
        }

        var intact = demoted.IntactPrimary ?? (report.RulesOutLoss ? report.Key : null);
        var proof = IsClean(demoted, report) ? intact : null;
        return state with
        {
            Demoted =
            [
                .. state.Demoted.Select(other =>
                    other.RecoveryUid == demoted.RecoveryUid ? other with { IntactPrimary = proof } : other
                ),
            ],
        };
    }

    // A server whose data was replaced no longer shows what it had.
    private static bool IsClean(DemotedInstance demoted, RejoinReport report) =>
        report.HasRejoined() && demoted is { WasRebuildTried: false, ApprovalUid: "" };
}
