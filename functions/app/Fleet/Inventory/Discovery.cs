using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Ham4Db.Core.Gtid;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Fleet;

/// <summary>Makes instances known by address, each once: under the name that it is to have, and not again under another address of the same server.</summary>
public sealed class Discovery(
    EngineRegistry engines,
    FleetStore store,
    HostNames names,
    ServerComparison servers,
    TermMembership membership,
    Ham4DbOptions options,
    TimeProvider time,
    ILogger<Discovery> logger
)
{
    private readonly ConcurrentDictionary<(string, DateTimeOffset?), SemaphoreSlim> _turns = new();

    private TimeSpan Timeout =>
        TimeSpan.FromSeconds(options.MySQLConnectTimeoutSeconds + options.MySQLDiscoveryReadTimeoutSeconds);

    /// <summary>
    /// Probes an address and makes it known, in the cluster of its source or its replicas, else in one of its own. The snapshot may have another
    /// address than was asked for: the name that the server is known by.
    /// </summary>
    public async Task<ProbeOutcome> DiscoverAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        if (IsIgnored(key))
        {
            return Ignored(key);
        }
        await store.Forgotten.RemoveAsync(key, cancellationToken);
        var outcome = await FindAsync(key, cancellationToken);
        if (outcome.Snapshot is not { } snapshot)
        {
            return outcome;
        }
        return await InTurnAsync(snapshot, directory: null, AddUnlessKnownAsync, cancellationToken);

        async Task<ProbeOutcome> AddUnlessKnownAsync(FleetDirectory directory)
        {
            var (known, isCopy) = await FindElsewhereAsync(snapshot, directory, cancellationToken);
            if (known is not null)
            {
                return known;
            }

            var clusterId = ClusterOf(snapshot, directory, isCopy)
                ?? await membership.FindClusterAsync(snapshot, cancellationToken)
                ?? NewClusterId(snapshot, isCopy);
            await AddAsync(snapshot, clusterId, directory, cancellationToken);
            return outcome;
        }
    }

    /// <summary>Probes an address and keeps nothing of it.</summary>
    public async Task<ProbeOutcome> CheckAsync(InstanceKey key, CancellationToken cancellationToken) =>
        IsIgnored(key)
            ? Ignored(key)
            : await ProbeAsync(await names.ResolveAsync(key, cancellationToken), cancellationToken);

    /// <summary>Makes the neighbour of a cluster's member known there.</summary>
    /// <returns>The new member; null for one that does not answer, for another address of a known server, and for a stranger.</returns>
    public async Task<ClusterMember?> DiscoverNeighbourAsync(
        string clusterId,
        Neighbour neighbour,
        FleetDirectory directory,
        CancellationToken cancellationToken
    )
    {
        // A PostgreSQL primary lists its standbys by address. Passwords go only to names, so each probe would log a failed login.
        if (
            neighbour.IsListedAsReplica
            && await names.IsJoinedBesideAsync(neighbour.Key, neighbour.NamedBy.Key.Host, cancellationToken)
        )
        {
            return null;
        }

        var outcome = await FindAsync(neighbour.Key, cancellationToken);
        if (outcome.Snapshot is not { } snapshot)
        {
            if (
                !neighbour.IsLostSource
                || outcome.Failure
                    is not {
                        Kind: ProbeFailureKind.Refused
                            or ProbeFailureKind.Timeout
                            or ProbeFailureKind.Disconnected
                            or ProbeFailureKind.UnknownHost
                    }
            )
            {
                return null;
            }
            // A source that the working primary cannot reach is a feed from outside, and not a primary that has died.
            var primary = (await store.States.GetAsync(clusterId, cancellationToken)).Desired.Primary;
            if (neighbour.NamedBy.Key == primary && !neighbour.NamedBy.IsReadOnly)
            {
                return null;
            }

            return await AddAsync(
                UnseenSource.Of(neighbour, options, time.GetUtcNow()),
                clusterId,
                directory,
                cancellationToken
            );
        }

        if (
            directory.Contains(snapshot.Key)
            || (neighbour.IsListedAsReplica && !ReplicaIdentity.MayReplicateFrom(snapshot, neighbour.NamedBy))
        )
        {
            return null;
        }
        return await InTurnAsync(snapshot, directory, AddUnlessKnownAsync, cancellationToken);

        async Task<ClusterMember?> AddUnlessKnownAsync(FleetDirectory current)
        {
            var (known, _) = await FindElsewhereAsync(snapshot, current, cancellationToken);
            return known is null ? await AddAsync(snapshot, clusterId, current, cancellationToken) : null;
        }
    }

    /// <summary>Makes a server of the agents' term a member without probing it, because it may be down or suspended.</summary>
    /// <param name="clusterId">The cluster.</param>
    /// <param name="unseen">What is known of the server.</param>
    /// <param name="belongs">Whether a server of another cluster belongs to this one. That cluster is merged if all do.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public async Task ExpectAsync(
        string clusterId,
        ClusterMember unseen,
        Func<InstanceSnapshot, bool> belongs,
        CancellationToken cancellationToken
    )
    {
        if (IsIgnored(unseen.Key))
        {
            return;
        }

        var directory = await store.Directory.GetAsync(cancellationToken);
        if (directory.Find(unseen.Key) is not { } entry)
        {
            await AddAsync(unseen, clusterId, directory, cancellationToken);
            return;
        }

        var members = await store.Members.ListAsync(entry.ClusterId, cancellationToken);
        if (entry.ClusterId == clusterId || !members.All(member => belongs(member.Snapshot)))
        {
            return;
        }

        foreach (var member in members)
        {
            await AddAsync(member, clusterId, directory, cancellationToken);
            await store.Members.RemoveAsync(entry.ClusterId, member.Key, cancellationToken);
        }
    }

    /// <summary>Makes a replica's source a member if it is unknown and does not respond. One that responds is discovered.</summary>
    public async Task ExpectSourceAsync(string clusterId, InstanceSnapshot replica, CancellationToken cancellationToken)
    {
        var source = new Neighbour(replica.Replication!.Source, replica);
        var directory = await store.Directory.GetAsync(cancellationToken);
        if (directory.Contains(source.Key) || IsIgnored(source.Key))
        {
            return;
        }

        var answer = await engines.For(source.Key).PingAsync(source.Key, ProbeTimeouts.Patient, cancellationToken);
        directory = await store.Directory.GetAsync(cancellationToken);
        if (!answer.IsAlive && !directory.Contains(source.Key))
        {
            var unseen = UnseenSource.Of(source, options, time.GetUtcNow()) with { IsExpected = true };
            await AddAsync(unseen, clusterId, directory, cancellationToken);
        }
    }

    /// <summary>Whether an instance is never to be probed.</summary>
    public bool IsIgnored(InstanceKey key) =>
        HostFilters.Matches(options.DiscoveryIgnoreHostnameFilters, key.Host, key.Port)
        || options.Stored.IsRemoved(key);

    // Discoveries of one server take turns. Otherwise each of its names would find it unknown, and add it.
    private async Task<T> InTurnAsync<T>(
        InstanceSnapshot snapshot,
        FleetDirectory? directory,
        Func<FleetDirectory, Task<T>> add,
        CancellationToken cancellationToken
    )
    {
        // All members of a PostgreSQL cluster have one identity, and differ in their start time.
        var start = snapshot.Key.Engine == DatabaseEngine.MySql ? default : snapshot.StartedAt;
        var created = new SemaphoreSlim(1);
        var turn = _turns.GetOrAdd((DirectoryEntry.IdentityOf(snapshot), start), created);
        await turn.WaitAsync(cancellationToken);
        try
        {
            // The caller's directory may be older than an earlier turn.
            var current = turn == created ? directory : null;
            return await add(current ?? await store.Directory.GetAsync(cancellationToken));
        }
        finally
        {
            turn.Release();
        }
    }

    // What a server calls itself becomes its name only where that name leads to the same server.
    private async Task<ProbeOutcome> FindAsync(InstanceKey given, CancellationToken cancellationToken)
    {
        var key = await names.ResolveAsync(given, cancellationToken);
        var outcome = key == given || IsIgnored(key) ? null : await ProbeAsync(key, cancellationToken);
        outcome = outcome is { Succeeded: true } ? outcome : await ProbeAsync(given, cancellationToken);
        if (outcome.Snapshot is not { } snapshot || names.OwnAddress(snapshot) is not { } own || IsIgnored(own))
        {
            return outcome;
        }
        var again = await ProbeAsync(own, cancellationToken);
        if (again.Snapshot is not { } named || named.ServerId.Length == 0 || !SameServer.Is(named, snapshot))
        {
            return outcome;
        }
        await names.RememberAsync(snapshot.Key.Host, own.Host, cancellationToken);
        return again;
    }

    // The same server at an address that still answers: the new address is another name of it. Where the old one does not, the server has moved.
    // Another server that says the same of itself is a copy, such as a restored backup, and no member for that.
    private async Task<(ProbeOutcome? There, bool IsCopy)> FindElsewhereAsync(
        InstanceSnapshot snapshot,
        FleetDirectory directory,
        CancellationToken cancellationToken
    )
    {
        if (directory.Contains(snapshot.Key))
        {
            return (null, false);
        }
        List<InstanceSnapshot> answering = [];
        List<DirectoryEntry> silent = [];
        foreach (
            var entry in directory
                .At(DirectoryEntry.IdentityOf(snapshot))
                .Where(d => d.Key.Engine == snapshot.Key.Engine)
        )
        {
            var there = await ProbeAsync(entry.Key, cancellationToken);
            if (there.Snapshot is not { } known)
            {
                silent.Add(entry);
                continue;
            }
            answering.Add(known);
            if (!await servers.IsSameAsync(known, snapshot, cancellationToken))
            {
                continue;
            }
            if (entry.Key.Port == snapshot.Key.Port)
            {
                await names.RememberAsync(snapshot.Key.Host, entry.Key.Host, cancellationToken);
            }
            return (there, false);
        }

        var isCopy = snapshot.Key.Engine switch
        {
            DatabaseEngine.MySql => answering.Count > 0,
            DatabaseEngine.PostgreSql => snapshot.Replication is null
                && await IsExtraPrimaryAsync(snapshot, answering, silent, cancellationToken),
            _ => false,
        };
        return (null, isCopy);
    }

    // The identity of PostgreSQL is that of its whole cluster. One more primary is a copy, unless it may be a missing member,
    // or the successor of one.
    private async Task<bool> IsExtraPrimaryAsync(
        InstanceSnapshot found,
        List<InstanceSnapshot> answering,
        List<DirectoryEntry> silent,
        CancellationToken cancellationToken
    )
    {
        var hasOtherPrimary = answering.Exists(known => known.Replication is null);
        foreach (var entry in silent)
        {
            var members = await store.Members.ListAsync(entry.ClusterId, cancellationToken);
            if (members.FirstOrDefault(member => member.Key == entry.Key)?.Snapshot is not { } last || !RanBeside(last))
            {
                return false;
            }

            hasOtherPrimary |= last.Replication is null && PositionOf(last).DivergesFrom(PositionOf(found));
        }

        return hasOtherPrimary;

        // Both times are the manager's, so the servers' clocks do not matter.
        bool RanBeside(InstanceSnapshot last) =>
            last.StartedAt is not null && last.StartedAt != found.StartedAt && found.FindStart() < last.SeenAt;

        static GtidSet PositionOf(InstanceSnapshot server) => GtidSet.Parse(GtidKind.Wal, server.ExecutedGtidSet);
    }

    private ProbeOutcome Ignored(InstanceKey key)
    {
        var reason = options.Stored.IsRemoved(key)
            ? "was removed with 'ham4db hosts remove'"
            : "matches DiscoveryIgnoreHostnameFilters";
        return new(null, new ProbeFailure(ProbeFailureKind.NotAllowed, $"{key} {reason}."));
    }

    private Task<ProbeOutcome> ProbeAsync(InstanceKey key, CancellationToken cancellationToken) =>
        engines.For(key).ProbeAsync(key, Timeout, cancellationToken);

    private Task<ClusterMember> AddAsync(
        InstanceSnapshot snapshot,
        string clusterId,
        FleetDirectory directory,
        CancellationToken cancellationToken
    ) =>
        AddAsync(
            new ClusterMember
            {
                Snapshot = snapshot,
                LastChecked = time.GetUtcNow(),
                LastReplicationTls = snapshot.Replication?.Tls,
                Clock = time.GetClockMark(),
            },
            clusterId,
            directory,
            cancellationToken
        );

    private async Task<ClusterMember> AddAsync(
        ClusterMember member,
        string clusterId,
        FleetDirectory directory,
        CancellationToken cancellationToken
    )
    {
        var snapshot = member.Snapshot;
        await store.Members.SaveAsync(clusterId, [member], cancellationToken);
        if (directory.Find(snapshot.Key)?.ClusterId != clusterId)
        {
            await store.Directory.SaveAsync(
                new DirectoryEntry(snapshot.Key, clusterId, DirectoryEntry.IdentityOf(snapshot), time.GetUtcNow()),
                cancellationToken
            );
            Log.Joined(logger, snapshot.Key, clusterId);
        }

        return member;
    }

    // No cluster has instances of two engines, whatever servers call themselves.
    private static string? ClusterOf(InstanceSnapshot snapshot, FleetDirectory directory, bool isCopy)
    {
        var engine = snapshot.Key.Engine;
        return (
            directory.Find(snapshot.Key)
            ?? (isCopy ? null : Identified(snapshot.ServerId))
            ?? (snapshot.Replication is { } channel ? At(channel.Source) ?? Identified(channel.SourceServerId) : null)
            ?? snapshot.Replicas.Select(At).FirstOrDefault(entry => entry is not null)
        )?.ClusterId;

        DirectoryEntry? At(InstanceKey key) => key.Engine == engine ? directory.Find(key) : null;

        DirectoryEntry? Identified(string serverId) =>
            directory.At(serverId).FirstOrDefault(entry => entry.Key.Engine == engine);
    }

    // The same server always gives the same id, so that two processes that discover it at once agree.
    private static string NewClusterId(InstanceSnapshot snapshot, bool isCopy)
    {
        var identity = snapshot.ServerId.Length > 0 && !isCopy ? snapshot.ServerId : snapshot.Key.ToString();
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(identity));
        return $"{snapshot.Key.Engine.ToString().ToLowerInvariant()}-{Convert.ToHexStringLower(hash)[..10]}";
    }
}
