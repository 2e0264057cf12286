using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Changes;

/// <summary>One instance's part of the <see cref="PrimaryLock"/>: a session that holds it there, or tries to.</summary>
/// <param name="key">The instance.</param>
/// <param name="isDoubtful">It may not answer, and counts only when it does.</param>
/// <param name="ticket">The recovery that wants it.</param>
/// <param name="engines">To connect.</param>
internal sealed class InstanceLock(InstanceKey key, bool isDoubtful, EpochTicket ticket, EngineRegistry engines)
    : IAsyncDisposable
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(1);

    // The session is kept alive while others use it.
    private readonly SemaphoreSlim _turn = new(1, 1);
    private Task _opening = Task.CompletedTask;
    private IUncheckedSession? _session;

    /// <summary>The instance.</summary>
    public InstanceKey Key => key;

    /// <summary>The lock is held here.</summary>
    public bool IsHeld { get; private set; }

    /// <summary>It cannot be asked, so that it does not count.</summary>
    public bool IsOut { get; private set; } = isDoubtful;

    /// <summary>Connects, and takes the lock if it is free.</summary>
    public Task OpenAsync(CancellationToken cancellationToken) =>
        _opening = UseAsync(
            async () =>
            {
                _session = await engines.For(key).OpenUncheckedAsync(key, ConnectTimeout, cancellationToken);
                _session.ActFor(ticket.Uid, ticket.Epoch);
                await _session.LimitSilenceAsync(FailoverTimeouts.LockSessionIdle, cancellationToken);
                IsHeld = await _session.TryLockAsync(PrimaryLock.Name, TimeSpan.Zero, cancellationToken);
                IsOut = false;
                await _session.MakeRoomAsync(cancellationToken);
            },
            isFirst: true
        );

    /// <summary>Takes the lock, if it is free within a time.</summary>
    public Task TryAsync(TimeSpan wait, CancellationToken cancellationToken) =>
        UseAsync(async () =>
            IsHeld = IsHeld || await _session!.TryLockAsync(PrimaryLock.Name, wait, cancellationToken)
        );

    /// <summary>Gives the lock back.</summary>
    public Task ReleaseAsync(CancellationToken cancellationToken) =>
        UseAsync(async () =>
        {
            if (!IsHeld)
            {
                return;
            }
            IsHeld = false;
            await _session!.ReleaseLockAsync(PrimaryLock.Name, cancellationToken);
        });

    /// <summary>Whether the session, and therefore the lock, still exists. The check also resets its idle timeout.</summary>
    public async Task<bool> IsStillHeldAsync(CancellationToken cancellationToken)
    {
        await UseAsync(() => _session!.LimitSilenceAsync(FailoverTimeouts.LockSessionIdle, cancellationToken));
        return IsHeld;
    }

    /// <summary>Who holds the lock here; empty when that cannot be told.</summary>
    public async Task<string> DescribeHolderAsync(CancellationToken cancellationToken)
    {
        var holder = "";
        await UseAsync(async () =>
            holder = await _session!.DescribeLockHolderAsync(PrimaryLock.Name, cancellationToken)
        );
        return holder;
    }

    /// <summary>Ends what earlier recoveries of this store have left here.</summary>
    /// <returns>Whether there was something.</returns>
    public async Task<bool> EndSupersededAsync(SupersededSessions superseded, CancellationToken cancellationToken)
    {
        var hasEnded = false;
        await UseAsync(async () => hasEnded = await superseded.EndAsync(_session!, ticket, cancellationToken));
        return hasEnded;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _opening;
        // The server ends a session some time after its connection is closed, and the next step must not find the lock taken.
        await ReleaseAsync(CancellationToken.None);
        if (_session is not null)
        {
            await _session.DisposeAsync();
        }
    }

    private async Task UseAsync(Func<Task> use, bool isFirst = false)
    {
        await _turn.WaitAsync(CancellationToken.None);
        try
        {
            if (isFirst || !IsOut)
            {
                await use();
            }
        }
        catch (Exception exception)
            when (exception is InstanceUnreachableException or InstanceOperationException or OperationCanceledException)
        {
            (IsHeld, IsOut) = (false, true);
        }
        finally
        {
            _turn.Release();
        }
    }
}
