using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>Resolved host names.</summary>
public sealed class HostNameRepository(ITableStore store)
{
    private readonly TypedTable<ResolvedName> _hostNames = new(store, FleetTables.HostNames);

    /// <summary>The name that a host is known by; null when nobody has asked.</summary>
    public Task<ResolvedName?> FindAsync(string host, CancellationToken cancellationToken) =>
        _hostNames.FindAsync(host.ToLowerInvariant(), cancellationToken);

    /// <summary>All names that hosts are known by, expired ones included.</summary>
    public Task<List<ResolvedName>> ListAsync(CancellationToken cancellationToken) =>
        _hostNames.ListAsync(cancellationToken);

    /// <summary>Writes the name of a host.</summary>
    public Task SaveAsync(ResolvedName name, CancellationToken cancellationToken) =>
        _hostNames.UpsertAsync(name.Host.ToLowerInvariant(), name, cancellationToken);

    /// <summary>Forgets the name of a host.</summary>
    public Task RemoveAsync(string host, CancellationToken cancellationToken) =>
        _hostNames.RemoveAsync(host.ToLowerInvariant(), cancellationToken);
}
