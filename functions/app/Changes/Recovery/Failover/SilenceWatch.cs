using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// Ends long work on a server that has fallen silent. A statement's own timeout allows for slow statements, so it would
/// prolong the outage.
/// </summary>
internal sealed class SilenceWatch(IDatabaseEngine engine, InstanceKey key, TimeProvider time)
{
    private const int MostMissedPings = 2;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <exception cref="InstanceUnreachableException">The work was canceled, because the server is silent.</exception>
    public async Task RunAsync(Func<CancellationToken, Task> workAsync, CancellationToken cancellationToken)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var work = workAsync(ended.Token);
        var silence = AwaitSilenceAsync(ended.Token);
        await Task.WhenAny(work, silence);
        await ended.CancelAsync();
        try
        {
            await work;
        }
        catch (OperationCanceledException) when (silence.IsCompletedSuccessfully)
        {
            throw new InstanceUnreachableException(await silence);
        }
    }

    private async Task<ProbeFailure> AwaitSilenceAsync(CancellationToken cancellationToken)
    {
        var missed = 0;
        while (true)
        {
            await Task.Delay(Pause, time, cancellationToken);

            // A canceled ping would close the connection that the monitor shares.
            var answer = await engine.PingAsync(key, ProbeTimeouts.Patient, CancellationToken.None);
            missed = answer is { IsAlive: false, Failure.Kind: ProbeFailureKind.Timeout } ? missed + 1 : 0;
            if (missed == MostMissedPings)
            {
                return answer.Failure!;
            }
        }
    }
}
