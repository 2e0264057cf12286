using Ham4Db.Agent.Protocol;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.OpenGauss.Probing;
using AgentAction = Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Engines.OpenGauss.Sessions;

/// <content>
/// A standby takes the first primary that answers. A failover therefore prohibits its connections, then pins it to the
/// new primary until <see cref="ConnectionPins"/> releases it.
/// </content>
internal sealed partial class OpenGaussSession
{
    private static readonly TimeSpan RefusalPause = TimeSpan.FromMilliseconds(200);

    // A free standby finds its source well within this time.
    private static readonly TimeSpan SearchTime = TimeSpan.FromSeconds(3);

    private readonly ConnectionPins _pins = new(look, client, options, logger);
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
            await SetConnectionModeAsync(
                new() { ConnectionMode = ConnectionMode.ConnectionPolling },
                cancellationToken
            );
            return;
        }

        // An old primary whose agent answers is fenced or hands over its role, so a free standby needs no pin then.
        var isLocked = instance.ConnectionMode != ConnectionMode.ConnectionPolling;
        var mayReturn = look.Memory(key).Source is { } old && old != source && !look.Memory(old).AgentAnswers;

        // A standby that has restarted keeps its lock, but reports none.
        var isFree =
            !isLocked
            && !mayReturn
            && await UntilAsync(now => look.Follows(key, now, source), SearchTime, cancellationToken);
        if (isFree)
        {
            return;
        }

        var pin = new ActRequest
        {
            ConnectionMode = ConnectionMode.ConnectionSpecify,
            SourceHost = source.Host,
            SourcePort = source.Port,
        };
        try
        {
            await SetConnectionModeAsync(pin, cancellationToken);
            _isPinned = true;
        }
        catch (InstanceOperationException exception) when (!isLocked && !exception.MayStillHappen)
        {
            // It can still find the source on its own.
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
