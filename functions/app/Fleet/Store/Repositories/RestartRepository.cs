using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>The latest rolling restart of each cluster.</summary>
public sealed class RestartRepository(ITableStore store)
{
    private readonly TypedTable<RollingRestart> _restarts = new(store, FleetTables.Restarts);

    /// <summary>Those of all clusters.</summary>
    public Task<List<RollingRestart>> ListAsync(CancellationToken cancellationToken) =>
        _restarts.ListAsync(cancellationToken);

    /// <summary>That of one cluster; null if it has had none.</summary>
    public Task<RollingRestart?> FindAsync(string clusterId, CancellationToken cancellationToken) =>
        _restarts.FindAsync(clusterId, cancellationToken);

    /// <summary>Creates or changes a record. The change is applied again if another writer was faster.</summary>
    /// <returns>The result of the change; null, which stores nothing, if it does not apply.</returns>
    public Task<RollingRestart?> ChangeAsync(
        string clusterId,
        Func<RollingRestart?, RollingRestart?> change,
        CancellationToken cancellationToken
    ) => _restarts.ChangeAsync(clusterId, change, cancellationToken);

    /// <summary>Removes the records of clusters that are no longer known.</summary>
    public Task<int> PurgeAsync(IReadOnlySet<string> known, int limit, CancellationToken cancellationToken) =>
        _restarts.PurgeAsync(restart => !known.Contains(restart.ClusterId), limit, cancellationToken);
}
