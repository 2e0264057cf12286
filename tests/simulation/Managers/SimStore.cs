using System.Runtime.CompilerServices;
using Ham4Db.Storage;

namespace Ham4Db.Simulator.Managers;

/// <summary>One process's access to <see cref="Tables"/>.</summary>
internal abstract class SimStore(World world, Tables tables) : ITableStore, IChangeFeed
{
    public bool IsImmediate => true;

    protected World World => world;

    protected Tables Rows => tables;

    /// <summary>How long a write that is accepted now takes.</summary>
    protected TimeSpan WriteTime =>
        TimeSpan.FromTicks(Math.Max((tables.StalledUntil - world.Now).Ticks, 0)) + world.Scheduler.Between(0.2, 3);

    public async Task<StoredRow?> GetAsync(string table, string partitionKey, string rowKey, CancellationToken ct) =>
        await ReadAsync(() => tables.Get(table, partitionKey, rowKey), ct);

    public async IAsyncEnumerable<StoredRow> QueryAsync(
        string table,
        RowRange range,
        [EnumeratorCancellation] CancellationToken ct
    )
    {
        foreach (var row in await ReadAsync(() => tables.Query(table, range), ct))
        {
            yield return row;
        }
    }

    public Task<string> WriteAsync(string table, RowWrite write, CancellationToken ct) =>
        WriteGroupAsync(table, [write], ct);

    public async Task WriteBatchAsync(string table, IReadOnlyList<RowWrite> writes, CancellationToken ct)
    {
        foreach (var partition in writes.GroupBy(write => write.PartitionKey))
        {
            await WriteGroupAsync(table, [.. partition], ct);
        }
    }

    public ValueTask<long> GetPositionAsync(CancellationToken ct) => ReadAsync(() => tables.Position, ct);

    public ValueTask<IReadOnlyList<RowChange>?> ReadAsync(long after, int limit, CancellationToken ct) =>
        ReadAsync(() => tables.ChangesAfter(after, limit), ct);

    protected abstract ValueTask<T> ReadAsync<T>(Func<T> read, CancellationToken cancellationToken);

    protected abstract Task<T> CommitAsync<T>(Func<T> write, CancellationToken cancellationToken);

    /// <summary>Commits what need not reach a replica.</summary>
    protected virtual Task<T> CommitUnloggedAsync<T>(Func<T> write, CancellationToken cancellationToken) =>
        CommitAsync(write, cancellationToken);

    private async Task<string> WriteGroupAsync(
        string table,
        IReadOnlyList<RowWrite> writes,
        CancellationToken cancellationToken
    )
    {
        world.TellStoreWrite(table, writes[0].RowKey.Length);
        var write = () => tables.Write(table, writes);
        var (etag, conflict) = writes.All(row => row.Replication == RowReplication.None)
            ? await CommitUnloggedAsync(write, cancellationToken)
            : await CommitAsync(write, cancellationToken);
        return conflict is null ? etag : throw conflict;
    }
}

/// <summary>A SQLite file on the manager's disk.</summary>
internal sealed class LocalStore(World world, Tables tables, Host host) : SimStore(world, tables)
{
    protected override ValueTask<T> ReadAsync<T>(Func<T> read, CancellationToken cancellationToken) => new(read());

    protected override async Task<T> CommitAsync<T>(Func<T> write, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        await World.Scheduler.DelayAsync(WriteTime);
        var result = host.IsDiskFull ? throw new StoreUnavailableException("The database or disk is full.") : write();

        // The process can die between the commit and the moment at which it learns of it.
        await World.Scheduler.DelayAsync(World.Scheduler.Between(0, 1));
        return result;
    }
}

/// <summary>A connection to the SQL server that managers share, with the timeouts of the real store.</summary>
internal sealed class RemoteStore(World world, StoreServer server, SimProcess process) : SimStore(world, server.Tables)
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(2.5);
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan SearchTimeout = TimeSpan.FromSeconds(0.5);

    private bool _hasWriteFailed;

    protected override async ValueTask<T> ReadAsync<T>(Func<T> read, CancellationToken cancellationToken)
    {
        await FindServerAsync(cancellationToken);
        var call = new Call<T>(World.Network, process, server) { IsRead = true };
        return Unwrap(await call.SendAsync(answer => answer(read()), ReadTimeout, cancellationToken));
    }

    protected override async Task<T> CommitAsync<T>(Func<T> write, CancellationToken cancellationToken)
    {
        await FindServerAsync(cancellationToken);
        return await SendWriteAsync(write, WriteTimeout, cancellationToken);
    }

    // After a failed write, the real store uses a server again only when that server has taken a write.
    private Task FindServerAsync(CancellationToken cancellationToken) =>
        _hasWriteFailed ? SendWriteAsync(() => true, SearchTimeout, cancellationToken) : Task.CompletedTask;

    private async Task<T> SendWriteAsync<T>(Func<T> write, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var call = new Call<T>(World.Network, process, server);
        var reply = await call.SendAsync(Commit, timeout, cancellationToken);
        _hasWriteFailed = reply.Failure is not null;
        return Unwrap(reply);

        void Commit(Action<T> answer) => World.Scheduler.Current.After(WriteTime, () => answer(write()));
    }

    private static T Unwrap<T>(Reply<T> reply) =>
        reply.Failure is { } failure
            ? throw new StoreUnavailableException($"The store cannot be reached: {failure}.")
            {
                IsRefused = failure == CallFailure.Refused,
            }
            : reply.Value!;
}
