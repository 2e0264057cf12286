using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>What was published to Consul, etcd and ProxySQL.</summary>
public sealed class PublishedKeyRepository(ITableStore store)
{
    private readonly TypedTable<PublishedKey> _publishedKeys = new(store, FleetTables.PublishedKeys);

    /// <summary>What a store outside was given.</summary>
    public Task<List<PublishedKey>> ListAsync(string target, CancellationToken cancellationToken) =>
        _publishedKeys.ListAsync(new RowRange(target), cancellationToken);

    /// <summary>What a store outside was given under a key; null for nothing.</summary>
    public Task<PublishedKey?> FindAsync(string target, string key, CancellationToken cancellationToken) =>
        _publishedKeys.FindAsync(target, key, cancellationToken);

    /// <summary>Remembers what a store outside was given.</summary>
    public Task SaveAsync(PublishedKey published, CancellationToken cancellationToken) =>
        _publishedKeys.UpsertAsync(published.Target, published.Row.Key, published, cancellationToken);

    /// <summary>Forgets what a store outside was given under a key.</summary>
    public Task RemoveAsync(string target, string key, CancellationToken cancellationToken) =>
        _publishedKeys.RemoveAsync(target, key, cancellationToken);
}
