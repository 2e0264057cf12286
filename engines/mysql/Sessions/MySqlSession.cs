using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Connections;
using Ham4Db.Engines.MySql.Dialects;
using Ham4Db.Engines.MySql.Probing;
using MySqlConnector;

namespace Ham4Db.Engines.MySql.Sessions;

/// <summary>Changes on one MySQL or MariaDB server over one connection.</summary>
internal sealed partial class MySqlSession(
    InstanceKey key,
    ServerConnection connection,
    ConnectionOpener opener,
    MySqlEngineOptions options,
    InstanceProbe probe,
    InstanceMemory memory,
    Func<ServerConnection, CancellationToken, Task> withdrawFence
) : IInstanceSession, IBinlogSession
{
    /// <inheritdoc/>
    public InstanceKey Key { get; } = key;

    private readonly LifeSigns _lifeSigns = new(opener, key);

    private MySqlDialect Dialect => _channelDialect ?? connection.Dialect;

    /// <summary>Makes string literals mean the same on every server, and lets waits for locks end within the bound of an operation.</summary>
    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        if (Dialect.IsBinlogServer)
        {
            return;
        }
        try
        {
            await RunAsync(
                "preparing the session",
                $"SET SESSION sql_mode = '', lock_wait_timeout = {Math.Max(1, (int)options.OperationTimeout.TotalSeconds / 2)}",
                cancellationToken
            );
        }
        catch (InstanceOperationException)
        {
            connection.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public async Task<InstanceSnapshot> ProbeAsync(CancellationToken cancellationToken)
    {
        var snapshot = await _lifeSigns.WhileAliveAsync(
            ending => probe.RunAsync(connection, Key, memory, options.OperationTimeout, ending),
            cancellationToken
        );
        if (_channel is null && snapshot.Replication is { } channel)
        {
            await UseChannelAsync(channel.Channel, cancellationToken);
        }

        return snapshot;
    }

    /// <inheritdoc/>
    public async Task SetReadOnlyAsync(bool readOnly, CancellationToken cancellationToken)
    {
        if (!readOnly)
        {
            await withdrawFence(connection, cancellationToken);
            await RunAsync("making it writable", ReadOnlySwitch.Off, cancellationToken);
            return;
        }

        var switching = RunAsync(
            "making it read-only",
            ReadOnlySwitch.On(Dialect, options.UseSuperReadOnly),
            cancellationToken
        );
        try
        {
            await SemiSyncUnblocker.HelpAsync(
                switching,
                connection.Id,
                () => opener.OpenAsync(Key, options.ConnectTimeout, cancellationToken),
                options.OperationTimeout,
                cancellationToken
            );
        }
        catch (Exception exception) when (exception is MySqlException or InstanceUnreachableException)
        {
            // Help that fails changes nothing: what the switch itself says counts.
        }

        await switching;
    }

    /// <inheritdoc/>
    public async Task<EndedClients> KillClientConnectionsAsync(CancellationToken cancellationToken)
    {
        try
        {
            var clients = await ClientConnections.EndAsync(connection, options.OperationTimeout, cancellationToken);
            // Where even privileged accounts are refused, nobody who is left goes on writing.
            var isClosedToAll =
                clients.Left.Count > 0
                && !Dialect.IsMariaDb
                && await connection.QueryAsync(
                    "SELECT @@global.super_read_only",
                    options.OperationTimeout,
                    cancellationToken
                )
                    is { Error: null, Scalar: "1" };
            return isClosedToAll ? clients with { Left = [] } : clients;
        }
        catch (MySqlException exception)
        {
            throw Refused("killing client connections", exception);
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        EndLater();
        connection.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>Runs statements within the bound of an operation, plus <paramref name="extra"/> where the server itself is asked to wait.</summary>
    private async Task<BatchResult> RunAsync(
        string what,
        string sql,
        CancellationToken cancellationToken,
        TimeSpan extra = default
    )
    {
        if (!connection.IsUsable)
        {
            throw new InstanceUnreachableException(
                new(ProbeFailureKind.Disconnected, $"{Key}: the session's connection is lost")
            );
        }
        try
        {
            return await _lifeSigns.WhileAliveAsync(
                ending => connection.ExecuteAsync(sql, options.OperationTimeout + extra, ending),
                cancellationToken
            );
        }
        catch (MySqlException exception)
        {
            throw Refused(what, exception);
        }
    }

    /// <summary>A syntax error quotes the statement, which may hold a password: neither its text nor the exception goes on.</summary>
    private InstanceOperationException Refused(string what, MySqlException exception) =>
        exception.ErrorCode == MySqlErrorCode.ParseError
            ? new($"{Key} does not understand the statement for {what} (error {exception.Number})")
            : new(
                $"{Key} refuses {what}: error {exception.Number}: {FailureClassifier.Clean(exception.Message)}",
                exception
            );
}
