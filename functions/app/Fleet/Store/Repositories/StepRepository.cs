using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>The timelines of recoveries and operations.</summary>
public sealed class StepRepository(ITableStore store)
{
    private readonly TypedTable<RecoveryStepRecord> _recoverySteps = new(store, FleetTables.RecoverySteps);

    /// <summary>Writes a step of a recovery.</summary>
    public Task SaveAsync(RecoveryStepRecord step, CancellationToken cancellationToken) =>
        _recoverySteps.UpsertAsync(step.Uid, KeyOf(step), step, cancellationToken);

    /// <summary>Writes steps of one recovery together.</summary>
    public Task SaveAllAsync(IEnumerable<RecoveryStepRecord> steps, CancellationToken cancellationToken) =>
        _recoverySteps.WriteBatchAsync(
            [.. steps.Select(step => new RowWrite(WriteKind.Upsert, step.Uid, KeyOf(step), FleetJson.Write(step)))],
            cancellationToken
        );

    /// <summary>Removes a step that was recorded in advance.</summary>
    public Task RemoveAsync(RecoveryStepRecord step, CancellationToken cancellationToken) =>
        _recoverySteps.RemoveAsync(step.Uid, KeyOf(step), cancellationToken);

    /// <summary>Steps of a recovery, in order.</summary>
    public Task<List<RecoveryStepRecord>> ListAsync(string uid, CancellationToken cancellationToken) =>
        _recoverySteps.ListAsync(new RowRange(uid), cancellationToken);

    /// <summary>Ends the steps of a recovery whose process died in them. Pending webhook deliveries continue.</summary>
    public async Task EndInterruptedAsync(string uid, DateTimeOffset at, CancellationToken cancellationToken)
    {
        foreach (
            var step in (await ListAsync(uid, cancellationToken)).Where(s => s is { EndedAt: null, IsDelivery: false })
        )
        {
            await SaveAsync(step with { EndedAt = at, Error = RecoveryStepRecord.Interrupted }, cancellationToken);
        }
    }

    /// <summary>Removes recoveries or operations that have ended. Their steps go first: while the record is there, the next run finds them.</summary>
    internal async Task<int> PurgeEndedAsync<T>(
        TypedTable<T> records,
        Func<T, string?> uidOfEnded,
        DateTimeOffset before,
        int limit,
        CancellationToken cancellationToken
    )
        where T : class
    {
        var removed = 0;
        foreach (
            var row in await records
                .RowsAsync(FleetTables.OlderThan(records.Name, before, limit), cancellationToken)
                .ToListAsync(cancellationToken)
        )
        {
            if (uidOfEnded(row.Value) is not { } uid)
            {
                continue;
            }
            await _recoverySteps.PurgeAsync(new RowRange(uid), cancellationToken);
            removed += await records.DeleteAsync([row], cancellationToken);
        }

        return removed;
    }

    private static string KeyOf(RecoveryStepRecord step) =>
        FleetTables.Rising(step.StartedAt, $"{step.Step}-{step.Target}");
}
