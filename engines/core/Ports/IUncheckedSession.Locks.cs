namespace Ham4Db.Core.Ports;

/// <content>Named locks.</content>
public partial interface IUncheckedSession
{
    /// <summary>Tells on whose behalf the session changes the instance, where something beside the server keeps account of that: an agent refuses an older epoch.</summary>
    /// <param name="uid">The recovery or operation.</param>
    /// <param name="epoch">Its fencing token.</param>
    void ActFor(string uid, long epoch);

    /// <summary>Takes a named lock on the server (GET_LOCK, advisory lock); it lives as long as the session. Taken again by the same session it is still held.</summary>
    /// <returns>False when another session holds it for longer than <paramref name="wait"/>.</returns>
    Task<bool> TryLockAsync(string name, TimeSpan wait, CancellationToken cancellationToken);

    /// <summary>Gives a named lock back that this session has taken once.</summary>
    Task ReleaseLockAsync(string name, CancellationToken cancellationToken);

    /// <summary>Has the server end this session, and with it its locks, when nothing was heard of it for that long; zero for no bound. Nothing happens on servers that cannot.</summary>
    Task LimitSilenceAsync(TimeSpan silence, CancellationToken cancellationToken);

    /// <summary>The account, address and program that hold a named lock, as far as the server reports them; empty if it is free or they are unknown.</summary>
    Task<string> DescribeLockHolderAsync(string name, CancellationToken cancellationToken) => Task.FromResult("");

    /// <summary>Kills only the other sessions that hold any of these locks, such as a <see cref="LockMark"/>.</summary>
    /// <returns>Whether there were any.</returns>
    Task<bool> EndLockHoldersAsync(IReadOnlyList<string> names, CancellationToken cancellationToken);

    /// <summary>
    /// Ends a few idle client connections if the server has none left, because a recovery needs several. Nothing happens on
    /// servers that reserve connections for the manager.
    /// </summary>
    Task MakeRoomAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
