namespace Ham4Db.Storage.Tests.Sql;

/// <summary>A real database server for stores, with an account that has rights on schemas called ham4db_… alone.</summary>
public abstract class StoreServer : IAsyncLifetime
{
    protected const string User = "store";

    /// <summary>With the characters that an address has a use for.</summary>
    public const string AccountPassword = "p@ss:w/rd?#%&é'";

    private static int _schemas;

    private SqlTableStore? _shared;

    /// <summary>The scheme, as in mysql://.</summary>
    public abstract string Scheme { get; }

    /// <summary>Host and port.</summary>
    public abstract string Host { get; }

    /// <summary>One store for tests that need none of their own.</summary>
    public ITableStore Shared => _shared ??= new(StoreAddress.Parse(NewAddress()));

    /// <summary>An address with a schema that does not exist yet.</summary>
    public string NewAddress() => Address($"ham4db_{Interlocked.Increment(ref _schemas)}");

    /// <summary>An address with a schema.</summary>
    public string Address(string schema) =>
        $"{Scheme}://{User}:{Uri.EscapeDataString(AccountPassword)}@{Host}/{schema}";

    /// <summary>Runs statements as the server's administrator.</summary>
    public abstract Task ExecuteAsync(string schema, string sql);

    public abstract ValueTask InitializeAsync();

    public async ValueTask DisposeAsync()
    {
        if (_shared is not null)
        {
            await _shared.DisposeAsync();
        }
        await StopAsync();
        GC.SuppressFinalize(this);
    }

    protected abstract ValueTask StopAsync();
}
