using System.Collections.Concurrent;
using System.Data.Common;

namespace Ham4Db.Topologies.Routing;

/// <summary>
/// An application with a pool of connections that commits short transactions. Like most pools it tests a connection
/// before use. It repeats no request, and has no timeout that a failover would reach.
/// </summary>
public sealed class Application : IAsyncDisposable
{
    public const int UsualPoolSize = 4;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly Func<DbConnection> _connect;
    private readonly string _table;
    private readonly string _token = Guid.NewGuid().ToString("N");
    private readonly ConcurrentQueue<(long Id, TimeSpan At)> _commits = new();
    private readonly ConcurrentQueue<(string Message, TimeSpan At)> _errors = new();
    private readonly Task _workers;
    private long _lastId = Random.Shared.NextInt64(1L << 40, 1L << 60);
    private volatile bool _isStopping;

    public Application(Func<DbConnection> connect, string table, int poolSize = UsualPoolSize)
    {
        (_connect, _table) = (connect, table);
        _workers = Task.WhenAll(Enumerable.Range(0, poolSize).Select(_ => Task.Run(WorkAsync)));
    }

    public int Commits => _commits.Count;

    /// <summary>The message of each failed request.</summary>
    public IReadOnlyList<string> Errors => [.. _errors.Select(error => error.Message)];

    public IReadOnlyList<TimeSpan> CommitTimes => [.. _commits.Select(commit => commit.At).Order()];

    public int CountErrors(TimeSpan from, TimeSpan until) =>
        _errors.Count(error => error.At >= from && error.At <= until);

    /// <summary>The longest time between two commits, of which the second came after a moment of <see cref="RunClock"/>.</summary>
    public TimeSpan GapSince(TimeSpan moment)
    {
        var times = CommitTimes;
        return times.Zip(times.Skip(1)).Where(pair => pair.Second > moment).Max(pair => pair.Second - pair.First);
    }

    /// <summary>Counts the acknowledged rows that a server lacks.</summary>
    public async Task<int> CountLostAsync(IDatabaseServer server, CancellationToken cancellationToken)
    {
        var missing = _commits.Select(commit => commit.Id).ToHashSet();
        await using var connection = await server.ConnectAsync(cancellationToken);
        await using var command = connection.CreateCommand();
        command.CommandText = $"SELECT id FROM {_table} WHERE token = '{_token}'";
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        while (await reader.ReadAsync(cancellationToken))
        {
            missing.Remove(reader.GetInt64(0));
        }

        return missing.Count;
    }

    public async ValueTask DisposeAsync()
    {
        _isStopping = true;
        await _workers.WaitAsync(TimeSpan.FromSeconds(1)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task WorkAsync()
    {
        while (!_isStopping)
        {
            try
            {
                await using var connection = _connect();
                await connection.OpenAsync();
                do
                {
                    await CommitAsync(connection);
                    await Task.Delay(Pause);
                } while (!_isStopping && await IsAliveAsync(connection));
            }
            catch (Exception exception)
            {
                _errors.Enqueue((exception.Message, RunClock.Now));
                await Task.Delay(Pause);
            }
        }
    }

    private async Task CommitAsync(DbConnection connection)
    {
        var id = Interlocked.Increment(ref _lastId);
        await ExecuteAsync(connection, "BEGIN");
        await ExecuteAsync(connection, $"INSERT INTO {_table} (id, token) VALUES ({id}, '{_token}')");
        await ExecuteAsync(connection, "COMMIT");
        _commits.Enqueue((id, RunClock.Now));
    }

    private static async Task<bool> IsAliveAsync(DbConnection connection)
    {
        try
        {
            await ExecuteAsync(connection, "SELECT 1");
            return true;
        }
        catch (DbException)
        {
            return false;
        }
    }

    private static async Task ExecuteAsync(DbConnection connection, string statement)
    {
        await using var command = connection.CreateCommand();
        command.CommandText = statement;
        await command.ExecuteNonQueryAsync();
    }
}
