using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Fleet;

/// <summary>
/// Watches the leases and requests a new owner for one that has none, or whose owner's heartbeat has stopped. Every process that probes does so: whichever dies,
/// others see it.
/// </summary>
public sealed class ShardLeaseMonitor(
    FleetStore store,
    IShardQueue queue,
    ThisManager self,
    Ham4DbOptions options,
    TimeProvider time,
    ILogger<ShardLeaseMonitor> logger
)
{
    /// <summary>An owner that is silent for this long is treated as dead. With the delay of a message and 5 s between probes, no server goes unprobed for more than 10 s.</summary>
    public static readonly TimeSpan Dead = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(900);
    private static readonly TimeSpan AskAgain = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();
    private readonly Dictionary<int, Seen> _seen = [];
    private Task _looking = Task.CompletedTask;
    private long? _lookedAt;
    private volatile string _lead = "";
    private volatile ShardLease[] _withStore = [];

    /// <summary>Who probes the first shard: among managers that share a store, that one is in charge of what is to be done once.</summary>
    public string Lead => _lead;

    /// <summary>How many shards there are. Managers that share a store share the fleet too, without a word in their configuration.</summary>
    public int Count => self.IsOneOfSeveral && options.ProbeShards == 1 ? ThisManager.Shards : options.ProbeShards;

    /// <summary>Ends with the latest look.</summary>
    public Task Looked
    {
        get
        {
            lock (_lock)
            {
                return _looking;
            }
        }
    }

    /// <summary>The shards that a manager had when this one last read the shared store.</summary>
    public IReadOnlyList<int> FindShardsWithStore(string manager) =>
        [.. _withStore.Where(lease => lease.Owner == manager).Select(lease => lease.Shard).Order()];

    /// <summary>Begins a look, unless one was begun within the last second.</summary>
    public void Look(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (!_looking.IsCompleted || (_lookedAt is { } last && time.GetElapsedTime(last) < LookEvery))
            {
                return;
            }
            _lookedAt = time.GetTimestamp();
            _looking = Task.Run(() => LookAsync(cancellationToken), cancellationToken);
        }
    }

    /// <summary>Sends for a new owner of each shard of a process that has ended. A renewal makes the message void.</summary>
    public async Task ExpireAsync(string owner, CancellationToken cancellationToken)
    {
        try
        {
            var rows = await store.ShardLeases.ListAsync(Count, cancellationToken);
            foreach (var lease in rows.Select(row => row.Lease).Where(lease => lease.Owner == owner))
            {
                await queue.SendAsync(
                    new ShardMessage(lease.Shard, Count, lease.Term, lease.Beat),
                    TimeSpan.Zero,
                    cancellationToken
                );
            }
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            ShardLog.LookFailed(logger, exception);
        }
    }

    private async Task LookAsync(CancellationToken cancellationToken)
    {
        try
        {
            var leases = (await store.ShardLeases.ListAsync(Count, cancellationToken))
                .Select(found => found.Lease)
                .ToDictionary(lease => lease.Shard);
            _lead = leases.GetValueOrDefault(0)?.Owner ?? "";
            _withStore = store.DetachedSince is null ? [.. leases.Values] : _withStore;
            for (var shard = 0; shard < Count; shard++)
            {
                await LookAtAsync(leases.GetValueOrDefault(shard) ?? ShardLease.Unowned(shard), cancellationToken);
            }
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            ShardLog.LookFailed(logger, exception);
        }
    }

    private async Task LookAtAsync(ShardLease lease, CancellationToken cancellationToken)
    {
        if (!_seen.TryGetValue(lease.Shard, out var seen) || seen.Term != lease.Term || seen.Beat != lease.Beat)
        {
            seen = _seen[lease.Shard] = new Seen(lease.Term, lease.Beat, time.GetTimestamp(), AskedAt: null);
        }
        // The lead may have been handed to this manager.
        var isNewHere = self.IsOneOfSeveral && lease.Beat == 0 && lease.Owner == self.Name && seen.AskedAt is null;
        var left = lease.Owner.Length == 0 || isNewHere ? TimeSpan.Zero : Dead - time.GetElapsedTime(seen.Since);
        // A look that comes a moment early would cost a second: its message waits instead, and a sign of life makes it void. Azure's queues count whole seconds.
        if (left > (self.IsOneOfSeveral ? LookEvery / 2 : TimeSpan.Zero))
        {
            return;
        }
        if (seen.AskedAt is { } asked && time.GetElapsedTime(asked) < AskAgain)
        {
            return;
        }
        if (lease.Owner.Length > 0 && !isNewHere && seen.AskedAt is null)
        {
            ShardLog.OwnerSilent(logger, lease.Shard, lease.Owner, Dead.TotalSeconds);
        }
        _seen[lease.Shard] = seen with { AskedAt = time.GetTimestamp() };
        await queue.SendAsync(
            new ShardMessage(lease.Shard, Count, lease.Term, lease.Beat),
            left > TimeSpan.Zero ? left : TimeSpan.Zero,
            cancellationToken
        );
    }

    private sealed record Seen(long Term, long Beat, long Since, long? AskedAt);
}
