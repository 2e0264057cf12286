using System.Diagnostics;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Connections;
using Ham4Db.Engines.MySql.Dialects;
using Ham4Db.Engines.Shared;
using Microsoft.Extensions.Logging;

namespace Ham4Db.Engines.MySql.Liveness;

/// <summary>Pings and fences one instance over kept connections. A hung server that wakes finds the request to become read-only before anything that clients sent later.</summary>
internal sealed class HeartbeatConnections(
    InstanceKey key,
    ConnectionOpener opener,
    FenceCarriers carriers,
    MySqlEngineOptions options,
    ILogger logger
) : IDisposable
{
    /// <summary>Two of liveness and one of full probes.</summary>
    private const int MostKept = 3;

    private static readonly RepeatedBatch Time = new("SELECT UNIX_TIMESTAMP()");
    private static readonly RepeatedBatch ReadOnly = new("SELECT @@global.read_only");
    private static readonly RepeatedBatch BothReadOnly = new("SELECT @@global.read_only, @@global.super_read_only");

    private readonly KeptConnections<ServerConnection> _kept = new(() =>
        carriers.OpenAsync(options.ConnectTimeout, CancellationToken.None)
    );
    private readonly OpeningAttempt<ServerConnection> _opening = new(
        timeout => carriers.OpenAsync(timeout, CancellationToken.None),
        limit => opener.AwaitRouteAsync(key, limit),
        timeout => FailureClassifier.Timeout(key, timeout),
        options.ConnectTimeout
    );
    private readonly ShutdownWatch<ServerConnection> _watch = new(
        () => opener.OpenAsync(key, options.ConnectTimeout, CancellationToken.None),
        ShutdownListener.ListenAsync
    );

    private readonly PendingFences _fences = new();
    private readonly CancellationTokenSource _unwatched = new();

    private FenceRequest? _fence;

    /// <summary>Asks once.</summary>
    /// <param name="other">Gives another idle connection to the instance, for when its clients hold all others.</param>
    /// <param name="timeout">How long to wait.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async Task<LivenessOutcome> PingAsync(
        Func<ServerConnection?> other,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var started = Stopwatch.GetTimestamp();
        TimeSpan Left() => timeout - Stopwatch.GetElapsedTime(started);

        try
        {
            var connection = _kept.TakeForPing() ?? await OpenOrTakeAsync(other, timeout, cancellationToken);
            BatchResult answer;
            try
            {
                answer = await connection.QueryAsync(Question(connection.Dialect), Left(), cancellationToken);
            }
            catch (InstanceUnreachableException exception)
                when (exception.Failure.Kind == ProbeFailureKind.Disconnected && Left() > TimeSpan.Zero)
            {
                // A kept connection may have been ended by the server for reasons of its own; a new one tells whether the server lives.
                _kept.Failed(exception.Failure);
                connection = await _opening.WaitAsync(Left(), cancellationToken);
                answer = await connection.QueryAsync(Question(connection.Dialect), Left(), cancellationToken);
            }

            if (answer.Error is { } error)
            {
                connection.Dispose();
                return new(true, null, FailureClassifier.Classify(key, error, timeout));
            }

            var isWritable = answer.Scalar is "0" or "OFF";
            _kept.Give(connection);
            _watch.Answered();
            if (isWritable)
            {
                _kept.KeepSpare();
            }
            return new(true, isWritable, null);
        }
        catch (InstanceUnreachableException exception)
        {
            _kept.Failed(exception.Failure);
            return new(
                exception.Failure
                    is { Kind: ProbeFailureKind.AccessDenied or ProbeFailureKind.TooManyConnections }
                        or { IsPartial: true },
                null,
                await ExplainAsync(FailureClassifier.OfWhole(key, exception, timeout), Left(), cancellationToken)
            );
        }
    }

    /// <summary>Sends the request to become read-only and waits a while for its confirmation.</summary>
    /// <param name="other">Gives another idle connection to the instance when liveness has none.</param>
    /// <param name="timeout">How long to wait.</param>
    /// <param name="cancellationToken">Stops waiting; the request stays.</param>
    public async Task<bool> TryFenceAsync(
        Func<ServerConnection?> other,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var started = Stopwatch.GetTimestamp();
        TimeSpan Left() => timeout - Stopwatch.GetElapsedTime(started);

        var withdrawal = _fences.NextWithdrawal;
        try
        {
            // The server may have ended a kept connection long ago. Only a caller that is still waiting sends the request
            // again: later, a broken connection may mean that another manager has withdrawn it.
            for (var attempt = 0; ; attempt++)
            {
                var request = Volatile.Read(ref _fence);
                if (request is null or { Confirmed.IsCompleted: true })
                {
                    var connection = TakeAny() ?? other() ?? await _opening.WaitAsync(Left(), cancellationToken);
                    request = Send(connection, withdrawal);
                }

                var isFenced = await request.Confirmed.WaitAsync(_opening.Left(Left()), cancellationToken);
                if (isFenced || !request.WasDisconnected || attempt == MostKept)
                {
                    return isFenced;
                }
            }
        }
        catch (TimeoutException)
        {
            Log.FencePending(logger, key);
            return false;
        }
        catch (InstanceUnreachableException exception)
        {
            Log.FenceFailed(logger, key, exception.Failure.Message);
            return false;
        }
    }

    /// <inheritdoc cref="PendingFences.WithdrawAsync"/>
    public Task WithdrawFenceAsync(Func<bool, Task> endOnServer, CancellationToken cancellationToken) =>
        _fences.WithdrawAsync(endOnServer, cancellationToken);

    /// <summary>Takes a kept connection, if one is idle.</summary>
    public ServerConnection? TakeAny() => _kept.Take();

    /// <inheritdoc cref="ShutdownWatch{T}.ExplainAsync"/>
    public Task<ProbeFailure> ExplainAsync(
        ProbeFailure failure,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) => _watch.ExplainAsync(failure, timeout, cancellationToken);

    /// <inheritdoc cref="KeptConnections{T}.WhenDisconnected"/>
    public Task WhenDisconnected() => _kept.WhenDisconnected();

    /// <summary>Closes idle connections; a request that waits for a hung server stays.</summary>
    public void Dispose()
    {
        _kept.Dispose();
        _watch.Dispose();
        _unwatched.Cancel();
    }

    private static RepeatedBatch Question(MySqlDialect dialect) =>
        dialect switch
        {
            { IsBinlogServer: true } => Time,
            { HasSuperReadOnly: true } => BothReadOnly,
            _ => ReadOnly,
        };

    private async Task<ServerConnection> OpenOrTakeAsync(
        Func<ServerConnection?> other,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await _opening.WaitAsync(timeout, cancellationToken);
        }
        catch (InstanceUnreachableException exception)
            when (exception.Failure.Kind == ProbeFailureKind.TooManyConnections && other() is { } only)
        {
            return only;
        }
    }

    private FenceRequest Send(ServerConnection connection, CancellationToken withdrawal)
    {
        var request = new FenceRequest(key, opener, options, logger, withdrawal);
        Volatile.Write(ref _fence, request);
        _ = _fences.RunAsync(() => request.RunAsync(connection, _kept.Give, _unwatched.Token));
        return request;
    }
}
