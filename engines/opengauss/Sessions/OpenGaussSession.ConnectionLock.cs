using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.OpenGauss.Probing;
using Ham4Db.OpenGaussAgent.Protocol;
using AgentAction = Ham4Db.OpenGaussAgent.Protocol.Action;

namespace Ham4Db.Engines.OpenGauss.Sessions;

/// <content>
/// A standby takes the first primary that answers. A failover therefore prohibits its connections, then pins it to the
/// new primary, and releases it once its WAL no longer fits the old one.
/// </content>
internal sealed partial class OpenGaussSession
{
    private static readonly TimeSpan RefusalPause = TimeSpan.FromMilliseconds(200);

    private bool _isPinned;

    /// <inheritdoc/>
    /// <remarks>openGauss accepts this only from a standby that has lost its source and replayed its WAL.</remarks>
    public async Task StopReceiverAsync(CancellationToken cancellationToken)
    {
        var instance = await DescribeAsync(cancellationToken);
        if (!instance.CanSetConnectionMode)
        {
            throw new InstanceOperationException(
                $"The agent of {key} is too old to stop its receiver, so it can return to its source. Upgrade ham4db-agent."
            );
        }

        await SetConnectionModeAsync(new() { ConnectionMode = ConnectionMode.ConnectionProhibit }, cancellationToken);
    }

    private async Task DirectAsync(Instance instance, InstanceKey source, CancellationToken cancellationToken)
    {
        if (!instance.CanSetConnectionMode)
        {
            return;
        }

        // A cascade standby follows any standby and acknowledges nothing.
        if (instance.Role == Role.CascadeStandby)
        {
            await SetConnectionModeAsync(new() { ConnectionMode = ConnectionMode.ConnectionPolling }, cancellationToken);
            return;
        }

        // During a switchover the source is not a primary yet, and there are never two.
        var isLocked = instance.ConnectionMode != ConnectionMode.ConnectionPolling;
        if (isLocked || (!look.Follows(key, instance, source) && await IsPrimaryAsync(source, cancellationToken)))
        {
            var pin = new ActRequest
            {
                ConnectionMode = ConnectionMode.ConnectionSpecify,
                SourceHost = source.Host,
                SourcePort = source.Port,
            };
            await SetConnectionModeAsync(pin, cancellationToken);
            _isPinned = true;
        }
    }

    // A lasting pin would strand the standby after a change of primary that an operator makes with gs_ctl.
    private async Task UnpinAsync(InstanceKey source, CancellationToken cancellationToken)
    {
        if (!_isPinned)
        {
            return;
        }

        try
        {
            await ReceiveNewWalAsync(source, cancellationToken);
            await SetConnectionModeAsync(new() { ConnectionMode = ConnectionMode.ConnectionPolling }, cancellationToken);
            _isPinned = false;
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            Log.StaysPinned(logger, key, source, exception.Message);
        }
    }

    // No former primary accepts a standby that has a record which only the new one has written.
    private async Task ReceiveNewWalAsync(InstanceKey source, CancellationToken cancellationToken)
    {
        var primary = await look.DescribeAsync(source, options.AnswerTimeout, cancellationToken);
        if (primary is not { Role: Role.Primary, Positions: { HasWritten: true, Written: var written } })
        {
            throw new InstanceOperationException($"{source} does not report its position.");
        }

        if (await UntilAsync(HasNewWal, options.Pause, cancellationToken))
        {
            return;
        }

        await TryCheckpointAsync(source, primary.Epoch, cancellationToken);
        if (!await UntilAsync(HasNewWal, options.ConnectionLockTimeout, cancellationToken))
        {
            throw new InstanceOperationException($"It has not caught up with {source}.");
        }

        bool HasNewWal(Instance standby) =>
            look.Follows(key, standby, source) && standby.Positions is { HasFlushed: true } at && at.Flushed > written;
    }

    // A promotion writes no WAL, and neither does an idle primary.
    private async Task TryCheckpointAsync(InstanceKey source, ulong epoch, CancellationToken cancellationToken)
    {
        var request = new ActRequest
        {
            OperationId = NewOperationId(AgentAction.Checkpoint),
            Action = AgentAction.Checkpoint,
            Epoch = epoch,
            Reason = $"for {_uid}",
        };
        try
        {
            await client.ActAsync(look.AgentOf(source), request, options.ConnectionLockTimeout, null, cancellationToken);
        }
        catch (InstanceOperationException)
        {
            // The checkpoint for a sibling may be running, and serves as well.
        }
    }

    private async Task<bool> IsPrimaryAsync(InstanceKey source, CancellationToken cancellationToken)
    {
        try
        {
            return await look.DescribeAsync(source, options.AnswerTimeout, cancellationToken)
                is { Answers: true, Role: Role.Primary };
        }
        catch (InstanceUnreachableException)
        {
            return false;
        }
    }

    // The retries are the manager's, so that no request outlives the step and takes effect after an undo.
    private async Task SetConnectionModeAsync(ActRequest request, CancellationToken cancellationToken)
    {
        request.Action = AgentAction.SetConnectionMode;
        var started = time.GetTimestamp();
        while (true)
        {
            try
            {
                await ActAsync(request, cancellationToken);
                return;
            }
            catch (InstanceOperationException) when (time.GetElapsedTime(started) < options.ConnectionLockTimeout)
            {
                var isProhibition = request.ConnectionMode == ConnectionMode.ConnectionProhibit;
                if (isProhibition && AgentStatus.Streams(await DescribeAsync(cancellationToken)))
                {
                    throw new InstanceOperationException(
                        $"{key} is connected to its source, and openGauss cannot stop such a receiver."
                    );
                }
            }

            await Task.Delay(RefusalPause, time, cancellationToken);
        }
    }
}
