using System.Collections.Concurrent;
using Ham4Db.Functions.Fleet;
using Microsoft.Extensions.Hosting;

namespace Ham4Db.Functions.Monitoring;

/// <summary>The shards that this process probes.</summary>
public sealed class ShardCoordinator(
    FleetStore store,
    BackgroundTasks background,
    ShardLeaseMonitor board,
    IShardQueue queue,
    Func<Shard, Prober> createProber,
    ManagerHeartbeats managers,
    LocalPrimary localPrimary,
    IHostApplicationLifetime lifetime,
    TimeProvider time,
    ThisManager self,
    ILogger<ShardCoordinator> logger
) : IDisposable
{
    private static readonly TimeSpan BalanceEvery = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PassAfter = TimeSpan.FromMilliseconds(300);

    private readonly ConcurrentDictionary<int, ShardWorker> _runs = new();
    private readonly SemaphoreSlim _taking = new(1, 1);
    private long? _balancedAt;

    /// <summary>Takes a shard if a message is not void and this process has no more than others. Ends when the process does not have it any more, or has it by a later message.</summary>
    public async Task RunAsync(ShardMessage message, DurableTaskClient client, CancellationToken cancellationToken)
    {
        if (message.Of != board.Count || message.Shard < 0 || message.Shard >= message.Of)
        {
            return;
        }
        if (await TakeAsync(message, client, cancellationToken) is not { } run)
        {
            return;
        }
        await run.FollowAsync(cancellationToken);
    }

    /// <summary>Whether this process has a shard, and has been able to say so lately.</summary>
    public bool Has(int shard) => _runs.TryGetValue(shard, out var run) && !run.Ended.IsCompleted && run.IsRenewed;

    /// <summary>Among managers that know each other: gives back what others are to have, because they have less, or because this manager cannot look after it.</summary>
    public void GiveBack()
    {
        if (!managers.IsShared || !managers.IsInTouch)
        {
            return;
        }
        background.Observe(localPrimary.LookAsync(lifetime.ApplicationStopping));
        var held = _runs.Values.Where(run => !run.Ended.IsCompleted).OrderBy(run => run.Index).ToList();
        foreach (var run in held.Where(run => run.SeesNothing && managers.MayOthersReach(run.Index)))
        {
            managers.LoseSight(run.Index);
            ShardLog.OutOfReach(logger, run.Index);
        }

        foreach (var run in held.Where(run => managers.IsForOthers(run.Index) || IsBetterPlacedElsewhere(run)))
        {
            run.Release();
        }

        if (_balancedAt is { } last && time.GetElapsedTime(last) < BalanceEvery)
        {
            return;
        }
        _balancedAt = time.GetTimestamp();
        // The first ones are kept: who has the very first is in charge, and that is not to change without need. What others could not reach would come back.
        foreach (
            var run in held.Where(run => !managers.IsLeftByOthers(run.Index) && !managers.IsAvoidedByOthers(run.Index))
                .Skip(ShardBalance.Share(board.Count, managers.Working.Count()))
                .Where(run => run.MayMove)
        )
        {
            run.Release();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _taking.Dispose();
        foreach (var run in _runs.Values)
        {
            run.Dispose();
        }
    }

    // Without the store no other manager would hear of the release.
    private bool IsBetterPlacedElsewhere(ShardWorker run) =>
        managers.PrefersOthers(run.Index) && run.MayMove && store.DetachedSince is null;

    // Where a shard's primary runs counts for more than an even share.
    private bool Takes(List<ShardLease> leases, ShardLease lease, ShardMessage message)
    {
        var isFree = !message.IsOffer && lease.Owner != self.Name;
        if (isFree && managers.PrefersOthers(message.Shard))
        {
            return message.Passes >= ShardBalance.MostPasses;
        }

        var living = managers.IsShared ? managers.Working.Count(manager => manager.Name != lease.Owner) : (int?)null;
        return (isFree && managers.IsAvoidedByOthers(message.Shard))
            || ShardBalance.Takes(leases, self.Name, message, living);
    }

    // One at a time: two messages at once would each see too few shards here.
    private async Task<ShardWorker?> TakeAsync(
        ShardMessage message,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        await _taking.WaitAsync(cancellationToken);
        try
        {
            var found = await store.ShardLeases.ListAsync(board.Count, cancellationToken);
            var (lease, version) = found
                .Where(row => row.Lease.Shard == message.Shard)
                .DefaultIfEmpty((ShardLease.Unowned(message.Shard), null))
                .First();
            if (!message.Fits(lease) || managers.IsForOthers(message.Shard))
            {
                return null;
            }
            if (!Takes([.. found.Select(row => row.Lease)], lease, message))
            {
                if (!message.IsOffer || message.Passes < ShardBalance.MostPasses)
                {
                    await queue.SendAsync(message with { Passes = message.Passes + 1 }, PassAfter, cancellationToken);
                }
                return null;
            }

            // No other manager has fewer shards, so this one keeps its own.
            if (_runs.TryGetValue(message.Shard, out var kept) && !kept.Ended.IsCompleted)
            {
                return kept;
            }
            kept?.Dispose();
            return await TakeAsync(lease, version, client, cancellationToken);
        }
        finally
        {
            _taking.Release();
        }
    }

    private async Task<ShardWorker?> TakeAsync(
        ShardLease lease,
        string? version,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        var (before, term) = (lease.Owner, lease.Term);
        while (true)
        {
            var taken = new ShardLease(lease.Shard, self.Name, term + 1, Beat: 0, time.GetUtcNow());
            if (await store.ShardLeases.TrySaveAsync(board.Count, taken, version, cancellationToken) is { } saved)
            {
                ShardLog.Taken(logger, lease.Shard, self.Name, before.Length > 0 ? before : "nobody");
                var shard = new Shard(lease.Shard, board.Count);
                var run = new ShardWorker(shard, taken, saved, createProber(shard), store, board, queue, time, logger);

                // The last owner may count as living for a few more seconds, and must not get a share.
                _balancedAt = time.GetTimestamp();
                _runs[lease.Shard] = run;
                background.Observe(run.RunAsync(client, lifetime.ApplicationStopping));
                return run;
            }

            // An owner that offers a shard goes on giving signs of life.
            (lease, version) = await store.ShardLeases.GetAsync(board.Count, lease.Shard, cancellationToken);
            if (lease.Term != term || lease.Owner != before)
            {
                return null;
            }
        }
    }
}
