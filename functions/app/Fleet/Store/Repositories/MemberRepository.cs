using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>The instances of each cluster, as last probed.</summary>
public sealed class MemberRepository(ITableStore store)
{
    private readonly TypedTable<ClusterMember> _members = new(store, FleetTables.Members);

    /// <summary>Instances of a cluster, as last written.</summary>
    public Task<List<ClusterMember>> ListAsync(string clusterId, CancellationToken cancellationToken) =>
        _members.ListAsync(new RowRange(clusterId), cancellationToken);

    /// <summary>Instances of all clusters, as last written, by cluster: a thousand in one request.</summary>
    public async Task<ILookup<string, ClusterMember>> ListAllAsync(CancellationToken cancellationToken) =>
        await _members
            .RowsAsync(new RowRange(), cancellationToken)
            .ToLookupAsync(row => row.Stored.PartitionKey, row => row.Value, cancellationToken: cancellationToken);

    /// <summary>An instance of a cluster, as last written; null when there is none.</summary>
    /// <param name="clusterId">The cluster.</param>
    /// <param name="row">The instance's row.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public Task<ClusterMember?> FindAsync(string clusterId, string row, CancellationToken cancellationToken) =>
        _members.FindAsync(clusterId, row, cancellationToken);

    /// <summary>An instance of a cluster, as last written; null when it is unknown.</summary>
    public Task<ClusterMember?> FindAsync(string clusterId, InstanceKey key, CancellationToken cancellationToken) =>
        _members.FindAsync(clusterId, FleetTables.RowKey(key), cancellationToken);

    /// <summary>Writes instances of a cluster.</summary>
    public Task SaveAsync(string clusterId, IEnumerable<ClusterMember> members, CancellationToken cancellationToken) =>
        SaveAsync(clusterId, members, RowReplication.Full, cancellationToken);

    /// <summary>Writes instances of a cluster, of which the store's replicas may need less.</summary>
    public Task SaveAsync(
        string clusterId,
        IEnumerable<ClusterMember> members,
        RowReplication replication,
        CancellationToken cancellationToken
    ) =>
        _members.WriteBatchAsync(
            [
                .. members.Select(m => new RowWrite(
                    WriteKind.Upsert,
                    clusterId,
                    FleetTables.RowKey(m.Key),
                    FleetJson.Write(m)
                )
                {
                    Replication = replication,
                }),
            ],
            cancellationToken
        );

    /// <summary>Takes an instance out of a cluster; its address stays known.</summary>
    public Task RemoveAsync(string clusterId, InstanceKey key, CancellationToken cancellationToken) =>
        _members.RemoveAsync(clusterId, FleetTables.RowKey(key), cancellationToken);
}
