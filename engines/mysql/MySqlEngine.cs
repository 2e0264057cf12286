using System.Collections.Concurrent;
using System.Diagnostics;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Access;
using Ham4Db.Engines.MySql.Connections;
using Ham4Db.Engines.MySql.Probing;
using Ham4Db.Engines.MySql.Sessions;
using Microsoft.Extensions.Logging;

namespace Ham4Db.Engines.MySql;

/// <summary>MySQL, MariaDB and Percona Server. Safe for concurrent use; keeps connections towards the instances that it is asked about until they are forgotten.</summary>
/// <param name="options">Settings.</param>
/// <param name="timeProvider">Clock of snapshots.</param>
/// <param name="logger">Receives event ids 4000 to 4099.</param>
public sealed class MySqlEngine(MySqlEngineOptions options, TimeProvider timeProvider, ILogger<MySqlEngine> logger)
    : IDatabaseEngine,
        IDisposable
{
    /// <summary>Port where an address names none.</summary>
    public const int StandardPort = 3306;

    private static readonly TimeSpan KeptPause = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentDictionary<InstanceKey, InstanceLink> _links = new();
    private readonly ConnectionOpener _opener = new(options);
    private readonly InstanceProbe _probe = new(options, timeProvider, logger);

    /// <inheritdoc/>
    public DatabaseEngine Engine => DatabaseEngine.MySql;

    /// <inheritdoc/>
    public int DefaultPort => StandardPort;

    /// <inheritdoc/>
    public bool FenceStops => false;

    /// <inheritdoc/>
    public IInstanceControl? Control { get; init; }

    /// <inheritdoc/>
    public IAccessCheck Access => new MySqlAccessCheck(_opener, options);

    /// <inheritdoc/>
    public async Task<ProbeOutcome> ProbeAsync(InstanceKey key, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var started = Stopwatch.GetTimestamp();
        TimeSpan Left() => timeout - Stopwatch.GetElapsedTime(started);

        var link = Link(key);
        try
        {
            if (link.TakeProbe() is { } kept)
            {
                try
                {
                    return new(await ProbeOverAsync(kept, link, Left(), cancellationToken), null);
                }
                catch (InstanceUnreachableException exception)
                    when (exception.Failure.Kind == ProbeFailureKind.Disconnected && Left() > TimeSpan.Zero)
                {
                    // A kept connection may have been ended by the server for reasons of its own; a new one tells whether the server lives.
                }
            }

            // The other half of the time is for the probe itself.
            var connection = await OpenOrTakeAsync(
                link,
                link.Carriers.OpenAsync,
                Left(),
                Left() / 2,
                cancellationToken
            );
            return new(await ProbeOverAsync(connection, link, Left(), cancellationToken), null);
        }
        catch (InstanceUnreachableException exception)
        {
            var failure = FailureClassifier.OfWhole(key, exception, timeout);
            return new(null, await link.Liveness.ExplainAsync(failure, Left(), cancellationToken));
        }
    }

    /// <inheritdoc/>
    public Task<LivenessOutcome> PingAsync(InstanceKey key, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var link = Link(key);
        return link.Liveness.PingAsync(link.TakeProbe, timeout, cancellationToken);
    }

    /// <inheritdoc/>
    public Task WhenDisconnected(InstanceKey key) => Link(key).Liveness.WhenDisconnected();

    /// <inheritdoc/>
    public Task<bool> TryFenceAsync(InstanceKey key, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var link = Link(key);
        return link.Liveness.TryFenceAsync(link.TakeProbe, timeout, cancellationToken);
    }

    /// <inheritdoc/>
    public Task WithdrawFenceAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        var link = Link(key);
        return link.Liveness.WithdrawFenceAsync(
            async includeOwn =>
            {
                using var connection = await OpenOrTakeAsync(link, options.ConnectTimeout, cancellationToken);
                await link.Carriers.EndAsync(connection, includeOwn, cancellationToken);
            },
            cancellationToken
        );
    }

    /// <inheritdoc/>
    public async Task<IInstanceSession> OpenSessionAsync(
        InstanceKey key,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var connection = await OpenOrTakeAsync(Link(key), timeout, cancellationToken);
        var session = new MySqlSession(
            key,
            connection,
            _opener,
            options,
            _probe,
            Link(key).Memory,
            Link(key).WithdrawFenceAsync
        );
        await session.PrepareAsync(cancellationToken);
        return session;
    }

    /// <inheritdoc/>
    public Task ForgetAsync(InstanceKey key)
    {
        if (_links.TryRemove(key, out var link))
        {
            link.Dispose();
        }
        return Task.CompletedTask;
    }

    /// <summary>Closes all connections.</summary>
    public void Dispose()
    {
        foreach (var link in _links.Values)
        {
            link.Dispose();
        }
        _links.Clear();
    }

    private InstanceLink Link(InstanceKey key) =>
        _links.GetOrAdd(key, _ => new InstanceLink(key, _opener, options, logger));

    private Task<ServerConnection> OpenOrTakeAsync(
        InstanceLink link,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) =>
        OpenOrTakeAsync(
            link,
            (left, token) => _opener.OpenAsync(link.Key, left, token),
            timeout,
            timeout,
            cancellationToken
        );

    /// <summary>
    /// A full server reserves only one connection for the manager. If another caller is using it, this one waits for up
    /// to <paramref name="patience"/>.
    /// </summary>
    private static async Task<ServerConnection> OpenOrTakeAsync(
        InstanceLink link,
        Func<TimeSpan, CancellationToken, Task<ServerConnection>> open,
        TimeSpan timeout,
        TimeSpan patience,
        CancellationToken cancellationToken
    )
    {
        var started = Stopwatch.GetTimestamp();
        ProbeFailure? full = null;
        while (true)
        {
            try
            {
                return await open(timeout - Stopwatch.GetElapsedTime(started), cancellationToken);
            }
            catch (InstanceUnreachableException exception)
                when (full is not null && exception.Failure.Kind == ProbeFailureKind.Timeout)
            {
                // The last attempt gets only the time that is left, so its timeout says nothing about the server.
                throw new InstanceUnreachableException(full);
            }
            catch (InstanceUnreachableException exception)
                when (exception.Failure.Kind == ProbeFailureKind.TooManyConnections)
            {
                if ((link.TakeProbe() ?? link.Liveness.TakeAny()) is { } kept)
                {
                    return kept;
                }

                if (Stopwatch.GetElapsedTime(started) + KeptPause >= patience)
                {
                    throw;
                }

                full = exception.Failure;
                await Task.Delay(KeptPause, cancellationToken);
            }
        }
    }

    private async Task<InstanceSnapshot> ProbeOverAsync(
        ServerConnection connection,
        InstanceLink link,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var snapshot = await _probe.RunAsync(connection, link.Key, link.Memory, timeout, cancellationToken);
            if (link.Memory.MustForgetSource)
            {
                _ = MySqlSession.FinishAsync(link.Key, _opener, options, _probe, link.Memory);
            }
            return snapshot;
        }
        finally
        {
            link.GiveProbe(connection);
        }
    }
}
