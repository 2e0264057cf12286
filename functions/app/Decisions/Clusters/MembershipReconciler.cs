using System.Collections.Concurrent;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Decisions;

/// <summary>Keeps what is known of a cluster's instances right between probes: who belongs to it, who is new, who has moved, who is gone for good.</summary>
public sealed class MembershipReconciler(
    Discovery discovery,
    DiscoveryLimit limit,
    FleetStore store,
    Ham4DbOptions options,
    TimeProvider time,
    ILogger<MembershipReconciler> logger
)
{
    private static readonly TimeSpan LongestRetryAfter = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan FirstRetryAfter = TimeSpan.FromSeconds(5);

    private static readonly IReadOnlyDictionary<string, string> NoNames = new Dictionary<string, string>();

    private readonly ConcurrentDictionary<InstanceKey, (int Failures, DateTimeOffset At)> _retries = new();

    /// <summary>Does what there is to do.</summary>
    public async Task RunAsync(
        string clusterId,
        IReadOnlyCollection<ClusterMember> members,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        if (!IsAnythingToDo(clusterId, members, await store.Directory.GetRecentAsync(cancellationToken)))
        {
            return;
        }
        var directory = await store.Directory.GetAsync(cancellationToken);
        var own = members.Where(m => directory.Find(m.Key)?.ClusterId == clusterId).ToList();
        var known = own.ToDictionary(m => m.Key, m => directory.Find(m.Key)!);
        await ForgetStrangersAsync(clusterId, own, known, cancellationToken);
        await RenewIdentitiesAsync(own, known, cancellationToken);
        await FollowMovedServersAsync(clusterId, own, known, client, cancellationToken);
        await ForgetAsync(clusterId, own, known, cancellationToken);
        await JoinSourcesAsync(clusterId, own, directory, cancellationToken);
        if (DueNeighbours(clusterId, own, directory).Count == 0)
        {
            return;
        }
        // While it waits for its turn, instances may be found or forgotten.
        await limit.RunAsync(
            async hasWaited =>
                await DiscoverNeighboursAsync(
                    clusterId,
                    own,
                    hasWaited ? await store.Directory.GetAsync(cancellationToken) : directory,
                    cancellationToken
                ),
            cancellationToken
        );
    }

    // Next to always there is nothing, and to know that must cost next to nothing.
    private bool IsAnythingToDo(
        string clusterId,
        IReadOnlyCollection<ClusterMember> members,
        FleetDirectory directory
    ) =>
        members.Any(member =>
            !member.IsLastCheckValid
            || discovery.IsIgnored(member.Key)
            || directory.Find(member.Key) is not { } entry
            || entry.ClusterId != clusterId
            || entry.ServerId != DirectoryEntry.IdentityOf(member.Snapshot)
            || (
                member.Snapshot.Replication is not null
                && SourceOf(member.Snapshot, directory, NoNames) is { } source
                && source.ClusterId != clusterId
            )
            || Neighbours(member.Snapshot).Any(key => !directory.Contains(key))
        );

    // The demotion was of a server, not of its address.
    private async Task ForgetStrangersAsync(
        string clusterId,
        List<ClusterMember> members,
        Dictionary<InstanceKey, DirectoryEntry> known,
        CancellationToken cancellationToken
    )
    {
        var state = await store.States.GetAsync(clusterId, cancellationToken);
        foreach (
            var stranger in members.FindAll(m =>
                m.IsLastCheckValid && state.Demoted.Any(d => d.IsReplacedBy(m.Snapshot))
            )
        )
        {
            await store.Directory.RemoveAsync(known[stranger.Key], cancellationToken);
            members.Remove(stranger);
            await AuditAsync(
                "forget",
                known[stranger.Key],
                $"An unrelated server responds at the former primary's address {stranger.Key}, which was therefore forgotten.",
                cancellationToken
            );
        }
    }

    // Another server at a known address: identity is what the server says, not where it is.
    private async Task RenewIdentitiesAsync(
        IReadOnlyList<ClusterMember> members,
        Dictionary<InstanceKey, DirectoryEntry> known,
        CancellationToken cancellationToken
    )
    {
        foreach (
            var member in members.Where(m =>
                m.IsLastCheckValid && known[m.Key].ServerId != DirectoryEntry.IdentityOf(m.Snapshot)
            )
        )
        {
            var (before, entry) = (
                known[member.Key],
                known[member.Key] with
                {
                    ServerId = DirectoryEntry.IdentityOf(member.Snapshot),
                }
            );
            await store.Directory.SaveAsync(entry, cancellationToken);
            known[member.Key] = entry;
            if (before.ServerId.Length == 0)
            {
                continue;
            }
            await AuditAsync(
                "server-replaced",
                entry,
                $"Another server responds at {member.Key}: its identity was {before.ServerId} and is {entry.ServerId}.",
                cancellationToken
            );
        }
    }

    /// <summary>
    /// A server that answers at one address and no more at another has moved: the decisions about it go along, and the old address is no dead instance.
    /// Each of these steps may run twice; wherever the process dies between them, the next round finds what is left to do.
    /// </summary>
    private async Task FollowMovedServersAsync(
        string clusterId,
        List<ClusterMember> members,
        Dictionary<InstanceKey, DirectoryEntry> known,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        foreach (
            var old in members.Where(m => m is { IsLastCheckValid: false, Snapshot.ServerId.Length: > 0 }).ToList()
        )
        {
            var here = members.Find(m =>
                m.IsLastCheckValid
                && m.Key != old.Key
                && m.Snapshot.SeenAt > old.Snapshot.SeenAt
                && SameServer.Is(m.Snapshot, old.Snapshot)
            );
            if (here is null)
            {
                continue;
            }
            if (
                !await CallClusterEntity.CallAsync<bool>(
                    store,
                    client,
                    clusterId,
                    ClusterOperations.MoveInstance,
                    new MoveInstance(old.Key, here.Key),
                    cancellationToken
                )
            )
            {
                continue;
            }
            foreach (var tag in await store.Tags.ListAsync(old.Key, cancellationToken))
            {
                await store.Tags.SaveAsync(tag with { Key = here.Key }, cancellationToken);
                await store.Tags.RemoveAsync(tag, cancellationToken);
            }

            await store.Directory.RemoveAsync(known[old.Key], cancellationToken);
            members.Remove(old);
            await AuditAsync(
                "instance-moved",
                known[here.Key],
                $"The server of {old.Key} responds at {here.Key} now; its settings moved with it.",
                cancellationToken
            );
            Log.Moved(logger, old.Key, here.Key);
        }
    }

    private async Task ForgetAsync(
        string clusterId,
        List<ClusterMember> members,
        Dictionary<InstanceKey, DirectoryEntry> known,
        CancellationToken cancellationToken
    )
    {
        var unseenSince = time.GetUtcNow() - TimeSpan.FromHours(options.UnseenInstanceForgetHours);
        foreach (
            var member in members
                .Where(m =>
                    discovery.IsIgnored(m.Key)
                    || (!m.IsLastCheckValid && m.Snapshot.SeenAt < unseenSince)
                    || IsElsewhere(m, members)
                )
                .ToList()
        )
        {
            var state = await store.States.GetAsync(clusterId, cancellationToken);
            // A demoted primary has to be made read-only whenever it comes back, however late.
            if (state.ActiveRecovery is not null || state.Demoted.Any(d => d.Matches(member.Snapshot)))
            {
                continue;
            }

            // Only an operator shrinks a protected cluster, because that can end its protection.
            if (state.Term is { IsProtected: true } && !member.IsUnseen && !discovery.IsIgnored(member.Key))
            {
                continue;
            }

            await store.Directory.RemoveAsync(known[member.Key], cancellationToken);
            members.Remove(member);
            var why =
                discovery.IsIgnored(member.Key) ? "matches DiscoveryIgnoreHostnameFilters"
                : member.IsUnseen ? "has never responded to Ham4Db, and its replicas no longer try to reach it, so it"
                : $"was last seen {member.Snapshot.SeenAt:u}, more than UnseenInstanceForgetHours ago";
            await AuditAsync("forget", known[member.Key], $"{member.Key} {why} and was forgotten.", cancellationToken);
        }
    }

    // A source of another house, which is closed to us: it was taken up because its replicas could not reach it for a while.
    private static bool IsElsewhere(ClusterMember member, IReadOnlyList<ClusterMember> members) =>
        member is { IsUnseen: true, IsExpected: false }
        && !members.Any(m =>
            m is { IsLastCheckValid: true, Snapshot.Replication: { IsConnected: false } channel }
            && channel.Source == member.Key
        );

    private async Task JoinSourcesAsync(
        string clusterId,
        IReadOnlyList<ClusterMember> members,
        FleetDirectory directory,
        CancellationToken cancellationToken
    )
    {
        var replicas = members.Where(m => m.IsLastCheckValid && m.Snapshot.IsReplica).ToList();
        var names = replicas.All(m => directory.Contains(m.Snapshot.Replication!.Source))
            ? NoNames
            : await ReadNamesAsync(cancellationToken);
        foreach (var member in replicas)
        {
            if (
                SourceOf(member.Snapshot, directory, names) is { } source
                && source.ClusterId != clusterId
                && await LeadsAsync(source, clusterId, directory, cancellationToken)
            )
            {
                await MoveToClusterAsync(member, clusterId, source.ClusterId, cancellationToken);
            }
        }
    }

    // A replica may know its source by an address of another network, or by another of its names.
    private static DirectoryEntry? SourceOf(
        InstanceSnapshot replica,
        FleetDirectory directory,
        IReadOnlyDictionary<string, string> names
    )
    {
        var channel = replica.Replication!;
        return directory.Find(channel.Source)
            ?? (
                replica.Key.Engine == DatabaseEngine.MySql
                    ? directory
                        .At(channel.SourceServerId)
                        .FirstOrDefault(entry => entry.Key.Engine == DatabaseEngine.MySql && entry.Key != replica.Key)
                    : null
            )
            ?? OtherNames(channel.Source.Host ?? "", names)
                .Select(name => directory.Find(channel.Source with { Host = name }))
                .FirstOrDefault(entry => entry is not null);
    }

    // The name that a host is known as may itself be known as another, and these can form a circle.
    private static IEnumerable<string> OtherNames(string host, IReadOnlyDictionary<string, string> names)
    {
        HashSet<string> seen = new(StringComparer.OrdinalIgnoreCase) { host };
        while (names.TryGetValue(host, out var next) && seen.Add(next))
        {
            yield return next;
            host = next;
        }
    }

    private async Task<IReadOnlyDictionary<string, string>> ReadNamesAsync(CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        var names = await store.HostNames.ListAsync(cancellationToken);
        foreach (var expired in names.Where(n => n.ExpiresAt <= now))
        {
            await store.HostNames.RemoveAsync(expired.Host, cancellationToken);
        }
        return names
            .Where(n => n.ExpiresAt > now)
            .ToDictionary(n => n.Host, n => n.Name, StringComparer.OrdinalIgnoreCase);
    }

    // Of two clusters that replicate from each other, the one with the smaller id takes the other in.
    private async Task<bool> LeadsAsync(
        DirectoryEntry source,
        string clusterId,
        FleetDirectory directory,
        CancellationToken cancellationToken
    )
    {
        var members = await store.Members.ListAsync(source.ClusterId, cancellationToken);
        var back = members.FirstOrDefault(m => m.Key == source.Key)?.Snapshot.Replication?.Source;
        var isCircular = back is { } key && directory.Find(key)?.ClusterId == clusterId;
        return !isCircular || string.CompareOrdinal(source.ClusterId, clusterId) < 0;
    }

    private async Task MoveToClusterAsync(
        ClusterMember member,
        string from,
        string to,
        CancellationToken cancellationToken
    )
    {
        await store.Members.SaveAsync(to, [member], cancellationToken);
        await store.Directory.SaveAsync(
            new DirectoryEntry(member.Key, to, DirectoryEntry.IdentityOf(member.Snapshot), time.GetUtcNow()),
            cancellationToken
        );
        await store.Members.RemoveAsync(from, member.Key, cancellationToken);
        Log.Joined(logger, member.Key, to);
    }

    private List<Neighbour> DueNeighbours(
        string clusterId,
        IReadOnlyList<ClusterMember> members,
        FleetDirectory directory
    ) =>
        [
            .. members
                .Where(m => m.IsLastCheckValid && directory.Find(m.Key)?.ClusterId == clusterId)
                .SelectMany(m => Neighbours(m.Snapshot).Select(key => new Neighbour(key, m.Snapshot)))
                .Where(n => !directory.Contains(n.Key) && _retries.GetValueOrDefault(n.Key).At <= time.GetSteadyNow())
                // Several may name the same: whose source it is tells most.
                .GroupBy(n => n.Key)
                .Select(g => g.OrderBy(n => n.IsListedAsReplica).First()),
        ];

    // Those that are found name the next: to wait for their first regular probe would cost a tick for each tier.
    private async Task DiscoverNeighboursAsync(
        string clusterId,
        IReadOnlyList<ClusterMember> members,
        FleetDirectory directory,
        CancellationToken cancellationToken
    )
    {
        while (
            await DiscoverTierAsync(clusterId, members, directory, cancellationToken) is { Count: > 0 } found
            && found.Exists(m => Neighbours(m.Snapshot).Any(key => !directory.Contains(key)))
        )
        {
            (members, directory) = (found, await store.Directory.GetAsync(cancellationToken));
        }
    }

    private async Task<List<ClusterMember>> DiscoverTierAsync(
        string clusterId,
        IReadOnlyList<ClusterMember> members,
        FleetDirectory directory,
        CancellationToken cancellationToken
    )
    {
        var (found, now) = (DueNeighbours(clusterId, members, directory), time.GetUtcNow());
        var names = await ReadNamesAsync(cancellationToken);
        found.RemoveAll(n => OtherNames(n.Key.Host, names).Any(name => directory.Contains(n.Key with { Host = name })));
        foreach (var forgotten in await store.Forgotten.ListAsync(cancellationToken))
        {
            if (forgotten.Until > now)
            {
                found.RemoveAll(n => n.Key == forgotten.Key);
            }
            else
            {
                await store.Forgotten.RemoveAsync(forgotten.Key, cancellationToken);
            }
        }

        var added = await Task.WhenAll(
            found.Select(async neighbour =>
            {
                if (
                    await discovery.DiscoverNeighbourAsync(clusterId, neighbour, directory, cancellationToken) is
                    { } member
                )
                {
                    _retries.TryRemove(neighbour.Key, out _);
                    return member;
                }

                // Soon at first: its agent may still be starting, or we were too busy with a whole new fleet.
                var failures = _retries.GetValueOrDefault(neighbour.Key).Failures + 1;
                _retries[neighbour.Key] = (
                    failures,
                    time.GetSteadyNow() + BackOff.After(failures, FirstRetryAfter, LongestRetryAfter)
                );
                return null;
            })
        );
        return [.. added.OfType<ClusterMember>()];
    }

    private IEnumerable<InstanceKey> Neighbours(InstanceSnapshot snapshot)
    {
        // A source that counts as outside the cluster may only have been out of reach so far.
        var channel = snapshot.Replication ?? snapshot.OtherChannels.FirstOrDefault(other => other.Channel.Length == 0);
        IEnumerable<InstanceKey> sources =
            channel is { Source: { IsValid: true } source }
            && !HostFilters.Matches(options.DiscoveryIgnoreMasterHostnameFilters, source.Host, source.Port)
                ? [source]
                : [];
        return sources
            .Concat(
                snapshot
                    .Replicas.Concat(snapshot.GroupMembers)
                    .Concat(snapshot.OtherMembers)
                    .Where(r => !HostFilters.Matches(options.DiscoveryIgnoreReplicaHostnameFilters, r.Host, r.Port))
            )
            .Where(key => key.IsValid && !discovery.IsIgnored(key));
    }

    private Task AuditAsync(string type, DirectoryEntry entry, string message, CancellationToken cancellationToken) =>
        store.Audit.AddAsync(
            new AuditRecord(
                time.GetUtcNow(),
                type,
                entry.ClusterId,
                entry.Key,
                RecoveryRequest.AutomaticActor,
                message
            ),
            cancellationToken
        );
}
