using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>Tags, stored by instance and by name, so that neither question reads more than its answer.</summary>
public sealed class TagRepository(ITableStore store)
{
    private readonly TypedTable<InstanceTag> _tags = new(store, FleetTables.Tags);

    /// <summary>Tags of an instance, by name.</summary>
    public Task<List<InstanceTag>> ListAsync(InstanceKey key, CancellationToken cancellationToken) =>
        _tags.ListAsync(new RowRange(FleetTables.InstanceTags(key)), cancellationToken);

    /// <summary>A tag of an instance; null when it has none of that name.</summary>
    public Task<InstanceTag?> FindAsync(InstanceKey key, string name, CancellationToken cancellationToken) =>
        _tags.FindAsync(FleetTables.InstanceTags(key), name, cancellationToken);

    /// <summary>The tags of a name, one for each instance that has it.</summary>
    public Task<List<InstanceTag>> ListByNameAsync(string name, CancellationToken cancellationToken) =>
        _tags.ListAsync(new RowRange(FleetTables.TaggedInstances(name)), cancellationToken);

    /// <summary>Puts a tag on an instance, in place of one of the same name.</summary>
    public Task SaveAsync(InstanceTag tag, CancellationToken cancellationToken) =>
        WriteTagAsync(tag, WriteKind.Upsert, FleetJson.Write(tag), cancellationToken);

    /// <summary>Takes a tag off an instance.</summary>
    public Task RemoveAsync(InstanceTag tag, CancellationToken cancellationToken) =>
        WriteTagAsync(tag, WriteKind.Delete, json: null, cancellationToken);

    /// <summary>Removes the tags of instances that are not known.</summary>
    /// <returns>How many.</returns>
    public async Task<int> PurgeAsync(IReadOnlySet<InstanceKey> known, int limit, CancellationToken cancellationToken)
    {
        var orphans = await _tags
            .StreamAsync(RowRange.PartitionPrefix(FleetTables.InstancePrefix), cancellationToken)
            .Where(tag => !known.Contains(tag.Key))
            .Take(limit)
            .ToListAsync(cancellationToken);
        foreach (var tag in orphans)
        {
            await RemoveAsync(tag, cancellationToken);
        }
        return orphans.Count;
    }

    // The instance's own row comes last: while it is not written, whoever asked has no answer and asks again.
    private Task WriteTagAsync(InstanceTag tag, WriteKind kind, string? json, CancellationToken cancellationToken) =>
        _tags.WriteBatchAsync(
            [
                new RowWrite(kind, FleetTables.TaggedInstances(tag.Name), FleetTables.RowKey(tag.Key), json),
                new RowWrite(kind, FleetTables.InstanceTags(tag.Key), tag.Name, json),
            ],
            cancellationToken
        );
}
