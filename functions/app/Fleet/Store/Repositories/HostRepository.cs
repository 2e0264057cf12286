using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>The joined hosts, including removed ones. A host that runs a server and a manager has a row for each.</summary>
public sealed class HostRepository(ITableStore store)
{
    // An earlier release reads only the first partition, and fails on a name that it finds twice.
    private const string SecondRoles = "secondroles";

    private readonly TypedTable<JoinedHost> _table = new(store, FleetTables.Hosts);

    /// <summary>All rows.</summary>
    public Task<List<JoinedHost>> ListAsync(CancellationToken cancellationToken) =>
        _table.ListAsync(new RowRange(), cancellationToken);

    /// <summary>Changes the row of a host in the role that it has there.</summary>
    /// <returns>The result of the change; null, which stores nothing, if it does not apply.</returns>
    public Task<JoinedHost?> ChangeAsync(
        JoinedHost host,
        Func<JoinedHost?, JoinedHost?> change,
        CancellationToken cancellationToken
    ) => ChangeAsync(host.Name, host.IsManager, change, cancellationToken);

    /// <summary>Creates or changes the row of a host's manager, or that of its server.</summary>
    /// <returns>The result of the change; null, which stores nothing, if it does not apply.</returns>
    public async Task<JoinedHost?> ChangeAsync(
        string name,
        bool isManager,
        Func<JoinedHost?, JoinedHost?> change,
        CancellationToken cancellationToken
    )
    {
        // No row is deleted or changes its role, so the role that came first keeps the first partition.
        var isSecond = false;
        var changed = await _table.ChangeAsync(name, ChangeFirst, cancellationToken);
        return isSecond ? await _table.ChangeAsync(SecondRoles, name, change, cancellationToken) : changed;

        JoinedHost? ChangeFirst(JoinedHost? first)
        {
            isSecond = first is not null && first.IsManager != isManager;
            return isSecond ? null : change(first);
        }
    }
}
