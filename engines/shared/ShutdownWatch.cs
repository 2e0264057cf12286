using System.Diagnostics;
using Ham4Db.Core.Ports;

namespace Ham4Db.Engines.Shared;

/// <summary>
/// Tells a server that is restarting from one that was killed. Both refuse connections; they differ only in how they
/// ended the connections that were open. So one connection is kept for nothing but to see how it ends. An operator's
/// KILL looks like a shutdown, which is why an ending is forgotten as soon as the server accepts a new connection.
/// </summary>
/// <typeparam name="T">The engine's connection.</typeparam>
/// <param name="open">Opens the connection.</param>
/// <param name="listen">Waits until the connection ends, or returns early once the token is canceled.</param>
internal sealed class ShutdownWatch<T>(Func<Task<T>> open, Func<T, CancellationToken, Task<ConnectionEnding>> listen)
    : IDisposable
    where T : IDisposable
{
    /// <summary>A server ends its connections one by one, so a ping can fail before the watched one has ended.</summary>
    private static readonly TimeSpan EndingTime = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan ReopenPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RefusedPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan IdleLifetime = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private CancellationTokenSource? _running;
    private Task _listening = Task.CompletedTask;
    private long? _failingSince;
    private ConnectionEnding _ending;
    private bool _isClosed;

    /// <summary>Takes note of an answered ping. The server is watched until pings have stopped for a minute.</summary>
    public void Answered()
    {
        lock (_lock)
        {
            _failingSince = null;
            if (_isClosed)
            {
                return;
            }

            if (_running is null)
            {
                _running = new();
                var token = _running.Token;
                _ = Task.Run(() => RunAsync(token), CancellationToken.None);
            }

            _running.CancelAfter(IdleLifetime);
        }
    }

    /// <summary>Completes a failure with whether the server is restarting, within <paramref name="timeout"/>.</summary>
    public async Task<ProbeFailure> ExplainAsync(
        ProbeFailure failure,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        if (failure.Kind is ProbeFailureKind.Refused or ProbeFailureKind.Disconnected && !failure.IsRestarting)
        {
            await WaitForEndingAsync(timeout, cancellationToken);
        }

        lock (_lock)
        {
            Note(failure);
            var isRestarting = _ending switch
            {
                _ when IsFromRunningServer(failure) => false,
                ConnectionEnding.Orderly => true,
                ConnectionEnding.CrashRecovery => failure.IsRestarting || failure.Kind != ProbeFailureKind.Refused,
                _ => failure.IsRestarting,
            };
            return failure with { IsRestarting = isRestarting };
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_lock)
        {
            _isClosed = true;
            _running?.CancelAfter(TimeSpan.Zero);
        }
    }

    private static bool IsFromRunningServer(ProbeFailure failure) =>
        failure.Kind is ProbeFailureKind.AccessDenied or ProbeFailureKind.TooManyConnections || failure.IsPartial;

    private void Note(ProbeFailure failure)
    {
        if (IsFromRunningServer(failure))
        {
            _ending = ConnectionEnding.Unknown;
        }
        else if (failure.IsRestarting && _ending == ConnectionEnding.Unknown)
        {
            _ending = ConnectionEnding.Orderly;
        }
    }

    // Behind a firewall that rejects connections it never ends, so only the first failures of a series wait.
    private async Task WaitForEndingAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        Task listening;
        TimeSpan left;
        lock (_lock)
        {
            _failingSince ??= Stopwatch.GetTimestamp();
            listening = _listening;
            left = EndingTime - Stopwatch.GetElapsedTime(_failingSince.Value);
        }

        var wait = left < timeout ? left : timeout;
        if (wait > TimeSpan.Zero)
        {
            await listening.WaitAsync(wait, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            while (!cancellationToken.IsCancellationRequested)
            {
                var ending = await WatchOneAsync(cancellationToken);
                if (ending == ConnectionEnding.Abrupt)
                {
                    return;
                }

                await Task.Delay(
                    ending == ConnectionEnding.Unknown ? RefusedPause : ReopenPause,
                    CancellationToken.None
                );
            }
        }
        catch (InstanceUnreachableException exception)
        {
            // The next answered ping starts over.
            lock (_lock)
            {
                Note(exception.Failure);
            }

            if (IsFromRunningServer(exception.Failure))
            {
                await Task.Delay(RefusedPause, CancellationToken.None);
            }
        }
        finally
        {
            lock (_lock)
            {
                _running!.Dispose();
                _running = null;
            }
        }
    }

    private async Task<ConnectionEnding> WatchOneAsync(CancellationToken cancellationToken)
    {
        using var connection = await open();
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            _ending = ConnectionEnding.Unknown;
            _listening = ended.Task;
        }

        try
        {
            var ending = await listen(connection, cancellationToken);
            lock (_lock)
            {
                _ending = ending;
            }

            return ending;
        }
        finally
        {
            ended.SetResult();
        }
    }
}
