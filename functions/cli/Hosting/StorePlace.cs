using Ham4Db.Runtime.Persistence;
using Ham4Db.Storage;

namespace Ham4Db.Cli.Hosting;

/// <summary>A store that a person names, by a data folder or an address; the folder is kept from managers as long as it is used.</summary>
internal sealed class StorePlace : IAsyncDisposable
{
    private const string File = "fleet.db";

    private readonly IDisposable? _lock;

    private StorePlace(string name, ITableStore store, string advice, IDisposable? folderLock) =>
        (Name, Store, Advice, _lock) = (name, store, advice, folderLock);

    /// <summary>For people; without a password.</summary>
    public string Name { get; }

    public ITableStore Store { get; }

    /// <summary>What to do so that a manager uses it.</summary>
    public string Advice { get; }

    /// <exception cref="CliException">It cannot be used; a sentence says why.</exception>
    public static StorePlace Open(string place, bool isSource)
    {
        try
        {
            return StoreAddress.IsOne(place) ? OpenAddress(StoreAddress.Parse(place)) : OpenFolder(place, isSource);
        }
        catch (FormatException exception)
        {
            throw new CliException(ExitCodes.Usage, exception.Message, exception);
        }
        catch (Exception exception)
        {
            if (StartupErrors.Explain(exception) is { } explained)
            {
                throw explained;
            }
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (Store is IAsyncDisposable store)
        {
            await store.DisposeAsync();
        }
        _lock?.Dispose();
    }

    private static StorePlace OpenAddress(StoreAddress address) =>
        new(
            address.ToString(),
            new SqlTableStore(address),
            "Set Storage to this address, with its password, and start the managers.",
            null
        );

    private static StorePlace OpenFolder(string place, bool isSource)
    {
        if (
            place.Contains("://", StringComparison.Ordinal)
            || place.Contains("AccountName=", StringComparison.OrdinalIgnoreCase)
            || place.Length == 0
        )
        {
            throw new CliException(
                ExitCodes.Usage,
                "Tables can be copied between a data directory and a URL that begins with mysql://, mariadb:// or postgresql://."
            );
        }
        var path = Path.GetFullPath(
            place.StartsWith("sqlite:", StringComparison.OrdinalIgnoreCase) ? place["sqlite:".Length..] : place
        );
        var file =
            path.EndsWith(".db", StringComparison.Ordinal) && !Directory.Exists(path) ? path : Path.Combine(path, File);
        if (isSource && !System.IO.File.Exists(file))
        {
            throw new CliException(ExitCodes.DataFolder, $"There is no file {file}, and so no tables to copy.");
        }
        var folder = Path.GetDirectoryName(file)!;
        WritableFolder.Ensure(folder);
        var folderLock = DataFolderLock.Take(folder);
        try
        {
            return new(
                file,
                new SqliteTableStore(file),
                "Start the manager with this data directory, and Storage set to sqlite.",
                folderLock
            );
        }
        catch
        {
            folderLock.Dispose();
            throw;
        }
    }
}
