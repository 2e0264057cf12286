namespace Ham4Db.Storage;

/// <summary>A store on a database server, which may be one of the managed servers.</summary>
public interface IServerStore
{
    /// <summary>Whether the store is on a server.</summary>
    /// <exception cref="StoreUnavailableException">The store cannot be asked.</exception>
    Task<bool> IsOnAsync(ServerMark mark, CancellationToken ct);
}
