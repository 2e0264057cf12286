namespace Ham4Db.Storage.Tests.Detached;

/// <summary>With the copy behind it the shared store is the same to everybody.</summary>
public sealed class DetachableContractTests : TableStoreContract, IAsyncDisposable
{
    private readonly TempFolder _folder = new();
    private DetachableTableStore? _store;

    protected override ITableStore Store =>
        _store ??= new DetachableTableStore(
            () => new SqliteTableStore(Path.Combine(_folder.Path, "shared.db")),
            new SqliteTableStore(Path.Combine(_folder.Path, "copy.db")),
            DetachedTests.Tables,
            _ => { },
            exception => throw exception,
            TimeProvider.System
        );

    public async ValueTask DisposeAsync()
    {
        if (_store is not null)
        {
            await _store.DisposeAsync();
        }
        _folder.Dispose();
    }
}
