using System.Diagnostics;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Connections;
using Ham4Db.Engines.MySql.Dialects;
using Ham4Db.Engines.MySql.Sessions;
using Ham4Db.Engines.Shared;
using Microsoft.Extensions.Logging;
using MySqlConnector;

namespace Ham4Db.Engines.MySql.Liveness;

/// <summary>Pings and fences one instance over kept connections. A hung server that wakes finds the request to become read-only before anything that clients sent later.</summary>
internal sealed class HeartbeatConnections(
    InstanceKey key,
    ConnectionOpener opener,
    MySqlEngineOptions options,
    ILogger logger
) : IDisposable
{
    /// <summary>How long a request to become read-only waits for a hung server.</summary>
    private static readonly TimeSpan FencePatience = TimeSpan.FromHours(1);

    /// <summary>How long one attempt to reach a hung server for help lasts; the first one after it wakes comes through at once.</summary>
    private static readonly TimeSpan HelperPatience = TimeSpan.FromSeconds(30);

    /// <summary>Two of liveness and one of full probes.</summary>
    private const int MostKept = 3;

    private static readonly TimeSpan HelperPause = TimeSpan.FromSeconds(1);

    private static readonly RepeatedBatch Time = new("SELECT UNIX_TIMESTAMP()");
    private static readonly RepeatedBatch ReadOnly = new("SELECT @@global.read_only");
    private static readonly RepeatedBatch BothReadOnly = new("SELECT @@global.read_only, @@global.super_read_only");

    private readonly KeptConnections<ServerConnection> _kept = new(() =>
        opener.OpenAsync(key, options.ConnectTimeout, CancellationToken.None)
    );
    private readonly OpeningAttempt<ServerConnection> _opening = new(
        timeout => opener.OpenAsync(key, timeout, CancellationToken.None),
        timeout => FailureClassifier.Timeout(key, timeout),
        options.ConnectTimeout
    );
    private readonly ShutdownWatch<ServerConnection> _watch = new(
        () => opener.OpenAsync(key, options.ConnectTimeout, CancellationToken.None),
        ShutdownListener.ListenAsync
    );

    private Task<bool>? _fence;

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
        try
        {
            var pending = Volatile.Read(ref _fence);
            if (pending is null or { IsCompleted: true })
            {
                var connection = TakeAny() ?? other() ?? await _opening.WaitAsync(timeout, cancellationToken);
                pending = FenceAsync(connection, other);
                Volatile.Write(ref _fence, pending);
            }

            return await pending.WaitAsync(
                _opening.Left(timeout - Stopwatch.GetElapsedTime(started)),
                cancellationToken
            );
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

    private async Task<bool> FenceAsync(ServerConnection connection, Func<ServerConnection?> other)
    {
        var started = Stopwatch.GetTimestamp();
        try
        {
            BatchResult? answer = null;
            for (var attempt = 1; answer is null; attempt++)
            {
                var switching = connection.QueryAsync(
                    ReadOnlySwitch.On(connection.Dialect, options.UseSuperReadOnly),
                    FencePatience,
                    CancellationToken.None
                );
                _ = HelpAsync(switching);
                try
                {
                    answer = await switching;
                }
                catch (InstanceUnreachableException exception)
                    when (exception.Failure.Kind == ProbeFailureKind.Disconnected && attempt <= MostKept)
                {
                    // The server may have ended a kept connection long ago. Where a new one cannot be opened either, that says why.
                    connection = TakeAny()
                        ?? other()
                        ?? await opener.OpenAsync(key, options.ConnectTimeout, CancellationToken.None);
                }
            }

            if (answer.Error is { } error)
            {
                Log.FenceFailed(logger, key, FailureClassifier.Classify(key, error, FencePatience).Message);
                _kept.Give(connection);
                return false;
            }
        }
        catch (InstanceUnreachableException exception)
        {
            Log.FenceFailed(logger, key, exception.Failure.Message);
            return false;
        }

        _ = EndClientsAsync(connection, started);
        return true;
    }

    /// <summary>A server that wakes takes the request at once, but it may hold commits that wait for acknowledgements.</summary>
    private async Task HelpAsync(Task switching)
    {
        while (!switching.IsCompleted && !_kept.IsClosed)
        {
            try
            {
                await SemiSyncUnblocker.HelpAsync(
                    switching,
                    () => opener.OpenAsync(key, HelperPatience, CancellationToken.None),
                    options.OperationTimeout,
                    CancellationToken.None
                );
            }
            catch (Exception exception) when (exception is InstanceUnreachableException or MySqlException)
            {
                await Task.Delay(HelperPause);
            }
        }
    }

    /// <summary>Transactions that were open when the server hung must not go on; clients then find the new primary.</summary>
    private async Task EndClientsAsync(ServerConnection connection, long started)
    {
        var elapsed = (long)Stopwatch.GetElapsedTime(started).TotalMilliseconds;
        try
        {
            var killed = await ClientConnections.EndAsync(connection, options.OperationTimeout, CancellationToken.None);
            Log.Fenced(logger, key, elapsed, killed.Ended);
            _kept.Give(connection);
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or MySqlException)
        {
            Log.FenceFailed(logger, key, FailureClassifier.Classify(key, exception, options.OperationTimeout).Message);
            connection.Dispose();
        }
    }
}
