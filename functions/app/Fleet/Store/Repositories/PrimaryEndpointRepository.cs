using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>The keys under which the present primaries are found.</summary>
public sealed class PrimaryEndpointRepository(ITableStore store)
{
    private readonly TypedTable<PrimaryEndpoint> _endpoints = new(store, FleetTables.PrimaryKeys);

    /// <summary>All keys, in their order. Where an alias made one of what lies below another cluster's key, that is none.</summary>
    public async Task<List<PrimaryEndpoint>> ListAsync(CancellationToken cancellationToken)
    {
        var rows = await _endpoints.ListAsync(cancellationToken);
        var keys = rows.Select(row => row.Key).ToHashSet();
        return rows.FindAll(row =>
            !PrimaryEndpoint.LeadsOut(row.Key) && !(PrimaryEndpoint.Above(row.Key) is { } above && keys.Contains(above))
        );
    }

    /// <summary>The keys that a cluster has or had.</summary>
    public async Task<List<PrimaryEndpoint>> ListAsync(string clusterId, CancellationToken cancellationToken)
    {
        var rows = await _endpoints.ListAsync(new RowRange(FleetTables.KeysOfCluster(clusterId)), cancellationToken);
        return rows.FindAll(row => !PrimaryEndpoint.LeadsOut(row.Key));
    }

    /// <summary>A key, with the version that <see cref="TrySaveAsync"/> asks for; null for none.</summary>
    public async Task<(PrimaryEndpoint? Row, string? Version)> FindAsync(
        string key,
        CancellationToken cancellationToken
    ) =>
        StoreLimits.IsKey(key)
        && !(
            PrimaryEndpoint.Above(key) is { Length: > 0 } above
            && await _endpoints.FindRowAsync(above, cancellationToken) is not null
        )
        && await _endpoints.FindRowAsync(key, cancellationToken) is { } row
            ? (row.Value, row.Version)
            : (null, null);

    /// <summary>Writes a key unless somebody else did since it was read.</summary>
    /// <returns>Whether it was written.</returns>
    public async Task<bool> TrySaveAsync(PrimaryEndpoint row, string? version, CancellationToken cancellationToken)
    {
        // First that the cluster has the key: whoever makes another instance its primary must find it.
        await _endpoints.UpsertAsync(FleetTables.KeysOfCluster(row.ClusterId), row.Key, row, cancellationToken);
        return await _endpoints.TrySaveAsync(row.Key, row, version, cancellationToken) is not null;
    }

    /// <summary>Makes every key of a cluster name its new primary.</summary>
    public async Task PointAtAsync(string clusterId, InstanceKey primary, CancellationToken cancellationToken)
    {
        await foreach (
            var known in _endpoints.StreamAsync(new RowRange(FleetTables.KeysOfCluster(clusterId)), cancellationToken)
        )
        {
            bool isDone;
            do
            {
                var (row, version) = await FindAsync(known.Key, cancellationToken);
                isDone =
                    row?.ClusterId != clusterId
                    || row.Primary == primary
                    || await TrySaveAsync(
                        row with
                        {
                            Primary = primary,
                            IPv4 = "",
                            IPv6 = "",
                        },
                        version,
                        cancellationToken
                    );
            } while (!isDone);
        }
    }

    /// <summary>Removes a key.</summary>
    public async Task RemoveAsync(PrimaryEndpoint row, CancellationToken cancellationToken)
    {
        await _endpoints.RemoveAsync(row.Key, cancellationToken);
        await _endpoints.RemoveAsync(FleetTables.KeysOfCluster(row.ClusterId), row.Key, cancellationToken);
    }
}
