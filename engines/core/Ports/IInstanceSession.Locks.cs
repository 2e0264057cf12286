namespace Ham4Db.Core.Ports;

/// <content>Named locks that somebody else holds, or may have to take over.</content>
public partial interface IInstanceSession
{
    /// <summary>Gives a named lock back that this session has taken once.</summary>
    Task ReleaseLockAsync(string name, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Has the server end this session, and with it its locks, when nothing was heard of it for that long; zero for no bound. Nothing happens on servers that cannot.</summary>
    Task LimitSilenceAsync(TimeSpan silence, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Who holds a named lock: account, address and program, as far as the server tells. Empty when nobody does, or it does not tell.</summary>
    Task<string> DescribeLockHolderAsync(string name, CancellationToken cancellationToken) => Task.FromResult("");

    /// <summary>Ends the other sessions that hold any of these locks, such as a <see cref="LockMark"/>, and nobody else's.</summary>
    /// <returns>Whether there were any.</returns>
    Task<bool> EndLockHoldersAsync(IReadOnlyList<string> names, CancellationToken cancellationToken) =>
        Task.FromResult(false);

    /// <summary>
    /// Ends a few idle client connections if the server has none left, because a recovery needs several. Nothing happens on
    /// servers that reserve connections for the manager.
    /// </summary>
    Task MakeRoomAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
