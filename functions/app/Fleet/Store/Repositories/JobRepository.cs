using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>Drills, and scheduled switchovers and rolling restarts.</summary>
public sealed class JobRepository(ITableStore store)
{
    private readonly TypedTable<Job> _jobs = new(store, FleetTables.Jobs);

    /// <summary>Those of all clusters.</summary>
    public Task<List<Job>> ListAsync(CancellationToken cancellationToken) => _jobs.ListAsync(cancellationToken);

    /// <summary>Those of one cluster, the latest first.</summary>
    public async Task<List<Job>> ListAsync(string clusterId, CancellationToken cancellationToken) =>
        [
            .. (await ListAsync(cancellationToken))
                .Where(job => job.ClusterId == clusterId)
                .OrderByDescending(job => job.At),
        ];

    /// <summary>One job; null if there is none.</summary>
    public Task<Job?> FindAsync(string uid, CancellationToken cancellationToken) =>
        _jobs.FindAsync(uid, cancellationToken);

    /// <summary>Creates or changes a job. The change is applied again if another writer was faster.</summary>
    /// <returns>The result of the change; null, which stores nothing, if it does not apply.</returns>
    public Task<Job?> ChangeAsync(string uid, Func<Job?, Job?> change, CancellationToken cancellationToken) =>
        _jobs.ChangeAsync(uid, change, cancellationToken);

    /// <summary>Removes the jobs that ended before a time, except the latest drill of each known cluster.</summary>
    public async Task<int> PurgeAsync(
        IReadOnlySet<string> known,
        DateTimeOffset before,
        int limit,
        CancellationToken cancellationToken
    )
    {
        var kept = (await ListAsync(cancellationToken))
            .Where(job => job.Drill is not null && known.Contains(job.ClusterId))
            .GroupBy(job => job.ClusterId, (_, drills) => drills.MaxBy(job => job.At)!.Uid)
            .ToHashSet();
        return await _jobs.PurgeAsync(job => job.EndedAt < before && !kept.Contains(job.Uid), limit, cancellationToken);
    }
}
