using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>Which cluster each known address belongs to.</summary>
public sealed class DirectoryRepository(
    ITableStore store,
    MemberRepository members,
    TypedTable<PublishedMeasurements> measurements,
    ChangeFeedCache? changeFeed,
    PollingCache polling
)
{
    private readonly TypedTable<DirectoryEntry> _directory = new(store, FleetTables.Directory);

    /// <summary>All known addresses.</summary>
    public async Task<FleetDirectory> GetAsync(CancellationToken cancellationToken)
    {
        if (changeFeed is not null)
        {
            return (await changeFeed.ReadAsync(cancellationToken)).Directory;
        }
        var directory = FleetDirectory.Empty;
        await foreach (var row in _directory.RowsAsync(cancellationToken))
        {
            directory = directory.With(row.Key, row.Value);
        }
        return directory;
    }

    /// <summary>All known addresses, as the latest shared look found them: to look at, and not to act upon.</summary>
    public async Task<FleetDirectory> GetRecentAsync(CancellationToken cancellationToken) =>
        changeFeed is not null
            ? (await changeFeed.ReadAsync(cancellationToken)).Directory
            : (await polling.ReadAsync(cancellationToken)).Memory.Directory;

    /// <summary>The cluster of an address; null when it is unknown.</summary>
    public Task<DirectoryEntry?> FindAsync(InstanceKey key, CancellationToken cancellationToken) =>
        _directory.FindAsync(FleetTables.RowKey(key), cancellationToken);

    /// <summary>Adds or moves an address.</summary>
    public Task SaveAsync(DirectoryEntry entry, CancellationToken cancellationToken) =>
        _directory.UpsertAsync(FleetTables.RowKey(entry.Key), entry, cancellationToken);

    /// <summary>Changes the row of an address, unless the address is unknown.</summary>
    public async Task ChangeAsync(
        InstanceKey key,
        Func<DirectoryEntry, DirectoryEntry> change,
        CancellationToken cancellationToken
    )
    {
        string? saved = null;
        while (saved is null)
        {
            var found = await _directory.FindRowAsync(FleetTables.RowKey(key), cancellationToken);
            if (found is not { } row)
            {
                return;
            }

            saved = await _directory.TrySaveAsync(row.Key, change(row.Value), row.Version, cancellationToken);
        }
    }

    /// <summary>Forgets an address.</summary>
    public async Task RemoveAsync(DirectoryEntry entry, CancellationToken cancellationToken)
    {
        await measurements.RemoveAsync(entry.Key, cancellationToken);
        await members.RemoveAsync(entry.ClusterId, entry.Key, cancellationToken);
        await _directory.RemoveAsync(FleetTables.RowKey(entry.Key), cancellationToken);
    }
}
