using Ham4Db.Agent.Protocol;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.OpenGauss.Probing;
using AgentAction = Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Engines.OpenGauss.Sessions;

/// <content>Following a source. An openGauss standby knows all nodes and finds its primary automatically; a cascade standby finds a standby.</content>
internal sealed partial class OpenGaussSession
{
    /// <inheritdoc/>
    /// <remarks>Nothing is done: a promotion or a move follows, and openGauss needs no stop for either.</remarks>
    public Task StopReplicationAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    /// <remarks>A standby that is down is started, in the role that it had. One that does not stream may connect to any source again.</remarks>
    public async Task StartReplicationAsync(CancellationToken cancellationToken)
    {
        var instance = await DescribeAsync(cancellationToken);
        if (instance.Process is not { Alive: true })
        {
            await StartStandbyAsync(instance, cancellationToken);

            // Its lock may be all that keeps it from a former primary.
            if (!await _pins.MayPollAsync(key, cancellationToken))
            {
                return;
            }
        }
        else if (look.WhyNot(key, instance) is { IsRestarting: false } silence)
        {
            throw new InstanceUnreachableException(silence);
        }

        // The reported mode is not consulted, because a standby that has restarted does not report its lock.
        if (instance.CanSetConnectionMode && instance.Receiver is null && !_isPinned)
        {
            await SetConnectionModeAsync(
                new() { ConnectionMode = ConnectionMode.ConnectionPolling },
                cancellationToken
            );
        }
    }

    private async Task StartStandbyAsync(Instance instance, CancellationToken cancellationToken)
    {
        if (instance.Fenced || instance.HalfBuilt)
        {
            throw new InstanceOperationException(
                $"{key} is {(instance.HalfBuilt ? "half built" : AgentStatus.Describe(instance))}: it cannot be started as it is."
            );
        }
        await ActAsync(
            new ActRequest { Action = AgentAction.Start, Role = look.StandbyRoleOf(key) },
            cancellationToken
        );
    }

    /// <inheritdoc/>
    /// <remarks>Nothing is done: its own wal_receiver_timeout ends a connection that is silent.</remarks>
    public Task ReconnectReceiverAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    /// <remarks>Nothing is done: a promotion ends the reception.</remarks>
    public Task ResetReplicationAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    /// <remarks>
    /// A standby is waited for until it streams from the source; a cascade standby until it has found any. What was a primary is set back by <see cref="SetBack.OpenGaussSetBack"/>.
    /// </remarks>
    public async Task RepointAsync(InstanceKey source, RepointOptions repoint, CancellationToken cancellationToken)
    {
        var instance = await DescribeAsync(cancellationToken);
        if (
            instance.Fenced
            || instance.HalfBuilt
            || instance.Process is not { Alive: true }
            || AgentStatus.IsPrimary(instance)
        )
        {
            throw new InstanceOperationException(
                $"{key} is not a running standby ({(instance.HalfBuilt ? "half built" : AgentStatus.Describe(instance))}). Start it as a standby, or rebuild it."
            );
        }

        // An agent whose server hangs does not say that the standby has a lock to change.
        if (look.WhyNot(key, instance) is { } silence)
        {
            throw new InstanceUnreachableException(silence);
        }

        await DirectAsync(instance, source, cancellationToken);
        await RestartIfRefusedAsync(source, cancellationToken);
        await AwaitStreamAsync(source, cancellationToken);
        if (instance.CanSetConnectionMode)
        {
            await _pins.ReleaseAsync(key, cancellationToken);
        }
    }

    // After one refusal, as by a stale primary, a standby tries no other source until it restarts.
    private async Task RestartIfRefusedAsync(InstanceKey source, CancellationToken cancellationToken)
    {
        var memory = look.Memory(key);
        if (memory.RestartedFor != source && AgentStatus.IsRefused(await DescribeAsync(cancellationToken)))
        {
            await ActAsync(AgentAction.Restart, cancellationToken);
            memory.RestartedFor = source;
        }
    }

    // The recovery cannot end during this wait, and neither an undo nor the next failover can begin.
    private async Task AwaitStreamAsync(InstanceKey source, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        var wasHopeless = false;
        while (!await UntilAsync(now => look.Follows(key, now, source), SearchTime, cancellationToken))
        {
            var instance = await DescribeAsync(cancellationToken);
            var isHopeless =
                AgentStatus.IsRefused(instance)
                || (instance.Role != Role.CascadeStandby && await IsNoPrimaryAsync(source, cancellationToken));
            var waited = time.GetElapsedTime(started);

            // A single look can fall between two steps of a promotion.
            if ((isHopeless && wasHopeless) || waited > options.FollowTimeout)
            {
                throw new InstanceOperationException(
                    $"{key} did not connect to {source} within {waited.TotalSeconds:F0} s; its state: {AgentStatus.Describe(instance)}. Restart or rebuild it."
                );
            }

            wasHopeless = isHopeless;
        }
    }

    /// <summary>Whether a server's agent shows that it is down or a standby, and is not about to change that.</summary>
    private async Task<bool> IsNoPrimaryAsync(InstanceKey server, CancellationToken cancellationToken)
    {
        try
        {
            var instance = await look.DescribeAsync(server, options.AnswerTimeout, cancellationToken);
            var isStandby = instance.Answers && AgentStatus.IsStandby(instance);
            return (isStandby || instance.Process is not { Alive: true })
                && instance is { RunningOperation: "", State: not (State.Promoting or State.WaitPromoting) };
        }
        catch (InstanceUnreachableException)
        {
            return false;
        }
    }
}
