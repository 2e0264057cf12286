using Ham4Db.Functions.Decisions;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>What was decided about each cluster. Whoever is about to act reads the row itself, never a cache.</summary>
public sealed class ClusterStateRepository(ITableStore store, ChangeFeedCache? changeFeed, PollingCache polling)
{
    private readonly TypedTable<ClusterState> _decisions = new(store, FleetTables.Decisions);

    /// <summary>Decisions about a cluster, as the store has them now.</summary>
    public async Task<ClusterState> GetAsync(string clusterId, CancellationToken cancellationToken) =>
        await _decisions.FindAsync(clusterId, cancellationToken) ?? new ClusterState();

    /// <summary>Decisions about a cluster, as the latest shared look found them: to look at, and not to act upon.</summary>
    /// <param name="clusterId">The cluster.</param>
    /// <param name="notBefore">A look that began before this timestamp will not do: the caller has read the row since. 0 for any.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public async Task<ClusterState> GetRecentAsync(
        string clusterId,
        long notBefore,
        CancellationToken cancellationToken
    )
    {
        if (changeFeed is not null)
        {
            return (await changeFeed.ReadAsync(cancellationToken)).StateOf(clusterId);
        }
        var (memory, began) = await polling.ReadAsync(cancellationToken);
        return began >= notBefore ? memory.StateOf(clusterId) : await GetAsync(clusterId, cancellationToken);
    }

    /// <summary>Decisions about every cluster, with its id.</summary>
    public IAsyncEnumerable<(string ClusterId, ClusterState State)> ListAsync(CancellationToken cancellationToken) =>
        _decisions.RowsAsync(cancellationToken).Select(row => (row.Key, row.Value));

    /// <summary>Decisions about a cluster, with the version that <see cref="TrySaveAsync"/> asks for; null before the first decision.</summary>
    public async Task<(ClusterState State, string? Version)> GetVersionedAsync(
        string clusterId,
        CancellationToken cancellationToken
    ) =>
        await _decisions.FindRowAsync(clusterId, cancellationToken) is { } row
            ? (row.Value, row.Version)
            : (new ClusterState(), null);

    /// <summary>Writes the decisions unless somebody else did since they were read; for <see cref="ClusterEntity"/> alone.</summary>
    /// <returns>Whether they were written.</returns>
    public async Task<bool> TrySaveAsync(
        string clusterId,
        ClusterState state,
        string? version,
        CancellationToken cancellationToken
    )
    {
        if (store is BufferedTableStore { IsBuffering: true } && !state.HoldsElections())
        {
            throw new StoreUnavailableException(
                "The store cannot be written, and no agents keep the decisions of an unprotected cluster."
            );
        }
        return await _decisions.TrySaveAsync(clusterId, state, version, cancellationToken) is not null;
    }

    /// <summary>Removes decisions unless somebody decided since they were read.</summary>
    public Task TryRemoveAsync(string clusterId, string version, CancellationToken cancellationToken) =>
        _decisions.TryRemoveAsync(clusterId, version, cancellationToken);
}
