using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Work;

/// <summary>Removes what is older than <see cref="Ham4DbOptions.AuditPurgeDays"/>, and what belongs to instances and clusters that are not known any more. May be stopped anywhere and run again.</summary>
public sealed class Purge(FleetStore store, Ham4DbOptions options, TimeProvider time, ILogger<Purge> logger)
{
    /// <summary>Unacknowledged records are kept this many times as long, but not forever, because some teams never acknowledge any.</summary>
    public const int UnacknowledgedFactor = 10;

    /// <summary>Removes what is old.</summary>
    /// <param name="limit">Most rows of each kind; the next run goes on.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <returns>How many rows were removed.</returns>
    public async Task<int> RunAsync(int limit, CancellationToken cancellationToken)
    {
        var before = time.GetUtcNow().AddDays(-options.AuditPurgeDays);
        var directory = await store.Directory.GetAsync(cancellationToken);
        var instances = directory.Select(entry => entry.Key).ToHashSet();
        var clusters = directory.Select(entry => entry.ClusterId).ToHashSet();
        (string Kind, Func<Task<int>> RunAsync)[] kinds =
        [
            ("audit", () => store.Audit.PurgeAsync(before, limit, cancellationToken)),
            ("recoveries", () =>
                store.Recoveries.PurgeAsync(
                    before,
                    time.GetUtcNow().AddDays(-options.AuditPurgeDays * UnacknowledgedFactor),
                    limit,
                    cancellationToken
                )
            ),
            ("operations", () => store.Operations.PurgeAsync(before, limit, cancellationToken)),
            ("accepted operations", () => store.Accepted.PurgeAsync(before, limit, cancellationToken)),
            ("calls", () => store.Calls.PurgeAsync(IsExpired, limit, cancellationToken)),
            ("detections", () => store.Detections.PurgeAsync(before, limit, cancellationToken)),
            ("analysis changes", () => store.AnalysisChanges.PurgeAsync(before, limit, cancellationToken)),
            ("topology history", () => PurgeHistoryAsync(clusters, before, limit, cancellationToken)),
            ("failed webhook deliveries", () => store.Deliveries.PurgeAsync(before, limit, cancellationToken)),
            ("tags", () => store.Tags.PurgeAsync(instances, limit, cancellationToken)),
            ("agents", () => PurgeAgentsAsync(limit, cancellationToken)),
            ("pools", () => PurgePoolsAsync(cancellationToken)),
            ("maintenance", () => PurgeMaintenanceAsync(cancellationToken)),
            ("keys of primaries", () => PurgePrimaryKeysAsync(clusters, cancellationToken)),
            ("rolling restarts", () =>
                store.Restarts.PurgeAsync(restart => !clusters.Contains(restart.ClusterId), limit, cancellationToken)
            ),
            ("jobs", () => PurgeJobsAsync(clusters, before, limit, cancellationToken)),
            ("routes", () => store.Routes.PurgeAsync(clusters, limit, cancellationToken)),
            ("decisions", () => PurgeDecisionsAsync(clusters, before, limit, cancellationToken)),
        ];
        var removed = 0;
        foreach (var (kind, run) in kinds)
        {
            removed += await TryAsync(kind, run);
        }
        return removed;
    }

    /// <summary>Removes orchestrations that have ended and are old.</summary>
    public async Task RunAsync(DurableTaskClient client, CancellationToken cancellationToken) =>
        await client.PurgeAllInstancesAsync(
            new PurgeInstancesFilter(CreatedTo: time.GetUtcNow().AddDays(-options.AuditPurgeDays)),
            cancellationToken
        );

    // A row that cannot be read must not keep all others.
    private async Task<int> TryAsync(string kind, Func<Task<int>> run)
    {
        try
        {
            var removed = await run();
            if (removed > 0)
            {
                RetentionLog.Purged(logger, removed, kind);
            }
            return removed;
        }
        catch (Exception exception) when (exception is not OperationCanceledException and not StoreUnavailableException)
        {
            RetentionLog.NotPurged(logger, exception, kind);
            return 0;
        }
    }

    private async Task<int> PurgeHistoryAsync(
        HashSet<string> clusters,
        DateTimeOffset before,
        int limit,
        CancellationToken cancellationToken
    )
    {
        var removed = 0;
        foreach (
            var head in (await store.TopologyHistory.ListHeadsAsync(cancellationToken)).Where(head =>
                head.FirstAt < before
            )
        )
        {
            if (removed >= limit)
            {
                break;
            }
            if (head.LastAt < before && !clusters.Contains(head.ClusterId))
            {
                removed += await store.TopologyHistory.RemoveAsync(head.ClusterId, limit, cancellationToken);
                continue;
            }

            var (rows, firstAt) = await store.TopologyHistory.PurgeAsync(
                head.ClusterId,
                before,
                limit,
                cancellationToken
            );
            removed += rows;
            if (firstAt > head.FirstAt && rows < limit)
            {
                await MoveFirstAsync(head.ClusterId, firstAt.Value, cancellationToken);
            }
        }

        return removed;
    }

    private async Task MoveFirstAsync(string clusterId, DateTimeOffset firstAt, CancellationToken cancellationToken)
    {
        if (await store.TopologyHistory.FindHeadAsync(clusterId, cancellationToken) is { } head)
        {
            await store.TopologyHistory.SaveHeadAsync(head with { FirstAt = firstAt }, cancellationToken);
        }
    }

    private bool IsExpired(IdempotentCall call) => call.At + IdempotentCall.Retention < time.GetUtcNow();

    private async Task<int> PurgeAgentsAsync(int limit, CancellationToken cancellationToken)
    {
        var before = time.GetUtcNow().AddHours(-options.UnseenAgentForgetHours);

        // A manager that dies while it waits for a lease leaves its hold behind.
        await store.AgentHolds.PurgeAsync(hold => hold.Until < before, limit, cancellationToken);
        return await store.Agents.PurgeAsync(agent => agent.SeenAt < before, limit, cancellationToken);
    }

    // The latest drill of a cluster stays, because the check reports it.
    private async Task<int> PurgeJobsAsync(
        HashSet<string> clusters,
        DateTimeOffset before,
        int limit,
        CancellationToken cancellationToken
    )
    {
        var kept = (await store.Jobs.ListAsync(cancellationToken))
            .Where(job => job.Drill is not null && clusters.Contains(job.ClusterId))
            .GroupBy(job => job.ClusterId, (_, drills) => drills.MaxBy(job => job.At)!.Uid)
            .ToHashSet();
        return await store.Jobs.PurgeAsync(
            job => job.EndedAt < before && !kept.Contains(job.Uid),
            limit,
            cancellationToken
        );
    }

    private async Task<int> PurgePoolsAsync(CancellationToken cancellationToken)
    {
        var since = time.GetUtcNow().AddMinutes(-options.InstancePoolExpiryMinutes);
        var over = (await store.Pools.ListAsync(cancellationToken)).Where(pool => pool.SubmittedAt <= since).ToList();
        foreach (var pool in over)
        {
            await store.Pools.RemoveAsync(pool.Name, cancellationToken);
        }
        return over.Count;
    }

    // What is in force goes with its decision; here goes what a process left behind that died while it decided.
    private async Task<int> PurgeMaintenanceAsync(CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        var over = (await store.Maintenance.ListAsync(cancellationToken))
            .Where(maintenance => !maintenance.IsActive(now))
            .ToList();
        foreach (var maintenance in over)
        {
            await store.Maintenance.RemoveAsync(maintenance.Id, cancellationToken);
        }
        return over.Count;
    }

    private async Task<int> PurgePrimaryKeysAsync(HashSet<string> clusters, CancellationToken cancellationToken)
    {
        var orphans = (await store.PrimaryEndpoints.ListAsync(cancellationToken))
            .Where(row => !clusters.Contains(row.ClusterId))
            .ToList();
        foreach (var row in orphans)
        {
            await store.PrimaryEndpoints.RemoveAsync(row, cancellationToken);
        }
        return orphans.Count;
    }

    private async Task<int> PurgeDecisionsAsync(
        HashSet<string> clusters,
        DateTimeOffset before,
        int limit,
        CancellationToken cancellationToken
    )
    {
        var orphans = await store
            .States.ListAsync(cancellationToken)
            .Where(decided => !clusters.Contains(decided.ClusterId) && IsOver(decided.State, before))
            .Select(decided => decided.ClusterId)
            .Take(limit)
            .ToListAsync(cancellationToken);
        foreach (var clusterId in orphans)
        {
            var (state, version) = await store.States.GetVersionedAsync(clusterId, cancellationToken);
            if (version is not null && IsOver(state, before))
            {
                await store.States.TryRemoveAsync(clusterId, version, cancellationToken);
            }
        }

        return orphans.Count;
    }

    // An epoch is needed for as long as something of what had it may still be on its way.
    private static bool IsOver(ClusterState state, DateTimeOffset before) =>
        state
            is {
                ActiveRecovery: null,
                ActiveOperation: null,
                Downtimes.Count: 0,
                Maintenance.Count: 0,
                PromotionRules.Count: 0,
                AreRecoveriesDisabled: false,
            }
        && !(state.LastRecovery?.EndedAt >= before)
        && !(state.LastOperation?.EndedAt >= before);
}
