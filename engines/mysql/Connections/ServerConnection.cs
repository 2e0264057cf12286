using System.Diagnostics;
using System.Net.Sockets;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Dialects;
using Ham4Db.Engines.Shared;
using MySqlConnector;

namespace Ham4Db.Engines.MySql.Connections;

/// <summary>
/// One connection to one server. Every call returns within its bound even when the server hangs: the driver's own cancellation would
/// open a second connection to kill the query, so none is asked for; the socket is closed later, behind the caller's back.
/// </summary>
internal sealed class ServerConnection(InstanceKey key, MySqlConnection connection, MySqlDialect dialect)
    : IKeptConnection
{
    private const int UnknownSystemVariable = 1193;

    private string _first = "";

    /// <summary>Words of this server.</summary>
    public MySqlDialect Dialect { get; } = dialect;

    /// <summary>What the server called itself when it greeted.</summary>
    public string Version { get; } = connection.ServerVersion;

    /// <summary>Its id in the server's process list.</summary>
    public uint Id { get; } = unchecked((uint)connection.ServerThread);

    /// <summary>What was learned of this server and rarely changes; null until the first probe.</summary>
    public Probing.ServerFacts? Facts { get; set; }

    /// <summary>Whether the connection is idle and whole.</summary>
    public bool IsUsable { get; private set; } = true;

    /// <inheritdoc/>
    public Socket? Socket => field ??= DriverSocket.Find<Socket>(connection, "m_session", "m_socket");

    /// <summary>The stream below the driver, with TLS if that is in use; null where the driver hides it.</summary>
    public Stream? Stream =>
        DriverSocket.Find<Stream>(connection, "m_session", "m_sslStream")
        ?? DriverSocket.Find<Stream>(connection, "m_session", "m_stream");

    /// <summary>Sends a statement without a result along with the first batch, which costs no round trip. A server that does not know what it sets does without it.</summary>
    public void BeginWith(string statement) => _first = statement;

    /// <summary>Runs a batch of statements in one round trip.</summary>
    /// <param name="sql">Statements separated by semicolons.</param>
    /// <param name="timeout">Bound; the connection is lost when it is reached.</param>
    /// <param name="cancellationToken">Stops waiting; the connection is lost.</param>
    /// <exception cref="InstanceUnreachableException">The connection broke or the bound was reached.</exception>
    public Task<BatchResult> QueryAsync(string sql, TimeSpan timeout, CancellationToken cancellationToken) =>
        QueryAsync(sql, batch: null, timeout, cancellationToken);

    /// <summary>Runs a batch that is sent often, in one round trip.</summary>
    /// <exception cref="InstanceUnreachableException">The connection broke or the bound was reached.</exception>
    public Task<BatchResult> QueryAsync(RepeatedBatch batch, TimeSpan timeout, CancellationToken cancellationToken) =>
        QueryAsync(batch.Sql, batch, timeout, cancellationToken);

    /// <summary>As <see cref="QueryAsync(string, TimeSpan, CancellationToken)"/>, and a failing statement is an exception.</summary>
    /// <exception cref="MySqlException">The server refused a statement.</exception>
    public async Task<BatchResult> ExecuteAsync(string sql, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var result = await QueryAsync(sql, timeout, cancellationToken);
        return result.Error is null ? result : throw result.Error;
    }

    /// <summary>Resets the connection, so that the kernel stops retransmitting what the server has not received.</summary>
    public void Abort()
    {
        Socket?.Close(timeout: 0);
        Dispose();
    }

    /// <summary>Closes the connection; never waits for the server.</summary>
    public void Dispose()
    {
        if (!IsUsable)
        {
            return;
        }
        IsUsable = false;
        connection.Dispose();
    }

    private async Task<BatchResult> QueryAsync(
        string sql,
        RepeatedBatch? batch,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        timeout = TimeLeft.AtLeastSome(timeout);
        var (first, started) = (Interlocked.Exchange(ref _first, ""), Stopwatch.GetTimestamp());
        var running = first.Length > 0 ? RunFirstAsync(first, sql, batch, timeout) : RunAsync(sql, batch, timeout);
        try
        {
            return await running.WaitAsync(timeout, cancellationToken);
        }
        catch (Exception exception)
        {
            IsUsable = false;
            if (running.IsCompleted)
            {
                connection.Dispose();
            }
            else
            {
                _ = AbandonAsync(
                    running,
                    TimeSpan.FromSeconds(WholeSeconds(timeout)) - Stopwatch.GetElapsedTime(started)
                );
            }
            if (exception is OperationCanceledException && cancellationToken.IsCancellationRequested)
            {
                throw;
            }
            throw FailureClassifier.Unreachable(key, exception, timeout);
        }
    }

    /// <summary>Closes the socket unless the answer comes first; only then may the driver's object be touched again.</summary>
    private async Task AbandonAsync(Task running, TimeSpan patience)
    {
        await running.WaitAsync(TimeLeft.AtLeastSome(patience)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!running.IsCompleted)
        {
            Socket?.Dispose();
        }
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await connection.DisposeAsync();
    }

    private async Task<BatchResult> RunFirstAsync(string first, string sql, RepeatedBatch? batch, TimeSpan timeout)
    {
        var result = await RunAsync($"{first}; {sql}", batch, timeout);
        return result is { Tables.Count: 0, Error.Number: UnknownSystemVariable }
            ? await RunAsync(sql, batch, timeout)
            : result;
    }

    private async Task<BatchResult> RunAsync(string sql, RepeatedBatch? batch, TimeSpan timeout)
    {
        List<ResultTable> tables = [];
        try
        {
            // The driver's own bound sets a timer for each read and write. It is needed only where we cannot close the socket.
            await using var command = new MySqlCommand(sql, connection)
            {
                CommandTimeout = Socket is null ? WholeSeconds(timeout) : 0,
            };
            await using var reader = await command.ExecuteReaderAsync();
            do
            {
                if (reader.FieldCount > 0)
                {
                    tables.Add(await ResultTable.ReadAsync(reader, batch, tables.Count));
                }
            } while (await reader.NextResultAsync());
            return new(tables, null);
        }
        catch (MySqlException exception) when (FailureClassifier.IsFromLivingServer(exception))
        {
            return new(tables, exception);
        }
    }

    private static int WholeSeconds(TimeSpan timeout) => (int)Math.Clamp(Math.Ceiling(timeout.TotalSeconds), 1, 86400);
}
