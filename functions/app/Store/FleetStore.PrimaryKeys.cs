using Ham4Db.Functions.ServiceDiscovery;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Store;

/// <content>The keys under which the present primaries are found.</content>
public sealed partial class FleetStore
{
    /// <summary>An instance of a cluster, as last written; null when it is unknown.</summary>
    public Task<ClusterMember?> FindMemberAsync(string clusterId, InstanceKey key, CancellationToken cancellationToken) =>
        FindAsync<ClusterMember>(FleetTables.Members, clusterId, FleetTables.RowKey(key), cancellationToken);

    /// <summary>All keys, in their order. Where an alias made one of what lies below another cluster's key, that is none.</summary>
    public async Task<List<PrimaryEndpoint>> GetPrimaryKeysAsync(CancellationToken cancellationToken)
    {
        var rows = await ListAsync<PrimaryEndpoint>(FleetTables.PrimaryKeys, new RowRange(FleetTables.PrimaryKeys), cancellationToken);
        var keys = rows.Select(row => row.Key).ToHashSet();
        return rows.FindAll(row => !PrimaryEndpoint.LeadsOut(row.Key) && !(PrimaryEndpoint.Above(row.Key) is { } above && keys.Contains(above)));
    }

    /// <summary>A key, with the version that <see cref="TrySavePrimaryEndpointAsync"/> asks for; null for none.</summary>
    public async Task<(PrimaryEndpoint? Row, string? Version)> FindPrimaryEndpointAsync(string key, CancellationToken cancellationToken) =>
        StoreLimits.IsKey(key)
        && !(PrimaryEndpoint.Above(key) is { Length: > 0 } above && await store.GetAsync(FleetTables.PrimaryKeys, FleetTables.PrimaryKeys, above, cancellationToken) is not null)
        && await store.GetAsync(FleetTables.PrimaryKeys, FleetTables.PrimaryKeys, key, cancellationToken) is { } row
            ? (FleetJson.Read<PrimaryEndpoint>(row.Json), row.ETag)
            : (null, null);

    /// <summary>Writes a key unless somebody else did since it was read.</summary>
    /// <returns>Whether it was written.</returns>
    public async Task<bool> TrySavePrimaryEndpointAsync(PrimaryEndpoint row, string? version, CancellationToken cancellationToken)
    {
        var json = FleetJson.Write(row);
        // First that the cluster has the key: whoever makes another instance its primary must find it.
        var ofCluster = new RowWrite(WriteKind.Upsert, FleetTables.KeysOfCluster(row.ClusterId), row.Key, json);
        await store.WriteAsync(FleetTables.PrimaryKeys, ofCluster, cancellationToken);
        try
        {
            var kind = version is null ? WriteKind.Insert : WriteKind.Replace;
            await store.WriteAsync(FleetTables.PrimaryKeys, new RowWrite(kind, FleetTables.PrimaryKeys, row.Key, json, version), cancellationToken);
            return true;
        }
        catch (RowConflictException)
        {
            return false;
        }
    }

    /// <summary>Makes every key of a cluster name its new primary.</summary>
    public async Task PointKeysAsync(string clusterId, InstanceKey primary, CancellationToken cancellationToken)
    {
        await foreach (var known in StreamAsync<PrimaryEndpoint>(FleetTables.PrimaryKeys, new RowRange(FleetTables.KeysOfCluster(clusterId)), cancellationToken))
        {
            bool isDone;
            do
            {
                var (row, version) = await FindPrimaryEndpointAsync(known.Key, cancellationToken);
                isDone = row?.ClusterId != clusterId
                    || row.Primary == primary
                    || await TrySavePrimaryEndpointAsync(row with { Primary = primary, IPv4 = "", IPv6 = "" }, version, cancellationToken);
            }
            while (!isDone);
        }
    }

    /// <summary>Removes a key.</summary>
    public async Task RemovePrimaryKeyAsync(PrimaryEndpoint row, CancellationToken cancellationToken)
    {
        await RemoveAsync(FleetTables.PrimaryKeys, FleetTables.PrimaryKeys, row.Key, cancellationToken);
        await RemoveAsync(FleetTables.PrimaryKeys, FleetTables.KeysOfCluster(row.ClusterId), row.Key, cancellationToken);
    }
}
