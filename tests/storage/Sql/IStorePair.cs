namespace Ham4Db.Storage.Tests.Sql;

/// <summary>Two servers of which the second follows the first, as a store's own high availability has them.</summary>
public interface IStorePair : IAsyncDisposable
{
    /// <summary>An address that names the one that follows first.</summary>
    string Address { get; }

    /// <summary>Gives the store's account what it needs to write without the replication log.</summary>
    Task AllowUnloggedWritesAsync();

    /// <summary>Waits until the second has everything that the first has logged.</summary>
    Task CatchUpAsync();

    /// <summary>How many connections the second has accepted since its start.</summary>
    Task<long> CountLoginsAsync();

    void Kill();

    void Hang();

    void Resume();

    /// <summary>The first takes no writes any more, and runs on.</summary>
    Task RetireAsync();

    /// <summary>The second takes writes.</summary>
    Task PromoteAsync();
}
