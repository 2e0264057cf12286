using Ham4Db.Core.Planning;
using Ham4Db.Core.Sites;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Publishing;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Api;

/// <summary>Decides whether this manager renews a primary's write lease, and names the replicas that can renew it too.</summary>
internal sealed class WriteLeases(
    AgentDirectory agents,
    AgentTerms copies,
    WitnessRelay relay,
    LeaseRequests requests,
    FleetReader reader,
    FleetStore store,
    ManagerHeartbeats managers,
    Ham4DbOptions options,
    TimeProvider time
)
{
    private static readonly LeaseTerms Withheld = new(LeaseVerdict.Withheld, []);
    private static readonly LeaseTerms Replaced = new(LeaseVerdict.Replaced, []);

    /// <summary>The terms under which an agent holds no lease.</summary>
    public static LeaseTerms NotPrimary { get; } = new(LeaseVerdict.NotPrimary, []);

    /// <summary>The terms for the server of an agent.</summary>
    /// <param name="report">The agent's heartbeat.</param>
    /// <param name="late">The witnesses that the agent does not reach.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public async Task<LeaseTerms> DecideAsync(
        AgentReport report,
        IReadOnlyList<string> late,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await agents.RefreshAsync(cancellationToken);
            var key = new InstanceKey(report.Engine, report.Address, report.Port ?? 0);
            var entry = await reader.FindInstanceAsync(agents.Find(report.Id)?.Instance ?? key, cancellationToken)
                ?? await reader.FindInstanceAsync(key, cancellationToken);
            var terms = entry is null
                ? NotPrimary
                : await DecideAsync(entry, report.IsSuspended, late, cancellationToken);

            if (store.DetachedSince is null || await IsSeenReplacedAsync(entry, report, terms, cancellationToken))
            {
                return terms;
            }

            // Without the shared store, this manager would not know of another one's failover.
            var isUnopposed = terms.Verdict == LeaseVerdict.Granted && AsksEveryManager(report);
            return Withheld with
            {
                IsUnopposed = isUnopposed,
                // A replica's own confirmation needs no store. It must not wake a primary, because the replica may have restarted.
                Replicas = report.IsSuspended
                    ? []
                    : [.. terms.Replicas.Where(replica => replica.ConfirmedMillisecondsAgo is not null)],
                HasCurrentTerm =
                    isUnopposed && report.IsSuspended && await IsTermCurrentAsync(entry!, cancellationToken),
            };
        }
        catch (StoreUnavailableException)
        {
            return Withheld;
        }
    }

    /// <summary>For how long a primary's agent has not asked this manager for the lease.</summary>
    /// <returns>Null if the asking agent cannot add up the answers, because it does not reach each manager separately.</returns>
    public TimeSpan? FindSilence(AgentReport asker, string primary) =>
        !options.SharesStorage() || AsksEveryManager(asker) ? requests.SilenceOf(primary) : null;

    private async Task<LeaseTerms> DecideAsync(
        DirectoryEntry entry,
        bool isSuspended,
        IReadOnlyList<string> late,
        CancellationToken cancellationToken
    )
    {
        var clusterId = entry.ClusterId;
        var view = await reader.ReadAsync(new ClusterRecord { ClusterId = clusterId }, cancellationToken);
        var topology = view.Topology;
        var member = topology.Members.GetValueOrDefault(topology.CanonicalKey(entry.Key));
        var hasStandbySite = topology.Members.Values.Any(topology.IsAtStandbySite);
        if (member is not { Snapshot.IsReplica: false } primary)
        {
            // An agent that has missed a whole switchover suspends a replica, and would wait for its lease forever.
            var isStuck = isSuspended && member is not null && HasOtherWriter(view, member);

            // A replica can be promoted and lose its site before its next heartbeat.
            return isStuck ? Replaced : NotPrimary with { HasStandbySite = hasStandbySite };
        }

        // The read model may lag, and no grant may follow the start of a failover.
        requests.Note(primary.Key);
        var state = await store.States.GetAsync(clusterId, cancellationToken);
        var recovery = state.ActiveRecovery?.Failed == primary.Key ? state.ActiveRecovery : null;
        var isResuming = await IsResumingAsync(recovery, cancellationToken);
        if (
            !isResuming
            && state.Demoted.Any(demoted => demoted.Matches(primary.Snapshot) && !AwaitsSuccessor(state, demoted))
        )
        {
            return recovery is null ? Replaced : Withheld;
        }

        // A failover that gave up before the demotion has promoted no server, and its undo needs a running primary.
        if (recovery is { Kind: RecoveryKind.DeadPrimary, IsBeingUndone: false })
        {
            return Withheld;
        }

        // This grant would wake a primary that has returned with its site.

        if (
            isSuspended
            && hasStandbySite
            && (
                view.IsStale
                || IsAtReplacedSite(topology, state, primary)
                || SiteOutage.FindPossibleSuccessor(topology, state.Term?.Process) is not null
            )
        )
        {
            return Withheld;
        }
        var members = topology.SiteOf(primary).Count();
        return new(
            LeaseVerdict.Granted,
            FailsOver(topology) ? [.. ReplicasOf(topology, primary, late)] : [],
            options.SharesStorage() ? members : 0
        )
        {
            HasStandbySite = hasStandbySite,
            HasSilentSite = SiteOutage.FindSilentSites(topology).Any(),
        };
    }

    // Under elections, a replaced primary that wakes has no acknowledger, so the copy may lag.
    private async Task<bool> IsTermCurrentAsync(DirectoryEntry primary, CancellationToken cancellationToken)
    {
        var state = await store.States.GetAsync(primary.ClusterId, cancellationToken);
        return state.HoldsElections()
            && (await copies.ReadFromMajorityAsync(primary.ClusterId, state))?.Term?.Key == primary.Key;
    }

    // A suspended server cannot rejoin, and the store may be waiting for it to acknowledge its successor's commits, or
    // to complete the majority that replaces a failed successor.
    private async Task<bool> IsSeenReplacedAsync(
        DirectoryEntry? entry,
        AgentReport report,
        LeaseTerms terms,
        CancellationToken cancellationToken
    )
    {
        if (entry is null || !report.IsSuspended || terms.Verdict != LeaseVerdict.Replaced)
        {
            return false;
        }
        var view = await reader.ReadAsync(new ClusterRecord { ClusterId = entry.ClusterId }, cancellationToken);
        return view is { IsStale: false, State.ActiveRecovery: null }
            && view.Topology.Primary is { HoldsProtectedTerm: true, IsDemoted: false } successor
            && successor.Key != entry.Key;
    }

    // A promotion demotes only the primary that its manager knew, and the lost site may have had a later one.
    private static bool IsAtReplacedSite(ClusterTopology topology, ClusterState state, ClusterMember server) =>
        state is { ActiveRecovery: null, Term: { Epoch: > 0 } term }
        && state.FindUnsettled() is null
        && topology.Members.GetValueOrDefault(term.Key) is { } holder
        && !holder.SharesSiteWith(server);

    // A stale primary is fenced, and only a running one is replaced, because its replicas are cut off and cannot testify.
    private static bool AwaitsSuccessor(ClusterState state, DemotedInstance demoted) =>
        demoted.ReturnedStale
        && state.ActiveRecovery is null
        && state.Term?.Key == demoted.Key
        && state.FindUnsettled() is null;

    private static bool HasOtherWriter(ClusterView view, ClusterMember member) =>
        view.State.ActiveRecovery is null
        && TrafficRoles.Observed(view.Topology, view.State) is { } writer
        && writer != member.Key;

    // One address can lead to several managers, unless this one knows that it is alone. Behind a proxy it never
    // does, because an instance that has just left may have renewed the lease.
    private bool AsksEveryManager(AgentReport report) =>
        !options.BehindProxy && report.Managers >= (managers.CountWithStore ?? 2);

    private async Task<bool> IsResumingAsync(RecoveryRecord? recovery, CancellationToken cancellationToken)
    {
        if (recovery is not ({ IsBeingUndone: true } or { Kind: RecoveryKind.PlannedTakeover }))
        {
            return false;
        }
        var steps = await store.Steps.ListAsync(recovery.Uid, cancellationToken);
        var begun = steps.Select(step => step.Step).ToHashSet();

        // A switchover stops the writes itself, and its undo needs a running server.
        return recovery.Kind == RecoveryKind.PlannedTakeover
            ? steps.Where(step => step.Step == RecoveryTimeline.Promote).All(PromotionOutcomes.WasRefused)
                || begun.Contains(RecoveryTimeline.UndoDemotion)
            : begun.Contains(SelfFencingWait.ResumeStep);
    }

    // A primary that would not be replaced gains nothing from fencing itself.
    private bool FailsOver(ClusterTopology topology)
    {
        var cluster = FleetReader.Describe(topology, options);
        return ClusterFilters.Matches(options.RecoverMasterClusterFilters, cluster.Name, cluster.Alias)
            && !ObserveOnly.Applies(options, cluster.Name, cluster.Alias)
            && options.Pauses.Find(topology) is null
            && OtherManagers.Of(topology) is null;
    }

    private IEnumerable<LeaseReplica> ReplicasOf(
        ClusterTopology topology,
        ClusterMember primary,
        IReadOnlyList<string> late
    )
    {
        var witnesses = Witnesses.OfFailure(topology, primary);
        var counted = witnesses.Confirming.Concat(witnesses.Missing).ToHashSet();

        // While any replica can be promoted, the lease must count the same replicas as the gate.
        var hasCandidate = topology.SiteOf(primary).Any(member => member.Key != primary.Key && !member.IsRebuilding);
        foreach (var replica in topology.ReplicasOf(primary.Key))
        {
            if (agents.Beside(replica.Key) is [var agent, ..])
            {
                var isLive = AgentFreshness.StateOf(agent, time.GetUtcNow()) == AgentState.Live;
                var address = AgentId.Of(agent.Report.Address, agent.Report.AgentPort + 1);
                var name = replica.Key.ToString();
                var confirmed = late.Contains(name) ? relay.Confirm(replica, primary.Key) : null;
                yield return new(
                    name,
                    address,
                    hasCandidate && isLive && counted.Contains(replica.Key),
                    confirmed?.TotalMilliseconds
                );
            }
        }
    }
}
