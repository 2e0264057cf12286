using Ham4Db.Core.Protection;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Decisions;

/// <summary>Gathers the facts for <see cref="ProtectionVerdict"/> from what is stored about a cluster.</summary>
internal static class StoredProtection
{
    /// <summary>A failover and the rejoin of the former primary take less.</summary>
    public static readonly TimeSpan TimeToReturn = TimeSpan.FromMinutes(1);

    /// <summary>The verdict that is shown. Only the agents' elections protect a cluster.</summary>
    public static ClusterProtection Of(ClusterView view, GlobalSwitch global)
    {
        var protection = WithElections(view, OfConditions(view, global, view.Topology, view.Record.Setups));
        return protection with
        {
            IsFailingOver =
                protection is { ElectionTerm: not null, IsProtected: false }
                && HasPrimaryFailed(view)
                && protection.IsOnlyImpaired(),
        };
    }

    /// <summary>Adds the last condition to a verdict: the agents have begun to elect the primary.</summary>
    public static ClusterProtection WithElections(ClusterView view, ClusterProtection protection)
    {
        if (view.State.Term is not { IsProtected: true, Election: { } election } || !election.HasBegun())
        {
            return !protection.IsProtected ? protection
                : view.Record.ElectionObstacle is { } obstacle ? ProtectionVerdict.WithoutElections(obstacle)
                : ProtectionVerdict.NotInTerm;
        }

        return protection with
        {
            ElectionTerm = election.Number,
        };
    }

    /// <summary>Whether the primary is down, or was replaced just now.</summary>
    /// <remarks>A manager can probe the successor before the store has another manager's recovery, so the term counts too.</remarks>
    public static bool HasPrimaryFailed(ClusterView view) =>
        view.Topology.Primary is not { IsLastCheckValid: true }
        || (
            view.State.Term is { } term
            && view.Topology.Members.GetValueOrDefault(term.Key) is { IsLastCheckValid: false }
        )
        || view.State.ActiveRecovery is not null
        || view.Now - view.State.LastRecovery?.EndedAt < TimeToReturn;

    /// <summary>The verdict on these observations alone.</summary>
    public static ClusterProtection OfConditions(
        ClusterView view,
        GlobalSwitch global,
        ClusterTopology topology,
        IReadOnlyList<ServerSetup>? setups
    )
    {
        if (view.Record.Pause is not null)
        {
            return ProtectionVerdict.Paused;
        }

        // The cluster's row is not updated during a recovery.
        var isCurrent = !view.IsStale && view.State.ActiveRecovery is null;
        var gate = Policies.ForGate(view.Options, topology, isWithoutStore: view.DetachedSince is not null);
        return ProtectionVerdict.Judge(
            new ProtectionFacts(topology, gate, isCurrent ? setups : null)
            {
                Hold = StoredHealth.HoldOf(view, global),
                Candidate = view.Record.Outlook?.Candidate,
                AdministratorAccounts = view.Options.Stored.AccountsOf(topology) is null
                    ? view.Options.AdministratorAccounts
                    : [.. view.Options.AdministratorAccounts, .. ClusterAccounts.PrivilegedNames],
            }
        );
    }
}
