using Ham4Db.Functions.Decisions;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>Recoveries, running and ended.</summary>
public sealed class RecoveryRepository(ITableStore store, StepRepository steps)
{
    private static readonly TimeSpan LongestOverlap = TimeSpan.FromHours(1);

    private readonly TypedTable<RecoveryRecord> _recoveries = new(store, FleetTables.Recoveries);

    /// <summary>Writes a recovery; for <see cref="ClusterEntity"/> alone.</summary>
    public Task SaveAsync(RecoveryRecord recovery, CancellationToken cancellationToken) =>
        _recoveries.UpsertAsync(FleetTables.Falling(recovery.StartedAt, recovery.Uid), recovery, cancellationToken);

    /// <summary>Recoveries, newest first.</summary>
    public IAsyncEnumerable<RecoveryRecord> ListAsync(CancellationToken cancellationToken) =>
        _recoveries.StreamAsync(cancellationToken);

    /// <summary>Recoveries that were opened within a time, both ends included, newest first.</summary>
    public IAsyncEnumerable<RecoveryRecord> ListAsync(
        DateTimeOffset from,
        DateTimeOffset until,
        CancellationToken cancellationToken
    ) => _recoveries.StreamAsync(FleetTables.Between(FleetTables.Recoveries, from, until), cancellationToken);

    /// <summary>A recovery; null when there is none of this id.</summary>
    public async Task<RecoveryRecord?> FindAsync(string uid, CancellationToken cancellationToken) =>
        await ListAsync(cancellationToken).FirstOrDefaultAsync(r => r.Uid == uid, cancellationToken);

    /// <summary>The record of a recovery by the time of its start; null when there is none.</summary>
    public Task<RecoveryRecord?> FindAsync(string uid, DateTimeOffset startedAt, CancellationToken cancellationToken) =>
        _recoveries.FindAsync(FleetTables.Falling(startedAt, uid), cancellationToken);

    /// <summary>Ends the open recoveries that a later one of their cluster has replaced, as a merge of stores leaves them.</summary>
    public async Task EndReplacedAsync(RecoveryRecord later, CancellationToken cancellationToken)
    {
        var replaced = await ListAsync(later.StartedAt - LongestOverlap, later.StartedAt, cancellationToken)
            .Where(one => one.ClusterId == later.ClusterId && one.Uid != later.Uid && one.EndedAt is null)
            .ToListAsync(cancellationToken);
        foreach (var open in replaced)
        {
            await steps.EndInterruptedAsync(open.Uid, later.StartedAt, cancellationToken);
            await SaveAsync(open.Abandon(later.StartedAt), cancellationToken);
        }
    }

    /// <summary>Removes recoveries that have ended, with their steps.</summary>
    /// <param name="before">Those that somebody has acknowledged go when they were opened before this time.</param>
    /// <param name="unacknowledgedBefore">The others go when they were opened before this time.</param>
    /// <param name="limit">Most rows of each of the two.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <returns>How many recoveries.</returns>
    public async Task<int> PurgeAsync(
        DateTimeOffset before,
        DateTimeOffset unacknowledgedBefore,
        int limit,
        CancellationToken cancellationToken
    ) =>
        await steps.PurgeEndedAsync(
            _recoveries,
            r => r.EndedAt is null ? null : r.Uid,
            unacknowledgedBefore,
            limit,
            cancellationToken
        )
        + await steps.PurgeEndedAsync(
            _recoveries,
            r => r.EndedAt is null || r.Acknowledgement is null ? null : r.Uid,
            before,
            limit,
            cancellationToken
        );
}
