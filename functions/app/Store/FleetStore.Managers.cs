using Ham4Db.Functions.Managers;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Store;

/// <content>Managers that share the store.</content>
public sealed partial class FleetStore
{
    /// <summary>Since when the store that managers share cannot be reached, and a copy is used (UTC); null while it can.</summary>
    public DateTimeOffset? DetachedSince => (store as DetachableTableStore)?.Detached?.At;

    /// <summary>All managers that have not left, those included that have died.</summary>
    public Task<List<ManagerRecord>> GetManagersAsync(CancellationToken cancellationToken) =>
        ListAsync<ManagerRecord>(FleetTables.Managers, new RowRange(FleetTables.Managers), cancellationToken);

    /// <summary>Writes a manager's sign of life.</summary>
    public Task SaveManagerAsync(ManagerRecord manager, CancellationToken cancellationToken) =>
        UpsertAsync(FleetTables.Managers, FleetTables.Managers, manager.Name, manager, cancellationToken);

    /// <summary>Forgets a manager.</summary>
    public Task RemoveManagerAsync(string name, CancellationToken cancellationToken) => RemoveAsync(FleetTables.Managers, FleetTables.Managers, name, cancellationToken);
}
