using System.Data.Common;

namespace Ham4Db.Storage;

/// <summary>The server that a store is used at, with its connections.</summary>
/// <param name="host">Where it is.</param>
/// <param name="source">Its connections.</param>
/// <param name="time">The clock.</param>
internal sealed class SqlServer(StoreHost host, DbDataSource source, TimeProvider time) : IAsyncDisposable
{
    /// <summary>The readers, the writer, and one that the writer has given up.</summary>
    public const int MostConnections = 1 + ExtraReaders + 2;

    // The server may be a managed one, whose connections belong to applications. More are opened only while reads queue up.
    private const int ExtraReaders = 15;
    private static readonly TimeSpan LongQueue = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Burst = TimeSpan.FromSeconds(5);

    private readonly SemaphoreSlim regular = new(1);
    private readonly SemaphoreSlim extra = new(ExtraReaders);
    private long queuedAt;

    public StoreHost Host => host;

    /// <summary>The statements of a transaction go there one by one.</summary>
    public bool IsOneByOne { get; set; }

    /// <summary>The account can write there without the replication log.</summary>
    public bool WritesUnlogged { get; set; }

    /// <summary>The unlogged rows that hide nothing have been removed.</summary>
    public bool IsSwept { get; set; }

    /// <summary>Positions of changes before this one were told by another server, or before this one failed, and mean nothing here.</summary>
    public long Origin { get; set; }

    /// <summary>Uses a connection as one of many readers.</summary>
    /// <param name="use">What to do with it.</param>
    /// <param name="ct">Gives up, at once: what was begun is finished unseen.</param>
    public async Task<T> ReadAsync<T>(Func<DbConnection, Task<T>> use, CancellationToken ct)
    {
        var lane = await EnterAsync(ct);
        return await RunAsync(use, () => lane.Release(), ct);
    }

    /// <summary>The same without a queue, for the one writer.</summary>
    public Task<T> UseAsync<T>(Func<DbConnection, Task<T>> use, CancellationToken ct) => RunAsync(use, () => { }, ct);

    /// <summary>Closes the connections that nobody uses now, and the others as they come back.</summary>
    public async ValueTask DisposeAsync() => await source.DisposeAsync();

    private async Task<SemaphoreSlim> EnterAsync(CancellationToken ct)
    {
        var isBurst = Volatile.Read(ref queuedAt) is > 0 and var at && time.GetElapsedTime(at) < Burst;
        if (await regular.WaitAsync(isBurst ? TimeSpan.Zero : LongQueue, ct))
        {
            return regular;
        }

        if (!isBurst)
        {
            Volatile.Write(ref queuedAt, time.GetTimestamp());
        }

        await extra.WaitAsync(ct);
        return extra;
    }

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
