using System.Data.Common;

namespace Ham4Db.Storage;

/// <summary>The server that a store is used at, with its connections.</summary>
/// <param name="host">Where it is.</param>
/// <param name="source">Its connections.</param>
/// <param name="readers">How many read at once.</param>
internal sealed class SqlServer(StoreHost host, DbDataSource source, int readers) : IAsyncDisposable
{
    // Who waits here for a connection waits for others, not for the server.
    private readonly SemaphoreSlim free = new(readers);

    public StoreHost Host => host;

    /// <summary>The statements of a transaction go there one by one.</summary>
    public bool IsOneByOne { get; set; }

    /// <summary>Positions of changes before this one were told by another server, or before this one failed, and mean nothing here.</summary>
    public long Origin { get; set; }

    /// <summary>Uses a connection as one of many readers.</summary>
    /// <param name="use">What to do with it.</param>
    /// <param name="ct">Gives up, at once: what was begun is finished unseen.</param>
    public async Task<T> ReadAsync<T>(Func<DbConnection, Task<T>> use, CancellationToken ct)
    {
        await free.WaitAsync(ct);
        return await RunAsync(use, () => free.Release(), ct);
    }

    /// <summary>The same without a queue, for the one writer.</summary>
    public Task<T> UseAsync<T>(Func<DbConnection, Task<T>> use, CancellationToken ct) => RunAsync(use, () => { }, ct);

    /// <summary>Closes the connections that nobody uses now, and the others as they come back.</summary>
    public async ValueTask DisposeAsync() => await source.DisposeAsync();

    // Drivers wait for a server that hangs, even to tell it that nobody waits any more.
    private Task<T> RunAsync<T>(Func<DbConnection, Task<T>> use, Action done, CancellationToken ct) =>
        Task.Run(
                async () =>
                {
                    try
                    {
                        await using var connection = await source.OpenConnectionAsync(CancellationToken.None);
                        return await use(connection);
                    }
                    finally
                    {
                        done();
                    }
                },
                CancellationToken.None
            )
            .WaitAsync(ct);
}
