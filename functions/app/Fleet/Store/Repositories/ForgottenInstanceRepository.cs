using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>Instances that are not to be discovered.</summary>
public sealed class ForgottenInstanceRepository(ITableStore store)
{
    private readonly TypedTable<ForgottenInstance> _forgotten = new(store, FleetTables.Forgotten);

    /// <summary>Instances that were forgotten on request, those included whose time is over.</summary>
    public Task<List<ForgottenInstance>> ListAsync(CancellationToken cancellationToken) =>
        _forgotten.ListAsync(cancellationToken);

    /// <summary>Keeps an instance from being discovered by itself.</summary>
    public Task SaveAsync(ForgottenInstance forgotten, CancellationToken cancellationToken) =>
        _forgotten.UpsertAsync(FleetTables.RowKey(forgotten.Key), forgotten, cancellationToken);

    /// <summary>Lets an instance be discovered again.</summary>
    public Task RemoveAsync(InstanceKey key, CancellationToken cancellationToken) =>
        _forgotten.RemoveAsync(FleetTables.RowKey(key), cancellationToken);
}
