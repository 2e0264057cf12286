using System.Runtime.CompilerServices;

namespace Ham4Db.Storage;

/// <summary>
/// A store that several processes share, with a copy on this machine that takes its place while it cannot be reached. What was changed meanwhile is merged into the shared store
/// when it is back. Other disconnected managers continue with their own copies, so code that acts on this data must be safe when two managers run it.
/// </summary>
public sealed class DetachableTableStore : ITableStore, IChangeFeed, IAsyncDisposable
{
    /// <summary>The problem that is reported during <see cref="KeepAsync"/>.</summary>
    public const string KeptReason = "The cluster that holds the store is paused.";

    private const string TrialTable = "trialwrite";
    private const long Never = long.MinValue;

    /// <summary>After so long without an answer the copy is used. A store whose own primary is replaced may take no longer.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan TryAgain = TimeSpan.FromSeconds(1);

    private readonly Func<ITableStore> _open;
    private readonly ITableStore _local;
    private readonly LocalCopy _copy;
    private readonly LocalChanges _changes;
    private readonly KeptCopy _kept;
    private readonly CopiedTables _tables;
    private readonly TimeProvider _time;
    private readonly Action<StoreNotice> _tell;
    private readonly Action<Exception> _trouble;
    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _gate = new(1, 1);
    private readonly SemaphoreSlim _copying = new(1, 1);
    private readonly SemaphoreSlim _attaching = new(1, 1);
    private readonly Task _following;
    private volatile ITableStore? _shared;
    private volatile StoreNotice? _detached;
    private volatile bool _isKept;
    private volatile bool _wasKept;
    private volatile bool _needsTrialWrite;
    private long _answeredAt;
    private long _unwritableSince = Never;
    private long _generation;
    private long _position;
    private int _absences;

    /// <summary>Opens the shared store, or begins with the copy where that cannot be reached and there is one.</summary>
    /// <param name="open">Opens the shared store, which must tell its changes at once.</param>
    /// <param name="local">Holds the copy, and must tell its changes at once. It is disposed with this store.</param>
    /// <param name="tables">What is copied.</param>
    /// <param name="tell">Is told when the shared store is left and when it is back.</param>
    /// <param name="trouble">Is told what should not happen; it is tried again.</param>
    /// <param name="time">The clock.</param>
    /// <exception cref="StoreUnavailableException">The shared store cannot be reached, and there is no copy of it.</exception>
    public DetachableTableStore(
        Func<ITableStore> open,
        ITableStore local,
        CopiedTables tables,
        Action<StoreNotice> tell,
        Action<Exception> trouble,
        TimeProvider time
    )
    {
        (_open, _tell, _trouble, _time, _answeredAt) = (open, tell, trouble, time, time.GetTimestamp());
        _local = local;
        _tables = tables;
        _copy = new LocalCopy(_local, tables, WriteCopiedAsync);
        _changes = new LocalChanges(_local, tables);
        _kept = new KeptCopy(_local, tables, time);
        try
        {
            _isKept = _wasKept = _kept.FindIdAsync().GetAwaiter().GetResult() is not null;
            _shared = _isKept ? throw new StoreUnavailableException(KeptReason) : open();
            // A process that died while it was cut off has left what is yet to be merged.
            if (_changes.AnyAsync().GetAwaiter().GetResult())
            {
                _detached = new StoreNotice(
                    time.GetUtcNow(),
                    "Changes that were made while the store could not be reached are merged first."
                );
            }
        }
        catch (StoreUnavailableException exception) when (_copy.HasRowsAsync().GetAwaiter().GetResult())
        {
            _detached = new StoreNotice(time.GetUtcNow(), exception.Message);
            tell(_detached);
        }
        catch
        {
            CloseAsync(_local).AsTask().GetAwaiter().GetResult();
            throw;
        }

        _following = Task.Run(FollowAsync);
    }

    /// <summary>Since when, and why, the copy is used; null while the shared store is.</summary>
    public StoreNotice? Detached => _detached;

    /// <summary>Whether the shared store is left alone until <see cref="Release"/>.</summary>
    public bool IsKept => _isKept;

    /// <inheritdoc/>
    public bool IsImmediate => true;

    private FeedGeneration Generation => new(Interlocked.Read(ref _generation));

    /// <inheritdoc/>
    public Task<StoredRow?> GetAsync(string table, string partitionKey, string rowKey, CancellationToken ct) =>
        ReadAsync(store => Holding(table, store).GetAsync(table, partitionKey, rowKey, ct));

    /// <inheritdoc/>
    public async IAsyncEnumerable<StoredRow> QueryAsync(
        string table,
        RowRange range,
        [EnumeratorCancellation] CancellationToken ct
    )
    {
        var rows = await ReadAsync(async store =>
        {
            var opened = Holding(table, store).QueryAsync(table, range, ct).GetAsyncEnumerator(ct);
            try
            {
                return (Rows: opened, HasFirst: await opened.MoveNextAsync());
            }
            catch
            {
                await opened.DisposeAsync();
                throw;
            }
        });
        await using (rows.Rows)
        {
            for (var has = rows.HasFirst; has; has = await rows.Rows.MoveNextAsync())
            {
                yield return rows.Rows.Current;
            }
        }
    }

    /// <inheritdoc/>
    public async Task<string> WriteAsync(string table, RowWrite write, CancellationToken ct)
    {
        var etag = "";
        await ChangeAsync(table, [write], async store => etag = await store.WriteAsync(table, write, ct), ct);
        return etag;
    }

    /// <inheritdoc/>
    public Task WriteBatchAsync(string table, IReadOnlyList<RowWrite> writes, CancellationToken ct)
    {
        StoreRules.CheckTable(table);

        // An empty batch reaches no server, so it must not count as an answer of the shared store.
        return writes.Count == 0
            ? Task.CompletedTask
            : ChangeAsync(table, writes, store => store.WriteBatchAsync(table, writes, ct), ct);
    }

    /// <inheritdoc/>
    public async ValueTask<long> GetPositionAsync(CancellationToken ct)
    {
        while (true)
        {
            var generation = Generation;
            var earlier = Interlocked.Read(ref _position);
            var position = await ReadFeedAsync(async store =>
                await Generation.GetPositionAsync((IChangeFeed)store, ct)
            );
            if (position >= earlier)
            {
                Interlocked.CompareExchange(ref _position, position, earlier);
                return position;
            }

            // The store was restored, or has failed over with a loss. Its readers would keep rows that it no longer has.
            Interlocked.CompareExchange(ref _generation, generation.Number + 1, generation.Number);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<RowChange>?> ReadAsync(long after, int limit, CancellationToken ct) =>
        await ReadFeedAsync(async store => await Generation.ReadAsync((IChangeFeed)store, after, limit, ct));

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        // The host disposes it once for each of its registrations.
        if (_stop.IsCancellationRequested)
        {
            return;
        }

        await _stop.CancelAsync();
        await _following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await CloseAsync(_shared);
        await CloseAsync(_local);
        _copy.Dispose();
        _gate.Dispose();
        _copying.Dispose();
        _attaching.Dispose();
        _stop.Dispose();
    }

    /// <summary>Whether the shared store is in use, and is on a server.</summary>
    /// <exception cref="StoreUnavailableException">The store cannot be asked.</exception>
    public async Task<bool> IsOnAsync(ServerMark mark, CancellationToken ct) =>
        _detached is null && _shared is IServerStore sql && await sql.IsOnAsync(mark, ct);

    /// <summary>Brings the copy up to date, and uses it until <see cref="Return"/> is called.</summary>
    /// <exception cref="StoreUnavailableException">The copy could not be brought up to date.</exception>
    public async Task LeaveAsync(string reason)
    {
        if (_detached is null)
        {
            await CopyAsync();
        }

        Interlocked.Increment(ref _absences);
        try
        {
            await DetachAsync(reason);
        }
        catch
        {
            Return();
            throw;
        }
    }

    /// <summary>Ends one <see cref="LeaveAsync"/>. The changes are merged as soon as the shared store answers.</summary>
    public void Return() => Interlocked.Decrement(ref _absences);

    /// <summary>Writes the mark for <see cref="KeepAsync"/> into the shared store, if that can be reached.</summary>
    public async Task MarkAsync(string id)
    {
        try
        {
            if (_detached is null)
            {
                await KeptCopy.MarkAsync(_shared!, id, _stop.Token);
            }
        }
        catch (StoreUnavailableException)
        {
            // Without the mark, the store later counts as restored.
        }
    }

    /// <summary>
    /// Leaves the shared store until <see cref="Release"/>, also across restarts. If the store then lacks the mark, it
    /// was restored or replaced, and is overwritten with the copy.
    /// </summary>
    /// <exception cref="StoreUnavailableException">There is no complete copy, or it cannot be written.</exception>
    public async Task KeepAsync(string id)
    {
        if (_isKept && await _kept.FindIdAsync() == id)
        {
            return;
        }

        // This keeps a return to the shared store from coming between the steps.
        await _attaching.WaitAsync(_stop.Token);
        try
        {
            var shared = _detached is null && await TryCopyAsync() ? _shared : null;
            await _kept.KeepAsync(shared, id, _stop.Token);
            (_isKept, _wasKept) = (true, true);
            await DetachAsync(KeptReason);
        }
        finally
        {
            _attaching.Release();
        }
    }

    /// <summary>Ends <see cref="KeepAsync"/>. The shared store is used again as soon as it answers.</summary>
    public void Release() => _isKept = false;

    private static ValueTask CloseAsync(ITableStore? store) => (store as IAsyncDisposable)?.DisposeAsync() ?? default;

    private ITableStore Holding(string table, ITableStore store) =>
        store == _local && _tables.SharedOnly.Contains(table)
            ? throw new StoreUnavailableException(
                "This manager is working on its local copy. Try again when the store's cluster accepts writes and is not paused."
            )
            : store;

    // A read of the change feed can be answered from memory, which says nothing about the store.
    private Task<T> ReadFeedAsync<T>(Func<ITableStore, Task<T>> read) => ReadAsync(read, reachesServer: false);

    private async Task<T> ReadAsync<T>(Func<ITableStore, Task<T>> read, bool reachesServer = true)
    {
        if (_detached is null)
        {
            try
            {
                var result = await read(_shared!);
                if (reachesServer)
                {
                    Volatile.Write(ref _answeredAt, _time.GetTimestamp());
                }
                return result;
            }
            catch (StoreUnavailableException exception)
            {
                if (!await TryDetachAsync(exception))
                {
                    throw;
                }
            }
        }

        return await read(_local);
    }

    private async Task ChangeAsync(
        string table,
        IReadOnlyList<RowWrite> writes,
        Func<ITableStore, Task> change,
        CancellationToken ct
    )
    {
        if (_detached is null)
        {
            try
            {
                await change(_shared!);
                Volatile.Write(ref _answeredAt, _time.GetTimestamp());
                Volatile.Write(ref _unwritableSince, Never);
                _copy.Note(table, writes);
                return;
            }
            catch (StoreUnavailableException exception)
            {
                // Whether it was written is not known, and only who asked can find out.
                await TryDetachAsync(exception, NoteFailedWrite());
                throw;
            }
        }

        await _gate.WaitAsync(ct);
        try
        {
            // It may have come back while this waited.
            if (_detached is not null)
            {
                var local = Holding(table, _local);
                await _changes.NoteAsync(table, writes, ct);
                await change(local);
                return;
            }
        }
        finally
        {
            _gate.Release();
        }

        await ChangeAsync(table, writes, change, ct);
    }

    /// <returns>Whether writes keep failing. A primary whose commits wait for its replicas still answers reads.</returns>
    private bool NoteFailedWrite() =>
        Interlocked.CompareExchange(ref _unwritableSince, _time.GetTimestamp(), Never) is not Never and var since
        && _time.GetElapsedTime(since) >= Patience;

    private async Task<bool> TryDetachAsync(StoreUnavailableException exception, bool isUnwritable = false)
    {
        if (_detached is not null)
        {
            return true;
        }
        var answers = !exception.IsRefused && _time.GetElapsedTime(Volatile.Read(ref _answeredAt)) < Patience;
        if (!_copy.IsWhole || (answers && !isUnwritable))
        {
            return false;
        }
        _needsTrialWrite = answers;
        await DetachAsync(exception.Message);
        return true;
    }

    private async Task DetachAsync(string reason)
    {
        var notice = new StoreNotice(_time.GetUtcNow(), reason);
        await _gate.WaitAsync();
        try
        {
            if (_detached is not null)
            {
                return;
            }
            await _copy.WriteNotedAsync();
            Interlocked.Increment(ref _generation);
            _detached = notice;
        }
        finally
        {
            _gate.Release();
        }
        _tell(notice);
    }

    private async Task FollowAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            var pause = Pause;
            try
            {
                if (_detached is null)
                {
                    await CopyAsync();
                }
                else if (_isKept)
                {
                    await DisconnectAsync();
                }
                else if (Volatile.Read(ref _absences) == 0)
                {
                    await AttachAsync();
                }
            }
            catch (Exception exception) when (exception is StoreUnavailableException or OperationCanceledException)
            {
                pause = TryAgain;
            }
            // Whatever it is, without this loop the store would never be used again, or the copy grow old unseen.
            catch (Exception exception)
            {
                pause = TryAgain;
                _copy.BeginAnew();
                _trouble(exception);
            }

            await Task.Delay(pause, _time, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task CopyAsync()
    {
        await _copying.WaitAsync(_stop.Token);
        try
        {
            var began = _time.GetTimestamp();
            await _copy.FollowAsync(_shared!, _stop.Token);
            Volatile.Write(ref _answeredAt, began);
        }
        finally
        {
            _copying.Release();
        }
    }

    private async Task<bool> TryCopyAsync()
    {
        try
        {
            await CopyAsync();
            return true;
        }
        catch (Exception exception)
            when (exception is StoreUnavailableException or OperationCanceledException && _copy.IsWhole)
        {
            return false;
        }
    }

    // An open store would write to any of its servers that starts to accept writes. A new one also creates missing tables.
    private async Task DisconnectAsync()
    {
        if (_shared is { } shared)
        {
            // Calls that began before the store was left may still use it.
            await Task.Delay(Patience, _time, _stop.Token);
            _shared = null;
            await CloseAsync(shared);
        }
    }

    // What was read before the store was lost must not take the place of what has been decided since.
    private async Task WriteCopiedAsync(string table, IReadOnlyList<RowWrite> writes)
    {
        await _gate.WaitAsync(_stop.Token);
        try
        {
            if (_detached is not null)
            {
                throw new OperationCanceledException("The local copy no longer belongs to this store.");
            }
            await _local.WriteBatchAsync(table, writes, _stop.Token);
        }
        finally
        {
            _gate.Release();
        }
    }

    private async Task AttachAsync()
    {
        await _attaching.WaitAsync(_stop.Token);
        try
        {
            if (!_isKept)
            {
                await MergeAsync();
            }
        }
        finally
        {
            _attaching.Release();
        }
    }

    private async Task MergeAsync()
    {
        var shared = _shared ??= await Task.Run(_open);
        await ((IChangeFeed)shared).GetPositionAsync(_stop.Token);

        // That answer proves nothing about a store that was left although it answered.
        if (_needsTrialWrite)
        {
            await shared.WriteAsync(
                TrialTable,
                RowWrite.Of(WriteKind.Upsert, TrialTable, TrialTable, _time.GetUtcNow()),
                _stop.Token
            );
            _needsTrialWrite = false;
        }

        await _gate.WaitAsync(_stop.Token);
        try
        {
            await (_wasKept ? _kept.RestoreAsync(shared, _stop.Token) : Task.CompletedTask);
            await _changes.MergeAsync(shared, _stop.Token);
            await (_wasKept ? _kept.EndAsync(_stop.Token) : Task.CompletedTask);
            _wasKept = false;
            Volatile.Write(ref _unwritableSince, Never);
            _copy.BeginAnew();
            Volatile.Write(ref _answeredAt, _time.GetTimestamp());
            Interlocked.Increment(ref _generation);
            _detached = null;
        }
        finally
        {
            _gate.Release();
        }

        _tell(new StoreNotice(_time.GetUtcNow(), Problem: ""));
    }
}
