namespace Ham4Db.Storage;

/// <summary>
/// Applies the calls of a <see cref="WriteQueue"/> in as few transactions as possible. One that was rolled back, or never
/// reached its commit, is repeated. The outcome of a commit without an answer is unknown.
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
            foreach (var part in calls.GroupBy(call => call.Replication).SelectMany(Parts))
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
        IEnumerable<PendingWrite> calls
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
                    connection => new SqlTransaction(dialect, server, connection, time).CommitAsync(part, fence),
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
                    servers.Leave(server, fault);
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
}
