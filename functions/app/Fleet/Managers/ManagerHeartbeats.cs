using Ham4Db.Functions.Configuration;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>
/// The managers that share this store. Each writes a heartbeat every second and watches the others'. That knowledge is unreliable while a manager cannot read the store
/// itself: it then treats no manager as lost.
/// </summary>
public sealed class ManagerHeartbeats(
    FleetStore store,
    ThisManager self,
    PrimarySuspicions suspicions,
    OwnCertificates certificates,
    SharedKeys keys,
    DataDiskCheck disk,
    KnownManagers known,
    LocalPrimary localPrimary,
    OwnDelay delay,
    ShardLeaseMonitor leases,
    Ham4DbOptions options,
    TimeProvider time,
    ILogger<ManagerHeartbeats> logger
)
{
    /// <summary>A manager that is not heard for so long is taken for gone.</summary>
    public static readonly TimeSpan Silence = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan BeatEvery = TimeSpan.FromMilliseconds(900);
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ForgetAfter = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan MissingAfter = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ForgetMissingAfter = TimeSpan.FromDays(7);
    private static readonly TimeSpan LongestStep = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan OutOfReachFor = TimeSpan.FromMinutes(10);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Seen> _seen = new(StringComparer.Ordinal);
    private readonly LatestBeats _latest = new();
    private readonly Dictionary<int, long> _outOfReach = [];
    private readonly DateTimeOffset _started = time.GetUtcNow();
    private readonly long _startTimestamp = time.GetTimestamp();
    private Task _beating = Task.CompletedTask;
    private long? _beganAt;
    private long? _lookedAt;
    private DateTimeOffset? _lookedWithout;
    private string? _logged;
    private long _beat;
    private volatile bool _isDiskFull;

    /// <summary>For how long this manager has been running.</summary>
    public TimeSpan Uptime => time.GetElapsedTime(_startTimestamp);

    /// <summary>Whether others may share the store.</summary>
    public bool IsShared => self.IsOneOfSeveral;

    /// <summary>This manager in what all read; empty where it has its store for itself.</summary>
    public string Name => IsShared ? self.Name : "";

    /// <summary>What people call this process: the manager's name, or the machine's where there is but one.</summary>
    public string ProcessName => IsShared ? self.Name : Environment.MachineName;

    /// <summary>Managers that live, this one included, by name; empty until the store was read.</summary>
    public IReadOnlyList<ManagerRecord> Living
    {
        get
        {
            lock (_lock)
            {
                return
                [
                    .. _seen
                        .Values.Where(seen => seen.Record is not null && IsLiving(seen))
                        .Select(seen => seen.Record!)
                        .OrderBy(record => record.Name, StringComparer.Ordinal),
                ];
            }
        }
    }

    /// <summary>The living managers that can recover a cluster, and that therefore share the fleet.</summary>
    public IEnumerable<ManagerRecord> Working => Living.Where(manager => !manager.IsDiskFull);

    /// <summary>When this or another manager last returned to the store, by the monotonic clock; null if none has.</summary>
    public DateTimeOffset? LastReturn { get; private set; }

    /// <summary>How many managers lived when this one last read the shared store; null if it never has.</summary>
    public int? CountWithStore { get; private set; }

    /// <summary>The managers that have fallen silent without stopping, and that no other one has replaced.</summary>
    public IReadOnlyList<ManagerRecord> Missing
    {
        get
        {
            lock (_lock)
            {
                var isKnown = IsInTouch && store.DetachedSince is null;
                return
                [
                    .. _seen
                        .Values.Where(seen => isKnown && IsSilentFor(seen, MissingAfter) && !IsReplaced(seen.Record!))
                        .Select(seen => seen.Record!)
                        .Where(record => !IsRemoved(record))
                        .OrderBy(record => record.Name, StringComparer.Ordinal),
                ];
            }
        }
    }

    /// <summary>Whether the store has answered lately. While it does not, others may have taken over what this one had.</summary>
    public bool IsInTouch
    {
        get
        {
            // What the copy said of others means nothing when the store is back, and the other way round.
            lock (_lock)
            {
                return !IsShared
                    || (
                        _lookedAt is { } looked
                        && time.GetElapsedTime(looked) < Fresh
                        && _lookedWithout == store.DetachedSince
                    );
            }
        }
    }

    /// <summary>Gives a sign of life and looks at the others', unless that was done within the last second.</summary>
    public void Beat(CancellationToken cancellationToken)
    {
        if (!IsShared)
        {
            return;
        }
        lock (_lock)
        {
            if (!_beating.IsCompleted || (_beganAt is { } last && time.GetElapsedTime(last) < BeatEvery))
            {
                return;
            }
            _beganAt = time.GetTimestamp();
            _beating = Task.Run(() => BeatAsync(cancellationToken), cancellationToken);
        }
    }

    /// <summary>Whether others continue a manager's work, because it is silent or cannot record its next step.</summary>
    public bool IsGone(string name)
    {
        if (name.Length == 0 || name == Name || !IsInTouch)
        {
            return false;
        }
        // Without the store no heartbeat arrives, so the other managers get time to finish their work.
        if (store.DetachedSince is { } since && time.GetUtcNow() - since < LongestStep)
        {
            return false;
        }
        lock (_lock)
        {
            // One that is not in the store may have come a moment ago.
            if (!_seen.TryGetValue(name, out var seen))
            {
                seen = _seen[name] = new Seen(Record: null, time.GetTimestamp());
            }
            return !IsLiving(seen) || (seen.Record is { IsDiskFull: true } && !_isDiskFull);
        }
    }

    /// <summary>Notes that this manager reaches nothing of a shard.</summary>
    public void LoseSight(int shard)
    {
        lock (_lock)
        {
            _outOfReach[shard] = time.GetTimestamp();
        }
    }

    /// <summary>Whether this manager cannot look after a shard, and another one may be able to.</summary>
    public bool IsForOthers(int shard)
    {
        lock (_lock)
        {
            var isOutOfReach =
                _outOfReach.TryGetValue(shard, out var since) && time.GetElapsedTime(since) < OutOfReachFor;
            return (isOutOfReach || _isDiskFull) && MayOthersReach(shard);
        }
    }

    /// <summary>Whether there is another working manager that has not said that it cannot reach a shard either.</summary>
    public bool MayOthersReach(int shard) =>
        Working.Any(manager => manager.Name != Name && !manager.OutOfReach.Contains(shard));

    /// <summary>Whether another manager has said that it reaches nothing of a shard.</summary>
    public bool IsLeftByOthers(int shard) =>
        Living.Any(manager => manager.Name != Name && manager.OutOfReach.Contains(shard));

    /// <summary>Whether this manager's host runs a primary of a shard, and a manager that is better placed could take it.</summary>
    public bool PrefersOthers(int shard) =>
        localPrimary.ShardAmong(leases.Count) == shard
        && Working.Any(manager =>
            manager.Address != self.Address
            && manager.ShardOfLocalPrimary != shard
            && !manager.OutOfReach.Contains(shard)
        );

    /// <summary>Whether another manager's host runs a primary of a shard.</summary>
    public bool IsAvoidedByOthers(int shard) =>
        Living.Any(manager => manager.Name != Name && manager.ShardOfLocalPrimary == shard);

    /// <summary>Says that this manager ends. What it did others need not wait for.</summary>
    public async Task LeaveAsync(CancellationToken cancellationToken)
    {
        if (!IsShared)
        {
            return;
        }
        await _beating.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        try
        {
            await store.Managers.RemoveAsync(Name, cancellationToken);
        }
        catch (Exception exception) when (exception is OperationCanceledException or StoreUnavailableException)
        {
            // Others see it by themselves, a little later.
        }
    }

    /// <summary>
    /// The row of a manager's previous process looks alive for a few seconds, and again whenever the store returns.
    /// Both processes have used the same clock.
    /// </summary>
    internal static int CountWithoutPredecessors(IReadOnlyList<ManagerRecord> living) =>
        living.Count(manager =>
            !living.Any(other =>
                other.Name != manager.Name && other.Address == manager.Address && manager.At < other.StartedAt
            )
        );

    // A restore of the store brings back the heartbeat of a manager that was removed later.
    private bool IsRemoved(ManagerRecord manager) =>
        options.Stored.Hosts.Any(host =>
            host is { IsManager: true, RemovedAt: not null } && host.ManagerUrl == manager.Address.TrimEnd('/')
        );

    private bool IsLiving(Seen seen) => time.GetElapsedTime(seen.Since) < Silence;

    private async Task BeatAsync(CancellationToken cancellationToken)
    {
        try
        {
            var without = store.DetachedSince;
            await SaveAsync(suspicions.AddTo(Describe()), without, cancellationToken);
            var began = time.GetTimestamp();
            var found = await store.Managers.ListAsync(cancellationToken);
            if (without != store.DetachedSince)
            {
                return;
            }
            Take(found, began, without);
            store.AllowsUnloggedRows = without is null && found.All(manager => manager.ReadsUnloggedRows);
            if (without is null)
            {
                var living = Living;
                CountWithStore = CountWithoutPredecessors(living);
                var working = living.Where(manager =>
                    !manager.IsDiskFull && (manager.Name == Name || manager.Address != self.Address)
                );
                known.Keep([
                    .. working.Select(one => new KnownManager(one.Address, leases.FindShardsWithStore(one.Name))),
                ]);
            }

            suspicions.BeginChecking(Living.Where(manager => manager.Name != Name), cancellationToken);
            foreach (var gone in found.Where(manager => IsForgotten(manager.Name)))
            {
                await store.Managers.RemoveAsync(gone.Name, cancellationToken);
            }
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            ManagerLog.NotHeard(logger, exception);
        }
    }

    // Any news is logged, or the store's next primary would show an old suspicion again.
    private async Task SaveAsync(ManagerRecord record, DateTimeOffset? without, CancellationToken cancellationToken)
    {
        var news = FleetJson.Write(record with { Beat = 0, At = default });
        if (store.AllowsUnloggedRows && news == _logged)
        {
            await store.Managers.TryBeatAsync(
                FleetTables.Managers,
                record.Name,
                record,
                version: null,
                cancellationToken
            );
            return;
        }

        _logged = null;
        await store.Managers.SaveAsync(record, cancellationToken);
        _logged = without is null && store.DetachedSince is null ? news : null;
    }

    /// <summary>This manager's next sign of life.</summary>
    internal ManagerRecord Describe()
    {
        _isDiskFull = disk.WhyNotLately() is not null;
        lock (_lock)
        {
            foreach (var over in _outOfReach.Where(shard => time.GetElapsedTime(shard.Value) >= OutOfReachFor).ToList())
            {
                _outOfReach.Remove(over.Key);
            }
            return new ManagerRecord(Name, self.Address, ++_beat, time.GetUtcNow())
            {
                StartedAt = _started,
                ReadsUnloggedRows = true,
                HoldsElections = true,
                Running = Math.Max(1, Living.Count),
                IsDiskFull = _isDiskFull,
                IsOverloaded = delay.IsLasting,
                Settings = keys.Digests,
                ExpiringCertificates = certificates.FindExpiring(),
                Version = typeof(ManagerHeartbeats).Assembly.GetName().Version?.ToString(3) ?? "",
                ShardOfLocalPrimary = localPrimary.ShardAmong(leases.Count),
                OutOfReach = [.. _outOfReach.Keys.Order()],
            };
        }
    }

    private void Take(IReadOnlyList<ManagerRecord> found, long began, DateTimeOffset? without)
    {
        lock (_lock)
        {
            if (_lookedWithout != without)
            {
                _seen.Clear();
            }
            (_lookedAt, _lookedWithout) = (began, without);
            foreach (var manager in _latest.Date(found, isComplete: without is null))
            {
                var isKnown = _seen.TryGetValue(manager.Name, out var before) && before.Record is not null;
                if (isKnown && before!.Record!.Beat == manager.Beat)
                {
                    if (!IsLiving(before) && !before.IsTold)
                    {
                        _seen[manager.Name] = before with { IsTold = true };
                        ManagerLog.Silent(logger, manager.Name, manager.Address, Silence.TotalSeconds);
                    }

                    continue;
                }

                if (!isKnown && manager.Name != Name)
                {
                    ManagerLog.Seen(logger, manager.Name, manager.Address);
                }
                if (!isKnown || !IsLiving(before!))
                {
                    LastReturn = time.GetSteadyNow();
                }

                _seen[manager.Name] = new Seen(manager, began);
            }

            // A manager that has left has recorded that itself.
            foreach (
                var left in _seen
                    .Where(seen => seen.Value.Record is not null && found.All(manager => manager.Name != seen.Key))
                    .Select(seen => seen.Key)
                    .ToList()
            )
            {
                _seen.Remove(left);
            }
        }
    }

    private bool IsForgotten(string name)
    {
        lock (_lock)
        {
            return _seen.TryGetValue(name, out var seen) && IsSilentFor(seen, RetentionOf(seen.Record));
        }
    }

    // A replaced manager goes early, or it would be missing again whenever another one restarts.
    private TimeSpan RetentionOf(ManagerRecord? manager) =>
        manager switch
        {
            null or { Running: 0 } or { Address: "" } => ForgetAfter,
            _ when IsReplaced(manager) => MissingAfter,
            _ => ForgetMissingAfter,
        };

    // A manager gets a new name at each start, and in a container a new address too.
    private bool IsReplaced(ManagerRecord manager) =>
        manager.Address.Length == 0
        || Living.Count >= manager.Running
        || Living.Any(other => other.Address == manager.Address);

    private bool IsSilentFor(Seen seen, TimeSpan silence) =>
        seen.Record is not null && time.GetElapsedTime(seen.Since) > silence;

    /// <param name="Record">What it last wrote; null for one that is not in the store.</param>
    /// <param name="Since">Timestamp at which that was first seen.</param>
    private sealed record Seen(ManagerRecord? Record, long Since)
    {
        public bool IsTold { get; init; }
    }
}
