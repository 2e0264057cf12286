using System.Diagnostics;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Npgsql;

namespace Ham4Db.Engines.PostgreSql.Connections;

/// <summary>
/// The connections of sessions on one instance. Each new one is a process there that has yet to read its catalogue, and a failover opens several for each step:
/// so one that a step has left is reset and kept for a moment, for the next.
/// </summary>
internal sealed class SessionConnections(InstanceKey key, ConnectionOpener opener)
{
    private static readonly TimeSpan KeptFor = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();
    private readonly List<Idle> _idle = [];

    /// <summary>One that answers, and holds nothing of an earlier session.</summary>
    /// <exception cref="InstanceUnreachableException">The server is gone or did not answer in time.</exception>
    public async Task<ServerConnection> TakeAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var started = Stopwatch.GetTimestamp();
        if (TakeIdle() is { } kept)
        {
            try
            {
                await kept.AskAsync("SELECT ''", timeout, cancellationToken);
                return kept;
            }
            catch (PostgresException)
            {
                kept.Dispose();
            }
            catch (InstanceUnreachableException exception)
                when (exception.Failure.Kind == ProbeFailureKind.Disconnected)
            {
                // A new one tells whether the server lives.
            }
        }

        return await opener.OpenAsync(key, timeout - Stopwatch.GetElapsedTime(started), cancellationToken);
    }

    /// <summary>Ends the session of a connection, its locks included, without waiting for the server.</summary>
    public void Give(ServerConnection connection) => _ = KeepAsync(connection);

    private ServerConnection? TakeIdle()
    {
        lock (_lock)
        {
            if (_idle is not [.., var last])
            {
                return null;
            }
            _idle.Remove(last);
            return last.Connection;
        }
    }

    private async Task KeepAsync(ServerConnection connection)
    {
        if (await TryResetAsync(connection))
        {
            var idle = new Idle(connection);
            lock (_lock)
            {
                _idle.Add(idle);
            }
            await Task.Delay(KeptFor);
            lock (_lock)
            {
                if (!_idle.Remove(idle))
                {
                    return;
                }
            }
        }

        connection.Dispose();
    }

    // The server refuses it within a transaction.
    private static async Task<bool> TryResetAsync(ServerConnection connection)
    {
        try
        {
            if (connection.IsUsable)
            {
                await connection.AskAsync("DISCARD ALL", KeptFor, CancellationToken.None);
            }
            return connection.IsUsable;
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or PostgresException)
        {
            return false;
        }
    }

    // One stay of a connection: it may be taken and given back before the time of an earlier one is over.
    private sealed class Idle(ServerConnection connection)
    {
        public ServerConnection Connection => connection;
    }
}
