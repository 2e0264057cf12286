using System.Net;
using System.Net.Sockets;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Publishing;

/// <summary>
/// Keeps the keys under which primaries are found. A key belongs to the cluster that had it first until that is forgotten or renamed, so that of two
/// clusters with one alias neither answers for the other. A recovery points the keys itself; this class handles changes without a recovery.
/// </summary>
public sealed class PrimaryEndpointUpdater(FleetStore store, Ham4DbOptions options)
{
    // What a key of the store may take, less the longest ending below it; beyond ASCII a character takes seven times as much.
    private const int MaxKeyLength = 480;
    private const int ForeignLength = 7;
    private const int PlainLength = 2;

    private static readonly TimeSpan ResolveTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Makes the keys of a cluster name its primary: one that answers, takes writes and has not lost its role.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="known">Ids of all clusters that are known; null to look them up.</param>
    /// <param name="seen">What was found under all keys a moment ago: where that is what would be written, nothing is read again. Null where it was not looked at.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>The current value of its key; null if there is none, or if another manager wrote concurrently.</returns>
    public async Task<PrimaryEndpoint?> PublishAsync(
        ClusterRecord cluster,
        IReadOnlySet<string>? known,
        IReadOnlyDictionary<string, PrimaryEndpoint>? seen,
        CancellationToken cancellationToken
    )
    {
        // The manager that is in charge may write the same keys.
        if (ObserveOnly.Applies(options, cluster.Name, cluster.Alias))
        {
            return null;
        }

        var key = PrimaryEndpoint.Of(cluster, options.KVClusterMasterPrefix);
        if (key.Sum(c => char.IsAscii(c) ? PlainLength : ForeignLength) > MaxKeyLength || key.Any(char.IsControl))
        {
            return null;
        }
        if (
            seen?.GetValueOrDefault(key) is { } same
            && cluster.Primary is { } named
            && same == Name(key, cluster.ClusterId, named, same, await ResolveAsync(named.Host, cancellationToken))
        )
        {
            return same;
        }

        // Earlier aliases go first, because only an outdated current key causes another attempt.
        var owned = await store.PrimaryEndpoints.ListAsync(cluster.ClusterId, cancellationToken);
        foreach (var earlier in owned.Where(other => other.Key != key))
        {
            var stored = await store.PrimaryEndpoints.FindAsync(earlier.Key, cancellationToken);
            if (stored.Row?.ClusterId == cluster.ClusterId)
            {
                await PointAsync(earlier.Key, cluster.ClusterId, stored.Row, stored.Version, cancellationToken);
            }
        }

        // The row is read before what it is written from: should a recovery point it meanwhile, this write is refused.
        var (row, version) = await store.PrimaryEndpoints.FindAsync(key, cancellationToken);
        if (row is not null && row.ClusterId != cluster.ClusterId)
        {
            var owner =
                known?.Contains(row.ClusterId) == false
                    ? null
                    : await store.Clusters.FindAsync(row.ClusterId, cancellationToken);
            if (owner is not null && !HasOtherAlias(owner, key))
            {
                return null;
            }
        }

        return await PointAsync(key, cluster.ClusterId, row, version, cancellationToken);
    }

    private async Task<PrimaryEndpoint?> PointAsync(
        string key,
        string clusterId,
        PrimaryEndpoint? row,
        string? version,
        CancellationToken cancellationToken
    )
    {
        if (await FindPrimaryAsync(clusterId, cancellationToken) is not { } primary)
        {
            return row?.ClusterId == clusterId ? row : null;
        }
        var addresses = await ResolveAsync(primary.Host, cancellationToken);
        var wanted = Name(key, clusterId, primary, row, addresses);
        return wanted == row || await store.PrimaryEndpoints.TrySaveAsync(wanted, version, cancellationToken)
            ? wanted
            : null;
    }

    // A missing alias does not free the key, because the query that detects it can fail for a moment.
    private bool HasOtherAlias(ClusterRecord owner, string key)
    {
        var current = PrimaryEndpoint.Of(owner, options.KVClusterMasterPrefix);
        return current != key && !current.EndsWith(owner.ClusterId, StringComparison.Ordinal);
    }

    private static PrimaryEndpoint Name(
        string key,
        string clusterId,
        InstanceKey primary,
        PrimaryEndpoint? row,
        IPAddress[] addresses
    )
    {
        var isSame = row?.ClusterId == clusterId && row.Primary == primary;
        return new PrimaryEndpoint(
            key,
            clusterId,
            primary,
            Choose(addresses, AddressFamily.InterNetwork, isSame ? row!.IPv4 : ""),
            Choose(addresses, AddressFamily.InterNetworkV6, isSame ? row!.IPv6 : "")
        );
    }

    private async Task<InstanceKey?> FindPrimaryAsync(string clusterId, CancellationToken cancellationToken)
    {
        if ((await store.Clusters.FindAsync(clusterId, cancellationToken))?.Primary is not { } primary)
        {
            return null;
        }
        var state = await store.States.GetAsync(clusterId, cancellationToken);
        var route = await store.Routes.FindAsync(clusterId, cancellationToken);
        if (state.ActiveRecovery is { } active)
        {
            return route?.RecoveryUid == active.Uid ? route.Primary : null;
        }

        // Of two writable primaries, the keys stay with the one that the routers use.
        var routed =
            route is null || route.Primary == primary
                ? null
                : await store.Members.FindAsync(clusterId, route.Primary, cancellationToken);
        if (
            routed is { IsLastCheckValid: true, Snapshot: { IsReadOnly: false, IsReplica: false } }
            && !state.Demoted.Any(d => d.Matches(routed.Snapshot))
        )
        {
            return null;
        }

        var member = await store.Members.FindAsync(clusterId, primary, cancellationToken);
        return
            member is { IsLastCheckValid: true, Snapshot.IsReadOnly: false }
            && !state.Demoted.Any(d => d.Matches(member.Snapshot))
            ? primary
            : null;
    }

    // An address that cannot be found now is the one that was found before.
    private static string Choose(IPAddress[] addresses, AddressFamily family, string before) =>
        addresses.Where(a => a.AddressFamily == family).Select(a => a.ToString()).Order(StringComparer.Ordinal).ToList()
            is [_, ..] found
            ? found.Contains(before)
                ? before
                : found[0]
            : before;

    private async Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancellationToken)
    {
        try
        {
            return await Dns.GetHostAddressesAsync(host, cancellationToken)
                .WaitAsync(ResolveTimeout, store.Time, cancellationToken);
        }
        catch (Exception exception) when (exception is SocketException or TimeoutException or ArgumentException)
        {
            return [];
        }
    }
}
