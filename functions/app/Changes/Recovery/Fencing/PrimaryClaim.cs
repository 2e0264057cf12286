using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Changes;

/// <summary>The <see cref="PrimaryLock"/> of one step: being taken, held, and given back when it is disposed.</summary>
public sealed class PrimaryClaim : IAsyncDisposable
{
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PingTimeout = TimeSpan.FromMilliseconds(500);

    private readonly EpochTicket _ticket;
    private readonly LockQuorum _quorum;
    private readonly EngineRegistry _engines;
    private readonly SupersededSessions _superseded;
    private readonly BackgroundTasks _background;
    private readonly TimeProvider _time;
    private readonly Random _random;
    private readonly CancellationTokenSource _end;
    private readonly Task<bool> _taking;
    private IReadOnlyList<InstanceLock> _locks = [];
    private IReadOnlyList<InstanceLock> _counted = [];
    private long _confirmed;
    private int _known;

    internal PrimaryClaim(
        EpochTicket ticket,
        LockQuorum quorum,
        Task<ClusterLocks> locks,
        bool givesWay,
        EngineRegistry engines,
        SupersededSessions superseded,
        BackgroundTasks background,
        TimeProvider time,
        Random random,
        CancellationToken cancellationToken
    )
    {
        _random = random;
        _ticket = ticket;
        _quorum = quorum;
        _engines = engines;
        _superseded = superseded;
        _background = background;
        _time = time;
        _end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _taking = TakeAsync(locks, givesWay, cancellationToken);
    }

    /// <summary>The instances that answered when it was taken.</summary>
    public IEnumerable<InstanceKey> Living => _locks.Where(s => !s.IsOut).Select(s => s.Key);

    /// <summary>Returns when it is held.</summary>
    /// <returns>Whether another manager held it meanwhile, so that earlier observations may be outdated.</returns>
    /// <exception cref="RecoverySupersededException">Another manager holds it and does not release it in time; the message names that manager.</exception>
    public Task<bool> TakenAsync() => _taking;

    /// <summary>Confirms, right before the change, that the claim is still held. Servers are queried only if this process may have paused.</summary>
    /// <exception cref="InstanceOperationException">It was lost.</exception>
    public async Task EnsureAsync(CancellationToken cancellationToken)
    {
        var isFresh = _time.GetElapsedTime(Volatile.Read(ref _confirmed)) < FailoverTimeouts.LockConfirmationAge;
        if (isFresh && IsTaken)
        {
            return;
        }
        var held = await ConfirmAsync();
        if (IsQuorum(held, _counted.Count))
        {
            return;
        }
        // Where a server has died it is no loss that its lock is gone with it.
        var others = await CountAsync(
            _counted.Where(s => !s.IsHeld).Select(s => MayLiveAsync(s.Key, cancellationToken)),
            enough: int.MaxValue
        );
        if (!IsQuorum(held, held + others))
        {
            throw new InstanceOperationException(
                $"The locks '{PrimaryLock.Name}' of this recovery were lost: it stalled for too long, and another manager may have changed the primary since."
            );
        }
    }

    /// <summary>Whether a server promptly confirms that its lock has been held without interruption.</summary>
    public async Task<bool> IsHeldOnAsync(InstanceKey key)
    {
        if (_locks.FirstOrDefault(s => s.Key == key) is not { IsHeld: true } held)
        {
            return false;
        }
        var asking = held.IsStillHeldAsync(CancellationToken.None);
        await Task.WhenAny(asking, Task.Delay(FailoverTimeouts.Probe, _time, CancellationToken.None));
        return asking.IsCompleted && await asking;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        // A server that hangs is not waited for.
        await Task.WhenAny(LeaveAsync(), Task.Delay(ReleaseTimeout, _time, CancellationToken.None));
    }

    private bool IsTaken => IsQuorum(_locks.Count(s => s.IsHeld), _locks.Count(s => !s.IsOut));

    private bool IsQuorum(int held, int living) => held >= _quorum.Needed(living, _known);

    private async Task<bool> MayLiveAsync(InstanceKey key, CancellationToken cancellationToken) =>
        (await _engines.For(key).PingAsync(key, PingTimeout, cancellationToken)).Failure?.Kind
        != ProbeFailureKind.Refused;

    private static async Task<int> CountAsync(IEnumerable<Task<bool>> asked, int enough)
    {
        var (count, open) = (0, asked.ToList());
        while (count < enough && open.Count > 0)
        {
            var answered = await Task.WhenAny(open);
            open.Remove(answered);
            if (await answered)
            {
                count++;
            }
        }

        return count;
    }

    private async Task<bool> TakeAsync(Task<ClusterLocks> locks, bool givesWay, CancellationToken cancellationToken)
    {
        (_locks, _known) = await locks;
        List<Task> opening = [.. _locks.Select(s => s.OpenAsync(cancellationToken))];
        while ((!IsTaken || _locks.All(s => s.IsOut)) && opening.Count > 0)
        {
            opening.Remove(await Task.WhenAny(opening));
        }
        var answering = Living.Count();
        if (!IsQuorum(answering, answering))
        {
            throw new PromotionUnsafeException(
                $"This manager cannot reach the shared store, and reaches only {answering} of {_known} servers. Nothing was promoted."
            );
        }

        var hadToWait = !IsTaken;
        if (hadToWait)
        {
            await WaitAsync(_end.Token);
            if (givesWay)
            {
                await GiveWayAsync(_end.Token);
            }
        }
        (_counted, _confirmed) = ([.. _locks.Where(s => !s.IsOut)], _time.GetTimestamp());
        _background.Observe(KeepAsync(_end.Token));
        return hadToWait;
    }

    /// <summary>
    /// Acquires it once its holder has finished. All managers wait for the first instance by address and only then try the others, so that of two that have
    /// half each one gets the rest. Who has less than a majority gives all back before it tries again.
    /// </summary>
    private async Task WaitAsync(CancellationToken cancellationToken)
    {
        for (var started = _time.GetTimestamp(); ; )
        {
            if (await EndSupersededAsync(cancellationToken))
            {
                await AllAsync(s => s.TryAsync(Turn, cancellationToken));
            }
            if (IsTaken)
            {
                return;
            }
            if (_time.GetElapsedTime(started) > FailoverTimeouts.LockWait)
            {
                throw new RecoverySupersededException(await DescribeAsync(cancellationToken));
            }
            await AllAsync(s => s.ReleaseAsync(cancellationToken));
            await Task.Delay(ShortestPause * (1 + _random.NextDouble()), _time, cancellationToken);
            if (_locks.FirstOrDefault(s => !s.IsOut) is { } first)
            {
                await first.TryAsync(Turn, cancellationToken);
            }
            await AllAsync(s => s.TryAsync(TimeSpan.Zero, cancellationToken));
            if (IsTaken)
            {
                return;
            }
        }
    }

    // The previous holder has prepared a failover, and needs the lock again to promote. Taking it would repeat that work.
    private async Task GiveWayAsync(CancellationToken cancellationToken)
    {
        await AllAsync(s => s.ReleaseAsync(cancellationToken));
        await Task.Delay(Turn, _time, cancellationToken);
        await WaitAsync(cancellationToken);
    }

    // One that holds it here may have left a change half made elsewhere.
    private async Task<bool> EndSupersededAsync(CancellationToken cancellationToken) =>
        (await Task.WhenAll(_locks.Select(s => s.EndSupersededAsync(_superseded, cancellationToken)))).Any(ended =>
            ended
        );

    private Task AllAsync(Func<InstanceLock, Task> use) => Task.WhenAll(_locks.Where(s => !s.IsOut).Select(use));

    private async Task LeaveAsync()
    {
        await Task.WhenAny(_taking);
        _ = _taking.Exception;
        await Task.WhenAll(_locks.Select(s => s.DisposeAsync().AsTask()));
        _end.Dispose();
    }

    private async Task<string> DescribeAsync(CancellationToken cancellationToken)
    {
        var taken = _locks.Where(s => s is { IsHeld: false, IsOut: false }).ToList();
        var holders = await Task.WhenAll(taken.Select(s => s.DescribeHolderAsync(cancellationToken)));
        var who = holders.Where(h => h.Length > 0).Distinct().ToList();
        return $"{(who.Count == 0 ? "Somebody" : string.Join(" and ", who))} holds the lock '{PrimaryLock.Name}' on {string.Join(", ", taken.Select(s => s.Key))}{RecoveryRecord.Rival}{_ticket.ClusterId}. Nothing was changed.";
    }

    /// <summary>Queries the servers, which resets their idle timeouts.</summary>
    /// <returns>How many still hold it, up to a majority.</returns>
    private async Task<int> ConfirmAsync()
    {
        var asked = _time.GetTimestamp();
        var held = await CountAsync(
            _counted.Where(s => s.IsHeld).Select(s => s.IsStillHeldAsync(CancellationToken.None)),
            enough: _quorum.Needed(_counted.Count, _known)
        );
        if (IsQuorum(held, _counted.Count))
        {
            Volatile.Write(ref _confirmed, asked);
        }
        return held;
    }

    private async Task KeepAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            await Task.WhenAny(Task.Delay(FailoverTimeouts.LockKeepAlive, _time, cancellationToken));
            if (cancellationToken.IsCancellationRequested)
            {
                return;
            }
            await ConfirmAsync();
        }
    }
}
