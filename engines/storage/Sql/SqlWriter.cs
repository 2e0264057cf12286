using System.Data.Common;

namespace Ham4Db.Storage;

/// <summary>
/// Applies the calls of a <see cref="WriteQueue"/>: it takes the lock of the store's state and reads the rows in one question, and writes and commits in a second. What was
/// rolled back, or never came to its commit, is done again; of a commit without an answer nobody knows.
/// </summary>
internal sealed class SqlWriter : IDisposable
{
    // Together they fit into the smallest packet that a server may have.
    private const int MaxRows = 300;
    private const int MaxLength = 700_000;

    private static readonly TimeSpan CallLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(4);

    private readonly SqlServers servers;
    private readonly SqlDialect dialect;
    private readonly string store;
    private readonly TimeProvider time;
    private readonly WriteQueue queue;

    public SqlWriter(SqlServers servers, SqlDialect dialect, string store, TimeProvider time)
    {
        (this.servers, this.dialect, this.store, this.time) = (servers, dialect, store, time);
        queue = new(store, calls => CommitAsync(calls).GetAwaiter().GetResult());
    }

    /// <summary>Queues writes; the task ends once they are durable or refused, or nothing came of them for too long.</summary>
    public async Task<string> WriteAsync(
        string table,
        IReadOnlyList<IReadOnlyList<EncodedWrite>> groups,
        CancellationToken ct
    )
    {
        var call = queue.Add(table, groups, ct);
        while (true)
        {
            try
            {
                return await call.Completion.WaitAsync(CallLimit, time, CancellationToken.None);
            }
            catch (TimeoutException e)
            {
                if (!call.HasMoved())
                {
                    call.Failed(
                        new StoreUnavailableException(
                            $"The store {store} did not acknowledge a write within {CallLimit.TotalSeconds} s.",
                            e
                        )
                    );
                }
            }
        }
    }

    /// <summary>Finishes what is queued.</summary>
    public void Dispose() => queue.Dispose();

    private async Task CommitAsync(List<PendingWrite> calls)
    {
        try
        {
            foreach (var part in Parts(calls))
            {
                await ApplyAsync(part);
            }
        }
        catch (Exception e)
        {
            // Whatever it was, the callers must hear of it and the thread must go on.
            calls.ForEach(call => call.Failed(e));
        }
    }

    private static IEnumerable<List<(PendingWrite Call, IReadOnlyList<EncodedWrite> Group)>> Parts(
        List<PendingWrite> calls
    )
    {
        var part = new List<(PendingWrite, IReadOnlyList<EncodedWrite>)>();
        var (rows, length) = (0, 0);
        foreach (var (call, group) in calls.SelectMany(call => call.Groups.Select(group => (call, group))))
        {
            var size = group.Sum(write => write.Json?.Length ?? 0);
            if (part.Count > 0 && (rows + group.Count > MaxRows || length + size > MaxLength))
            {
                yield return part;
                (part, rows, length) = ([], 0, 0);
            }

            part.Add((call, group));
            (rows, length) = (rows + group.Count, length + size);
        }

        yield return part;
    }

    private async Task ApplyAsync(List<(PendingWrite Call, IReadOnlyList<EncodedWrite> Group)> part)
    {
        if (await CommitAsync(part) is { } refusal)
        {
            // What the server refuses to one must not fail the others.
            var calls = part.GroupBy(item => item.Call).Select(own => own.ToList()).ToList();
            if (calls.Count == 1)
            {
                part[0].Call.Failed(refusal);
            }
            else
            {
                foreach (var own in calls)
                {
                    await ApplyAsync(own);
                }
            }
            return;
        }

        foreach (var (call, group) in part)
        {
            if (group == call.Groups[^1])
            {
                call.Committed();
            }
        }
    }

    /// <returns>Why the server does not do it, here or elsewhere; null if it is done.</returns>
    /// <exception cref="StoreUnavailableException">There is no server to do it, or nobody knows whether one did.</exception>
    private async Task<StoreUnavailableException?> CommitAsync(
        List<(PendingWrite Call, IReadOnlyList<EncodedWrite> Group)> part
    )
    {
        var started = time.GetTimestamp();
        while (true)
        {
            var server = await servers.CurrentAsync(CancellationToken.None);
            var fence = new CommitFence();
            using var limit = new CancellationTokenSource(Silence, time);
            try
            {
                var commit = await server.UseAsync(
                    connection => CommitAsync(connection, server.IsOneByOne, part, fence),
                    limit.Token
                );
                commit.Tell();
                return null;
            }
            catch (Exception e)
            {
                var fault = dialect.FaultOf(e);
                if (fault is SqlFault.Server or SqlFault.ReadOnly)
                {
                    servers.Leave(server);
                }
                var isUndone = fence.Close() || fault != SqlFault.Server;
                if (fault == SqlFault.Statement)
                {
                    return servers.Unavailable(server.Host, e);
                }
                if (!isUndone || time.GetElapsedTime(started) > Silence)
                {
                    throw servers.Unavailable(server.Host, e);
                }
            }
        }
    }

    private async Task<SqlCommit> CommitAsync(
        DbConnection connection,
        bool isOneByOne,
        List<(PendingWrite Call, IReadOnlyList<EncodedWrite> Group)> part,
        CommitFence fence
    )
    {
        try
        {
            var (position, oldest, etags) = await LockAsync(connection, isOneByOne, part);
            var commit = new SqlCommit(dialect, time, etags);
            foreach (var (call, group) in part)
            {
                commit.Add(call, group);
            }
            var sql = commit.Sql(position, oldest) is { } changes && fence.Pass() ? changes : dialect.Rollback;
            await sql.RunAsync(connection, isOneByOne);
            return commit;
        }
        catch (Exception) when (connection.State == System.Data.ConnectionState.Open)
        {
            // The connection is used again.
            await dialect.Rollback.RunAsync(connection, isOneByOne);
            throw;
        }
    }

    private async Task<(long Position, long Oldest, Dictionary<SqlKey, string> ETags)> LockAsync(
        DbConnection connection,
        bool isOneByOne,
        List<(PendingWrite Call, IReadOnlyList<EncodedWrite> Group)> part
    )
    {
        var sql = dialect
            .Begin.Then($"SELECT position, {dialect.ReadOnly} FROM ham4db_state WHERE id = 1 FOR UPDATE")
            .Then("SELECT coalesce(min(position), 0) FROM ham4db_change")
            .Then("SELECT table_name, partition_key, row_key, etag FROM ham4db_row WHERE ");
        dialect.Any(
            sql,
            [.. part.SelectMany(item => item.Group.Select(write => SqlKey.Of(item.Call.Table, write))).Distinct()]
        );
        var (position, oldest) = (0L, 0L);
        var etags = new Dictionary<SqlKey, string>();
        await sql.RunAsync(
            connection,
            isOneByOne,
            async state =>
            {
                if (!await state.ReadAsync())
                {
                    throw new InvalidDataException(
                        "The store's table ham4db_state has no row: something else removed it."
                    );
                }
                if (!SqlDialect.IsOff(state.GetValue(1)))
                {
                    throw new ReadOnlyServerException();
                }
                position = state.GetInt64(0);
            },
            async first => oldest = await first.ReadAsync() ? first.GetInt64(0) : 0,
            async rows =>
            {
                while (await rows.ReadAsync())
                {
                    etags[new(rows.GetString(0), rows.GetString(1), rows.GetString(2))] = rows.GetString(3);
                }
            }
        );
        return (position, oldest, etags);
    }
}
