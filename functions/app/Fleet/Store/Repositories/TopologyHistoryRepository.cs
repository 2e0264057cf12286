using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>What clusters looked like in the past.</summary>
public sealed class TopologyHistoryRepository(ITableStore store)
{
    private readonly TypedTable<TopologyChange> _topologyHistory = new(store, FleetTables.TopologyHistory);
    private readonly TypedTable<TopologyHistoryHead> _topologyHeads = new(store, FleetTables.TopologyHeads);

    /// <summary>How far the history of a cluster goes; null where there is none.</summary>
    public Task<TopologyHistoryHead?> FindHeadAsync(string clusterId, CancellationToken cancellationToken) =>
        _topologyHeads.FindAsync(clusterId, cancellationToken);

    /// <summary>The same of every cluster that has a history.</summary>
    public Task<List<TopologyHistoryHead>> ListHeadsAsync(CancellationToken cancellationToken) =>
        _topologyHeads.ListAsync(cancellationToken);

    /// <summary>Writes how far the history of a cluster goes.</summary>
    public Task SaveHeadAsync(TopologyHistoryHead head, CancellationToken cancellationToken) =>
        _topologyHeads.UpsertAsync(head.ClusterId, head, cancellationToken);

    /// <summary>Writes a moment. Its first row comes last: a moment that has it is whole.</summary>
    public Task SaveAsync(string clusterId, IEnumerable<TopologyChange> parts, CancellationToken cancellationToken) =>
        _topologyHistory.WriteBatchAsync(
            [
                .. parts
                    .OrderByDescending(part => part.Part)
                    .Select(part => new RowWrite(WriteKind.Upsert, clusterId, Row(part), FleetJson.Write(part))),
            ],
            cancellationToken
        );

    /// <summary>Moments of a cluster, newest first.</summary>
    /// <param name="clusterId">The cluster.</param>
    /// <param name="until">The last moment that is read (UTC).</param>
    /// <param name="cancellationToken">Gives up.</param>
    public IAsyncEnumerable<TopologyChange> ListAsync(
        string clusterId,
        DateTimeOffset until,
        CancellationToken cancellationToken
    ) => _topologyHistory.StreamAsync(new RowRange(clusterId, FleetTables.Falling(until, "")), cancellationToken);

    /// <summary>
    /// Removes the part of a cluster's history that is not needed to tell what it looked like at a time or later: what is older than the last snapshot
    /// before that time.
    /// </summary>
    /// <returns>How many rows, and the first moment that is kept (UTC); null where no snapshot is old enough.</returns>
    public async Task<(int Removed, DateTimeOffset? FirstAt)> PurgeAsync(
        string clusterId,
        DateTimeOffset before,
        int limit,
        CancellationToken cancellationToken
    )
    {
        DateTimeOffset? kept = null;
        await foreach (var change in ListAsync(clusterId, before, cancellationToken))
        {
            if (change is not { IsSnapshot: true, Part: 0 })
            {
                continue;
            }
            kept = change.At;
            break;
        }

        if (kept is not { } first)
        {
            return (0, null);
        }
        return (
            await _topologyHistory.PurgeAsync(FleetTables.OlderThan(clusterId, first, limit), cancellationToken),
            first
        );
    }

    /// <summary>Removes the history of a cluster.</summary>
    /// <returns>How many rows; fewer than <paramref name="limit"/> when nothing is left.</returns>
    public async Task<int> RemoveAsync(string clusterId, int limit, CancellationToken cancellationToken)
    {
        var rows = await _topologyHistory
            .RowsAsync(new RowRange(clusterId, Limit: limit), cancellationToken)
            .ToListAsync(cancellationToken);
        if (rows.Count < limit)
        {
            await _topologyHeads.RemoveAsync(clusterId, cancellationToken);
        }
        return await _topologyHistory.DeleteAsync(rows, cancellationToken);
    }

    private static string Row(TopologyChange part) => FleetTables.Falling(part.At, $"{part.Part:D4}");
}
