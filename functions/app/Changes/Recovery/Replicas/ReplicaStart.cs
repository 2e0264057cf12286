using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// Starts replication within a recovery. A start waits for the connection, and the failover of a source that has been
/// lost meanwhile would have to wait with it.
/// </summary>
public sealed class ReplicaStart(EngineRegistry engines, TimeProvider time)
{
    private static readonly TimeSpan UsualStart = TimeSpan.FromSeconds(1);

    /// <summary>Waits for the connection, unless the source does not respond. The session is unusable in that case.</summary>
    /// <exception cref="InstanceOperationException">The replica has not connected.</exception>
    public async Task RunAsync(IInstanceSession replica, InstanceKey source, CancellationToken cancellationToken)
    {
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var starting = replica.StartReplicationAsync(waiting.Token);
        await Task.WhenAny(starting, Task.Delay(UsualStart, time, cancellationToken));

        // The start of an openGauss standby can be a restart, which must not be left halfway.
        if (!starting.IsCompleted && source.Engine != DatabaseEngine.OpenGauss)
        {
            var ping = engines.For(source).PingAsync(source, FailoverTimeouts.Probe, cancellationToken);
            await Task.WhenAny(starting, ping);
            if (ping is { IsCompletedSuccessfully: true, Result.IsAlive: false })
            {
                await waiting.CancelAsync();
            }
        }

        try
        {
            await starting;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new InstanceOperationException($"its source {source} does not respond.") { MayStillHappen = true };
        }
    }
}
