using Ham4Db.Core.Rebuilding;

namespace Ham4Db.Functions.Decisions;

/// <summary>What a rebuild changes in a cluster's state. It takes no epoch, so it never delays a recovery. Pure.</summary>
internal static class RebuildTransitions
{
    private const int KeptEnded = 5;

    /// <summary>Whether no server has been promoted since the rebuild was planned, and no recovery is running.</summary>
    public static bool HasSamePrimary(ClusterState state, RebuildRecord rebuild) =>
        state.ActiveRecovery is null && (state.Term?.Epoch ?? 0) == rebuild.PromotionEpoch;

    /// <summary>Reserves the server, unless a recovery or another rebuild came first.</summary>
    public static ClusterState Open(ClusterState state, RebuildRecord rebuild)
    {
        var key = rebuild.Request.Instance;
        var isDonor = state.Rebuilds.Any(other => other.Phase == RebuildPhase.Copy && other.Request.Donor == key);
        if (
            isDonor
            || state.IsRebuilding(key)
            || !HasSamePrimary(state, rebuild)
            || state.Rebuilds.Any(other => other.Uid == rebuild.Uid)
        )
        {
            return state;
        }
        var dropped = state.Rebuilds.Where(other => other.Phase == RebuildPhase.Ended).Skip(KeptEnded);
        return state with
        {
            Desired = PlaceNewcomer(state, rebuild),
            Rebuilds = [rebuild, .. state.Rebuilds.Except(dropped)],
            Demoted =
            [
                .. state.Demoted.Select(d =>
                    d.Key == key && rebuild.Request.Copies() ? d with { WasRebuildTried = true } : d
                ),
            ],
        };
    }

    /// <summary>Stores a change unless the record has changed since it was read.</summary>
    public static ClusterState Update(ClusterState state, RebuildRecord rebuild)
    {
        if (!state.Rebuilds.Any(stored => stored.Uid == rebuild.Uid && stored.Revision == rebuild.Revision))
        {
            return state;
        }
        if (
            !rebuild.HasFailed()
            && rebuild is { Phase: RebuildPhase.Ended, Request.Mode: not RebuildMode.Export }
            && state.Demoted.Any(d => d.Key == rebuild.Request.Instance)
        )
        {
            state = DemotionTransitions.ReportRejoin(state, new(rebuild.Request.Instance, "", ""));
        }
        var changed = rebuild with { Revision = rebuild.Revision + 1 };
        return state with
        {
            Rebuilds = [.. state.Rebuilds.Select(stored => stored.Uid == rebuild.Uid ? changed : stored)],
        };
    }

    // It would otherwise be at the first site, which may be a standby site by now, or have another name.
    private static DesiredState PlaceNewcomer(ClusterState state, RebuildRecord rebuild)
    {
        var (desired, key) = (state.Desired, rebuild.Request.Instance);
        if (
            desired.Placement is not { } placement
            || rebuild.Request.Mode is not (RebuildMode.Add or RebuildMode.Attach)
            || desired.Find(key) is not null
            || placement.Servers.Any(server => server.Key == key)
        )
        {
            return desired;
        }

        var entry = new ServerPlacement(key) { Site = state.FindSite(rebuild.Primary) };
        return desired with { Revision = desired.Revision + 1, Placement = placement.With(entry) };
    }
}
