using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Time.Testing;

namespace Ham4Db.Storage.Tests.Buffered;

public sealed class BufferedTests : IAsyncDisposable
{
    private const string Table = "Things";

    private readonly TempFolder _folder = new();
    private readonly FakeTimeProvider _time = new();
    private readonly SqliteTableStore _file;
    private readonly BufferedTableStore _store;

    public BufferedTests()
    {
        _file = new(_folder.File("fleet.db"));
        _store = new(new SqliteTableStore(_folder.File("fleet.db")), _time);
    }

    private static CancellationToken Canceled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Buffered_rows_hide_those_of_the_file_until_they_are_saved()
    {
        await WriteAsync("a", "1");
        await WriteAsync("c", "1");
        await WriteAsync("d", "1");
        await _store.BufferAsync();

        await _store.WriteAsync(Table, new RowWrite(WriteKind.Delete, "p", "a"), Canceled);
        await WriteAsync("b", "2");
        await WriteAsync("d", "2");

        Assert.Equal(["b2", "c1"], await ListAsync(_store, limit: 2));
        Assert.Equal(["a1", "c1", "d1"], await ListAsync(_file));
        await _store.FlushAsync(Table);
        await WriteAsync("e", "3");
        Assert.Equal(["b2", "c1", "d2", "e3"], await ListAsync(_file));
    }

    [Fact]
    public async Task A_stalled_write_releases_its_caller_and_overwrites_no_later_one()
    {
        await using var other = new SqliteConnection($"Data Source={_folder.File("fleet.db")};Pooling=false");
        await other.OpenAsync(Canceled);
        await using var locking = await other.BeginTransactionAsync(Canceled);
        var stalled = WriteAsync("a", "1");
        Assert.False(_store.IsFailing);
        _time.Advance(BufferedTableStore.Patience * 2);
        Assert.True(_store.IsFailing);

        await _store.BufferAsync();
        await Assert.ThrowsAsync<StoreUnavailableException>(() => stalled);
        await WriteAsync("a", "2");
        var flushing = _store.FlushAsync(Table);
        await WriteAsync("b", "2");
        await locking.RollbackAsync(Canceled);
        await flushing;

        Assert.Equal(["a2", "b2"], await ListAsync(_file));
        Assert.False(_store.IsBuffering);
    }

    [Fact]
    public async Task Readers_of_the_change_feed_start_again_whenever_writes_change_their_place()
    {
        await WriteAsync("a", "1");
        var inFile = await _store.GetPositionAsync(Canceled);
        await _store.BufferAsync();
        var inMemory = await _store.GetPositionAsync(Canceled);
        await WriteAsync("b", "2");

        Assert.Null(await _store.ReadAsync(inFile, 10, Canceled));
        Assert.Equal("b", Assert.Single((await _store.ReadAsync(inMemory, 10, Canceled))!).RowKey);
        await _store.FlushAsync(Table);
        Assert.Null(await _store.ReadAsync(inMemory, 10, Canceled));
        Assert.InRange(inMemory, inFile + 1, await _store.GetPositionAsync(Canceled) - 1);
    }

    public async ValueTask DisposeAsync()
    {
        await _store.DisposeAsync();
        await _file.DisposeAsync();
        _folder.Dispose();
    }

    private static ValueTask<List<string>> ListAsync(ITableStore store, int? limit = null) =>
        store
            .QueryAsync(Table, new RowRange(Limit: limit), Canceled)
            .Select(row => row.RowKey + row.Json)
            .ToListAsync(Canceled);

    private Task<string> WriteAsync(string row, string json) =>
        _store.WriteAsync(Table, new RowWrite(WriteKind.Upsert, "p", row, json), Canceled);
}
