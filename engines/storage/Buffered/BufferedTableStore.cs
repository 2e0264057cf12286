using System.Collections.Concurrent;

namespace Ham4Db.Storage;

/// <summary>
/// One process's store, whose owner can keep writes in memory while the file takes none. Those writes are not durable
/// until <see cref="FlushAsync"/> has returned.
/// </summary>
/// <param name="file">The store beneath, with an immediate change feed. It is disposed with this one.</param>
/// <param name="time">The clock.</param>
public sealed class BufferedTableStore(ITableStore file, TimeProvider time) : ITableStore, IChangeFeed, IAsyncDisposable
{
    /// <summary>A write that takes longer has stalled.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly SemaphoreSlim _gate = new(1, 1);
    private readonly ConcurrentDictionary<Task, long> _pendingSince = new();
    private volatile Phase _phase = new(new FeedGeneration(0), Buffer: null);
    private volatile bool _hasWriteFailed;

    /// <summary>Whether writes go to memory.</summary>
    public bool IsBuffering => _phase.Buffer is not null;

    /// <summary>Whether the file's latest write has failed, or one has stalled.</summary>
    /// <remarks>The writes are sorted, because the order of their hashes would make a simulated round unrepeatable.</remarks>
    public bool IsFailing =>
        _hasWriteFailed || _pendingSince.Values.Order().Any(since => time.GetElapsedTime(since) > Patience);

    /// <inheritdoc/>
    public bool IsImmediate => true;

    /// <inheritdoc/>
    public Task<StoredRow?> GetAsync(string table, string partitionKey, string rowKey, CancellationToken ct) =>
        _phase.Buffer?.GetAsync(table, partitionKey, rowKey, ct) ?? file.GetAsync(table, partitionKey, rowKey, ct);

    /// <inheritdoc/>
    public IAsyncEnumerable<StoredRow> QueryAsync(string table, RowRange range, CancellationToken ct) =>
        _phase.Buffer?.QueryAsync(table, range, ct) ?? file.QueryAsync(table, range, ct);

    /// <inheritdoc/>
    public Task<string> WriteAsync(string table, RowWrite write, CancellationToken ct) =>
        ChangeAsync(table, [write], () => file.WriteAsync(table, write, ct), ct);

    /// <inheritdoc/>
    public Task WriteBatchAsync(string table, IReadOnlyList<RowWrite> writes, CancellationToken ct)
    {
        return ChangeAsync(table, writes, WriteFileAsync, ct);

        async Task<string> WriteFileAsync()
        {
            await file.WriteBatchAsync(table, writes, ct);
            return "";
        }
    }

    /// <inheritdoc/>
    public ValueTask<long> GetPositionAsync(CancellationToken ct)
    {
        var (generation, buffer) = _phase;
        return generation.GetPositionAsync(buffer ?? (IChangeFeed)file, ct);
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<RowChange>?> ReadAsync(long after, int limit, CancellationToken ct)
    {
        var (generation, buffer) = _phase;
        return generation.ReadAsync(buffer ?? (IChangeFeed)file, after, limit, ct);
    }

    /// <summary>Sends writes to memory. Those that are waiting for the file fail, with an unknown outcome.</summary>
    public async Task BufferAsync()
    {
        await _gate.WaitAsync();
        if (!IsBuffering)
        {
            Begin(new RowBuffer(file, _phase.Generation.Number));
        }
        _gate.Release();
    }

    /// <summary>Saves the buffer, and sends writes to the file again. Calls must not overlap.</summary>
    /// <param name="lastTable">Is saved after the tables to which it refers, because the process can die in between.</param>
    /// <exception cref="StoreUnavailableException">The file has failed again, and writes still go to memory.</exception>
    public async Task FlushAsync(string lastTable)
    {
        if (_phase.Buffer is not { } buffer)
        {
            return;
        }

        // A stalled write must not land on top of a newer row.
        await Task.WhenAll(_pendingSince.Keys).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await buffer.SaveAsync(lastTable);

        // Writers wait only for the rows that have changed meanwhile.
        await _gate.WaitAsync();
        try
        {
            await WatchAsync(buffer.SaveAsync(lastTable)).WaitAsync(Patience, time);
            Begin(buffer: null);
        }
        catch (TimeoutException exception)
        {
            throw new StoreUnavailableException("A write to the store has stalled.", exception);
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (file is IAsyncDisposable disposable)
        {
            await disposable.DisposeAsync();
        }
        _gate.Dispose();
    }

    private void Begin(RowBuffer? buffer)
    {
        var ended = _phase;
        _phase = new Phase(new FeedGeneration(ended.Generation.Number + 1), buffer);
        ended.End.SetResult();
    }

    private async Task<string> ChangeAsync(
        string table,
        IReadOnlyList<RowWrite> writes,
        Func<Task<string>> writeFile,
        CancellationToken ct
    )
    {
        Task<string> writing;
        Task waiting;
        await _gate.WaitAsync(ct);
        try
        {
            if (_phase.Buffer is { } buffer)
            {
                return await buffer.WriteAsync(table, writes, ct);
            }
            writing = writeFile();
            waiting = Task.WhenAny(WatchAsync(writing), _phase.End.Task).Unwrap();
        }
        finally
        {
            _gate.Release();
        }
        await waiting;
        return writing.IsCompleted
            ? await writing
            : throw new StoreUnavailableException("A write to the store has stalled.");
    }

    private async Task WatchAsync(Task writing)
    {
        _pendingSince[writing] = time.GetTimestamp();
        try
        {
            await writing;
        }
        finally
        {
            _hasWriteFailed = writing.Exception?.InnerException is StoreUnavailableException;
            _pendingSince.TryRemove(writing, out _);
        }
    }

    /// <summary>A period in which writes go either to the file or to one buffer.</summary>
    private sealed record Phase(FeedGeneration Generation, RowBuffer? Buffer)
    {
        public TaskCompletionSource End { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
