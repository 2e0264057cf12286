using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Keeps the agents' copies of a protected term current, and learns from them when the store may be behind.</summary>
public sealed class TermExchange(
    MonitoredCluster cluster,
    AgentDirectory agents,
    AgentTerms terms,
    Discovery discovery,
    FleetStore store,
    BackgroundTasks background,
    StartThrottle starts,
    TimeProvider time
)
{
    // Agents register with a new store at their next heartbeat.
    private static readonly TimeSpan TimeToRegister = TimeSpan.FromSeconds(20);

    private readonly long _createdAt = time.GetTimestamp();
    private (long Epoch, long Revision) _seen;
    private (long Epoch, long Revision)? _saved;
    private int _asked;
    private int _heard;
    private bool _isLearned;
    private bool _hasSeenCopy;
    private bool _hasSeenPlacement;
    private bool _hasSeenSites;
    private Task _saving = Task.CompletedTask;

    /// <summary>
    /// The members that an agent's protected term names and that this store lacks, while no majority confirms that term.
    /// This manager may be on the minority side of a partition, and cannot count the others as missing witnesses.
    /// </summary>
    public IReadOnlyList<InstanceKey> Undiscovered { get; private set; } = [];

    /// <summary>Whether a majority of the agents has shown that the store is not behind them.</summary>
    public bool IsLearned => _isLearned;

    private List<InstanceKey> Members => [.. cluster.Instances.Keys.Order()];

    private bool HasAgents =>
        store.DetachedSince is null && cluster.Instances.Keys.Any(key => agents.Find(key) is not null);

    /// <summary>Whether the store has no term, and the agents may yet show that the cluster has one.</summary>
    public bool MayBeUnlearned() =>
        cluster.State.Term is null && (_hasSeenCopy || time.GetElapsedTime(_createdAt) < TimeToRegister);

    /// <summary>Whether an agent has shown zones or sites that this new store adopts as soon as a majority has registered.</summary>
    /// <remarks>The wait for sites has no limit, because only an operator may promote a standby site.</remarks>
    public bool AwaitsPlacement() =>
        _hasSeenPlacement
        && cluster.State is { TermRevision: 0, Desired.Placement: null }
        && (_hasSeenSites || time.GetElapsedTime(_createdAt) < TimeToRegister);

    /// <summary>Whether the agents have to be asked before anything is decided.</summary>
    public bool IsReadDue()
    {
        // Decisions go back only when the store is restored. Otherwise a newer term is another manager's running work.
        var version = TermCopy.VersionOf(cluster.State);
        _isLearned &= version.CompareTo(_seen) >= 0 && cluster.Instances.Count <= _asked;

        // The restore can also remove a recovery that this monitor has never seen, but that the agents were told of.
        _isLearned &= store.DetachedSince is null && terms.EpochOf(cluster.Id) <= cluster.State.Epoch;
        _seen = version;
        if (_isLearned || !HasAgents)
        {
            return false;
        }

        var registered = cluster.Instances.Keys.Count(key => agents.Find(key) is not null);
        return starts.May($"read-term:{version}:{cluster.Instances.Count}:{registered}");
    }

    /// <summary>Asks the agents, and stores their term if it is newer.</summary>
    /// <returns>Whether it is, so that nothing may be decided on the present view.</returns>
    public async Task<bool> TryAdoptAsync(DurableTaskClient client, CancellationToken cancellationToken)
    {
        var members = Members;
        var copies = await terms.ReadAsync(cluster.Id, members, AgentTerms.ReadTimeout);
        _hasSeenCopy |= copies.Values.Any(kept => kept?.Term is { IsProtected: true });
        _hasSeenPlacement |= copies.Values.Any(kept => kept?.Desired.Placement is not null);
        _hasSeenSites |= copies.Values.OfType<ClusterState>().Any(kept => SpansSites(kept, members));
        await ExpectPrimaryAsync(copies, cancellationToken);
        var newest = TermCopy.FindNewest(copies) ?? await AskUndiscoveredAsync(copies);
        Undiscovered =
            newest is null && cluster.State.Term is not { IsProtected: true }
                ? FindUndiscovered(copies.Values, members)
                : [];
        if (newest is { } copy && TermCopy.IsNewer(copy, cluster.State))
        {
            await AdoptAsync(copy, client, cancellationToken);
            return true;
        }

        if (newest is not null && AdoptionTransitions.LacksRules(cluster.State, newest))
        {
            await StoreAsync(newest, client, cancellationToken);
            return true;
        }

        _asked = members.Count;
        _heard = copies.Count;
        var awaitsAgents = newest is null && _hasSeenCopy && time.GetElapsedTime(_createdAt) < TimeToRegister;
        _isLearned = _heard * 2 > _asked && !awaitsAgents && Undiscovered.Count == 0;
        return false;
    }

    /// <summary>Gives the term to the agents in the background, unless all of them have it.</summary>
    public void Offer()
    {
        if (_isLearned && _seen.Revision > 0 && _seen != _saved && _saving.IsCompleted && HasAgents)
        {
            _saving = SaveAsync(cluster.State, Members);
            background.Observe(_saving);
        }
    }

    /// <summary>Gives the agents their first copy, before the store may call the cluster protected.</summary>
    /// <returns>Whether a majority has it.</returns>
    public async Task<bool> TryEstablishAsync(ClusterState protectedState)
    {
        if (!_isLearned)
        {
            return false;
        }

        var first = protectedState with { TermRevision = protectedState.TermRevision + 1 };
        return await terms.TrySaveOnMajorityAsync(cluster.Id, first, Members, AgentTerms.WriteTimeout);
    }

    private static bool SpansSites(ClusterState copy, List<InstanceKey> members) =>
        members.Intersect(TermCopy.MembersOf(copy)).Select(copy.FindSite).Distinct().Count() > 1;

    // A copy that lacks one of the present members stems from another cluster.
    private static List<InstanceKey> FindUndiscovered(IEnumerable<ClusterState?> copies, List<InstanceKey> members) =>
        [
            .. copies
                .OfType<ClusterState>()
                .Where(copy => copy.Term is { IsProtected: true })
                .Select(TermCopy.MembersOf)
                .Where(named => members.TrueForAll(named.Contains))
                .SelectMany(named => named)
                .Except(members),
        ];

    // A primary whose replicas are all down is discovered alone. Of several such clusters, only its own takes the term.
    private async Task<ClusterState?> AskUndiscoveredAsync(IReadOnlyDictionary<InstanceKey, ClusterState?> copies)
    {
        var named = copies.Values.OfType<ClusterState>().SelectMany(copy => copy.Desired.Members);
        List<InstanceKey> others = [.. named.Select(member => member.Key).Except(copies.Keys).Except(Members)];
        var answers = copies.Concat(await terms.ReadAsync(cluster.Id, others, AgentTerms.ReadTimeout)).ToDictionary();
        var newest = TermCopy.FindNewest(answers);
        return newest is not null && cluster.Instances.ContainsKey(TermCopy.FindCandidate(newest) ?? newest.Term!.Key)
            ? newest
            : null;
    }

    // A replica does not show that it has lost its primary while its receiver is stopped or has yet to time out.
    private async Task ExpectPrimaryAsync(
        IReadOnlyDictionary<InstanceKey, ClusterState?> copies,
        CancellationToken cancellationToken
    )
    {
        foreach (var (key, copy) in copies)
        {
            if (
                copy?.Term is { } term
                && cluster.Instances.GetValueOrDefault(key)?.Member.Snapshot is { } replica
                && replica.Replication?.Source == term.Key
            )
            {
                await discovery.ExpectSourceAsync(cluster.Id, replica, cancellationToken);
            }
        }
    }

    /// <summary>Replaces the decisions about the primary with a copy of the agents.</summary>
    internal async Task AdoptAsync(ClusterState copy, DurableTaskClient client, CancellationToken cancellationToken)
    {
        // An interrupted recovery is resumed at once, and no replica may lead to its old primary or its candidate.
        var sibling = cluster.Instances[Members[0]].Member.Snapshot;
        var now = time.GetUtcNow();
        foreach (
            var key in copy
                .Desired.Members.Select(member => member.Key)
                .Where(key => key != copy.Term!.Key || IsUnnamed(key))
                .Union(copy.Demoted.Where(demoted => !demoted.IsForgotten).Select(demoted => demoted.Key))
        )
        {
            var demotion = copy.Demoted.FirstOrDefault(demoted => demoted.Key == key);
            var unseen = UnseenSource.Of(key, demotion?.PromotedAt ?? "", demotion?.At ?? now, sibling, now);
            if (
                demotion is null
                && key != copy.Term!.Key
                && key != TermCopy.FindCandidate(copy)
                && copy.FindSite(key) == copy.FindSite(copy.Term!.Key)
            )
            {
                unseen = unseen.AsReplicaOf(
                    copy.Term!.Key,
                    mayAcknowledge: copy.Desired.Find(key)?.ExcludedBy != copy.Term.Key
                );
            }
            await discovery.ExpectAsync(cluster.Id, unseen, server => Belongs(server, copy), cancellationToken);
        }

        await StoreAsync(copy, client, cancellationToken);

        // The agents may have replaced the copy's primary since, and then no replica leads to it.
        bool IsUnnamed(InstanceKey primary) => copy.HoldsElections() && !Members.Contains(primary);
    }

    private Task<bool> StoreAsync(ClusterState copy, DurableTaskClient client, CancellationToken cancellationToken) =>
        CallClusterEntity.CallAsync<bool>(
            store,
            client,
            cluster.Id,
            ClusterOperations.AdoptTerm,
            copy,
            cancellationToken
        );

    // A server that accepts writes elsewhere is in use as a cluster of its own, unless the recovery has promoted it.
    private static bool Belongs(InstanceSnapshot server, ClusterState copy) =>
        server.Key == TermCopy.FindCandidate(copy)
        || (
            server.IsReadOnly
            && copy.Desired.Find(server.Key) is not null
            && !copy.Demoted.Any(demoted => demoted.IsReplacedBy(server))
        );

    private async Task SaveAsync(ClusterState state, List<InstanceKey> members)
    {
        var saved = await Task.WhenAll(await terms.SaveAsync(cluster.Id, state, members, AgentTerms.WriteTimeout));
        _saved = saved.Contains(false) ? null : TermCopy.VersionOf(state);

        // An agent that has returned may have the only copy of a newer term.
        if (saved.Count(hasAnswered => hasAnswered) > _heard)
        {
            _isLearned = false;
        }
    }
}
