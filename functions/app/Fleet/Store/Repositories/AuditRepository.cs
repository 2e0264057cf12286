using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>The audit log.</summary>
public sealed class AuditRepository(ITableStore store, Random random)
{
    private readonly TypedTable<AuditRecord> _audit = new(store, FleetTables.Audit);

    /// <summary>Writes an audit record.</summary>
    public Task AddAsync(AuditRecord record, CancellationToken cancellationToken)
    {
        var (row, json) = (FleetTables.Falling(record.At, random.NewId()[..8]), FleetJson.Write(record));
        string[] partitions = record.Instance is { } key
            ? [FleetTables.Audit, FleetTables.InstanceAudit(key)]
            : [FleetTables.Audit];
        return _audit.WriteBatchAsync(
            [.. partitions.Select(partition => new RowWrite(WriteKind.Upsert, partition, row, json))],
            cancellationToken
        );
    }

    /// <summary>Audit records, newest first.</summary>
    /// <param name="instance">Of this instance; null for all.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public IAsyncEnumerable<AuditRecord> ListAsync(InstanceKey? instance, CancellationToken cancellationToken) =>
        _audit.StreamAsync(
            new RowRange(instance is { } key ? FleetTables.InstanceAudit(key) : FleetTables.Audit),
            cancellationToken
        );

    /// <summary>Removes audit records that are older than a time.</summary>
    /// <returns>How many.</returns>
    public async Task<int> PurgeAsync(DateTimeOffset before, int limit, CancellationToken cancellationToken)
    {
        var rows = await _audit
            .RowsAsync(FleetTables.OlderThan(FleetTables.Audit, before, limit), cancellationToken)
            .ToListAsync(cancellationToken);
        var copies = rows.Select(row => (row.Value.Instance, row.Key))
            .Where(copy => copy.Instance is not null)
            .Select(copy => new RowWrite(WriteKind.Delete, FleetTables.InstanceAudit(copy.Instance!.Value), copy.Key));
        // The copies first: while the record is there, the next run finds them.
        await _audit.WriteBatchAsync([.. copies], cancellationToken);
        return await _audit.DeleteAsync(rows, cancellationToken);
    }
}
