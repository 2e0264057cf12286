using Ham4Db.Agent.Protocol;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.OpenGauss.Probing;

namespace Ham4Db.Engines.OpenGauss.Sessions;

/// <content>A session whose silence is limited is a lease at the agent, and can hold the lock that keeps managers with separate stores apart.</content>
internal sealed partial class OpenGaussSession
{
    private static readonly TimeSpan LockPause = TimeSpan.FromMilliseconds(50);

    private string _lease = "";
    private TimeSpan _silence;
    private string _holder = "";

    /// <inheritdoc/>
    public async Task LimitSilenceAsync(TimeSpan silence, CancellationToken cancellationToken)
    {
        _silence = silence;
        if (silence == TimeSpan.Zero)
        {
            await EndLeaseAsync();
        }
        else if (_lease.Length > 0)
        {
            await LeaseAsync(LeaseStep.LeaseRenew, cancellationToken);
        }
        else
        {
            _lease = client.NewId();
            if (await LeaseAsync(LeaseStep.LeaseOpen, cancellationToken) is not null)
            {
                return;
            }
            _lease = "";
            Log.NoLeases(logger, key);
        }
    }

    /// <inheritdoc/>
    /// <remarks>Without a lease, the agent itself is the lock: it runs one action at a time, and refuses an epoch older than the newest that it has seen.</remarks>
    public async Task<bool> TryLockAsync(string name, TimeSpan wait, CancellationToken cancellationToken)
    {
        if (_lease.Length == 0)
        {
            // A promotion that this recovery began before its manager died: taken for a failure, it would be followed by that of another.
            await AwaitOwnPromotionAsync(cancellationToken);
            return true;
        }

        for (
            var started = time.GetTimestamp();
            !await TryLockOnceAsync(cancellationToken);
            await Task.Delay(LockPause, time, cancellationToken)
        )
        {
            if (time.GetElapsedTime(started) >= wait)
            {
                return false;
            }
        }

        return true;
    }

    /// <inheritdoc/>
    public Task ReleaseLockAsync(string name, CancellationToken cancellationToken) =>
        _lease.Length == 0 ? Task.CompletedTask : LeaseAsync(LeaseStep.LeaseUnlock, cancellationToken);

    /// <inheritdoc/>
    public Task<string> DescribeLockHolderAsync(string name, CancellationToken cancellationToken) =>
        Task.FromResult(AgentStatus.Clean(_holder));

    /// <inheritdoc/>
    public async ValueTask DisposeAsync() => await EndLeaseAsync();

    private async Task<bool> TryLockOnceAsync(CancellationToken cancellationToken)
    {
        if (await LeaseAsync(LeaseStep.LeaseLock, cancellationToken) is not { } state)
        {
            return true;
        }
        _holder = state.LockHolder;
        if (!state.HasLock)
        {
            return false;
        }
        // A promotion outlives the leases of a manager that has died, and its instance is not visible as a primary yet.
        string[] promotions =
        [
            state.Promotion,
            .. await Task.WhenAll(
                look.ReachableSiblingsOf(key).Select(other => PromotionAtAsync(other, cancellationToken))
            ),
        ];
        if (
            Array.Find(promotions, id => id.Length > 0 && !id.StartsWith(_uid, StringComparison.Ordinal))
            is not { } foreign
        )
        {
            return true;
        }
        _holder = $"The promotion {foreign}";
        await LeaseAsync(LeaseStep.LeaseUnlock, cancellationToken);
        return false;
    }

    private async Task AwaitOwnPromotionAsync(CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        while (
            time.GetElapsedTime(started) < options.ActionTimeout
            && (await PromotionAtAsync(key, cancellationToken)).StartsWith(_uid, StringComparison.Ordinal)
        )
        {
            await Task.Delay(LockPause, time, cancellationToken);
            look.Memory(key).LastLook = null;
        }
    }

    private async Task<string> PromotionAtAsync(InstanceKey other, CancellationToken cancellationToken)
    {
        try
        {
            return (
                await client.LeaseAsync(
                    look.AgentOf(other),
                    new LeaseRequest(),
                    TimeSpan.FromSeconds(1),
                    cancellationToken
                )
            )?.Promotion
                ?? "";
        }
        catch (InstanceUnreachableException)
        {
            return "";
        }
    }

    private async Task EndLeaseAsync()
    {
        try
        {
            if (_lease.Length > 0)
            {
                await LeaseAsync(LeaseStep.LeaseEnd, CancellationToken.None);
            }
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            // It runs out.
        }

        _lease = "";
    }

    private Task<LeaseState?> LeaseAsync(LeaseStep step, CancellationToken cancellationToken) =>
        client.LeaseAsync(
            look.AgentOf(key),
            new LeaseRequest
            {
                LeaseId = _lease,
                Step = step,
                SilenceMs = (uint)_silence.TotalMilliseconds,
                Holder = $"Recovery {_uid} on {Environment.MachineName}",
            },
            options.AnswerTimeout,
            cancellationToken
        );
}
