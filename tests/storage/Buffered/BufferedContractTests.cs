namespace Ham4Db.Storage.Tests.Buffered;

/// <summary>A store that keeps its writes in memory behaves like any other.</summary>
public sealed class BufferedContractTests : TableStoreContract, IAsyncLifetime
{
    private readonly TempFolder _folder = new();
    private readonly BufferedTableStore _store;

    public BufferedContractTests() => _store = new(new SqliteTableStore(_folder.File("fleet.db")), TimeProvider.System);

    protected override ITableStore Store => _store;

    public async ValueTask InitializeAsync() => await _store.BufferAsync();

    public async ValueTask DisposeAsync()
    {
        await _store.DisposeAsync();
        _folder.Dispose();
    }
}
