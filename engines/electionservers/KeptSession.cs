using System.Data;
using System.Data.Common;
using System.Globalization;
using System.Net.Sockets;
using Ham4Db.Core.Determinism;

namespace Ham4Db.ElectionServers;

/// <summary>
/// One connection that only a look reopens. A statement therefore never reaches a server process that was not looked at,
/// whose data may be another.
/// </summary>
internal sealed class KeptSession(Func<DbConnection> create, Func<KeptSession, Task>? prepare = null) : IAsyncDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    private DbConnection? _connection;

    /// <summary>How long a call may take if the driver's own timeout does not end it.</summary>
    public TimeSpan Limit { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>Reads the state, over a new connection if the old one has ended.</summary>
    public async Task<T> LookAsync<T>(Func<Task<T>> read)
    {
        if (_connection is { State: ConnectionState.Open })
        {
            try
            {
                return await read();
            }
            catch (Exception e)
                when (e is DbException or IOException && _connection is not { State: ConnectionState.Open })
            {
                // The server may have restarted.
            }
        }

        await OpenAsync();
        return await read();
    }

    public async Task OpenAsync()
    {
        await DisposeAsync();
        _connection = create();
        try
        {
            await AwaitAsync(_connection.OpenAsync());
            await (prepare?.Invoke(this) ?? Task.CompletedTask);
        }
        catch
        {
            await DisposeAsync();
            throw;
        }
    }

    public Task ExecuteAsync(string sql) => QueryAsync(sql);

    public async Task<Row> QueryRowAsync(string sql) => (await QueryAsync(sql))[0];

    /// <summary>The rows of every statement.</summary>
    public async Task<List<Row>> QueryAsync(string sql)
    {
        if (_connection is not { State: ConnectionState.Open })
        {
            throw new IOException("The connection to the server has ended.");
        }

        try
        {
            var reading = ReadAsync(_connection, sql);
            await AwaitAsync(reading);
            return await reading;
        }
        catch (SocketException e)
        {
            // MySQL's driver does not wrap the failure of a write to a Unix socket.
            await DisposeAsync();
            throw new IOException("The connection to the server has ended.", e);
        }
    }

    /// <summary>Repeats a query until its first value is 1.</summary>
    /// <exception cref="TimeoutException">It never was.</exception>
    public async Task UntilAsync(string sql, int timeoutSeconds)
    {
        var started = TimeProvider.System.GetTimestamp();
        while ((await QueryRowAsync(sql)).First != "1")
        {
            if (TimeProvider.System.GetElapsedTime(started).TotalSeconds > timeoutSeconds)
            {
                throw new TimeoutException($"The server did not reach this state within {timeoutSeconds} s: {sql}");
            }

            await Task.Delay(PollInterval);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await (_connection?.DisposeAsync() ?? ValueTask.CompletedTask);
        _connection = null;
    }

    private async Task AwaitAsync(Task call)
    {
        if (!await call.EndsWithinAsync(Limit, TimeProvider.System))
        {
            _ = DisposeAfterAsync(call, _connection!);
            _connection = null;
            throw new IOException("The server has not responded in time.", new TimeoutException());
        }

        await call;
    }

    // A busy connection cannot be closed. Its call ends when the server responds or exits, or a later session kills it.
    private static async Task DisposeAfterAsync(Task call, DbConnection connection)
    {
        await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await connection.DisposeAsync();
    }

    private static async Task<List<Row>> ReadAsync(DbConnection connection, string sql)
    {
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        await using var reader = await command.ExecuteReaderAsync();
        List<Row> rows = [];
        do
        {
            while (await reader.ReadAsync())
            {
                rows.Add(new Row(reader));
            }
        } while (await reader.NextResultAsync());

        return rows;
    }
}

/// <summary>A row as text. NULL and missing columns are empty, and booleans are 0 or 1.</summary>
internal sealed class Row
{
    private readonly Dictionary<string, string> _values = new(StringComparer.OrdinalIgnoreCase);

    public Row(DbDataReader reader)
    {
        for (var column = 0; column < reader.FieldCount; column++)
        {
            var value = reader.GetValue(column);
            var text = value is bool flag ? (flag ? "1" : "0") : Convert.ToString(value, CultureInfo.InvariantCulture);
            _values[reader.GetName(column)] = text ?? "";
        }

        First = _values[reader.GetName(0)];
    }

    public string First { get; }

    public string this[string column] => _values.GetValueOrDefault(column, "");

    public bool IsOn(string column) => this[column] is not ("" or "0" or "OFF" or "off");

    public long? Number(string column) =>
        long.TryParse(this[column], CultureInfo.InvariantCulture, out var number) ? number : null;
}
