using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>Managers that share the store.</summary>
public sealed class ManagerRepository(ITableStore store)
{
    private readonly TypedTable<ManagerRecord> _managers = new(store, FleetTables.Managers);

    /// <summary>All managers that have not left, those included that have died.</summary>
    public Task<List<ManagerRecord>> ListAsync(CancellationToken cancellationToken) =>
        _managers.ListAsync(cancellationToken);

    /// <summary>Writes a manager's sign of life.</summary>
    public Task SaveAsync(ManagerRecord manager, CancellationToken cancellationToken) =>
        _managers.UpsertAsync(manager.Name, manager, cancellationToken);

    /// <summary>Forgets a manager.</summary>
    public Task RemoveAsync(string name, CancellationToken cancellationToken) =>
        _managers.RemoveAsync(name, cancellationToken);
}
