namespace Ham4Db.Core.Ports;

/// <content>Stopping the writes of a healthy primary.</content>
public partial interface IInstanceSession
{
    /// <summary>
    /// Makes the server read-only, and gives running writes a part of <paramref name="budget"/> to finish. It kills no
    /// write whose rollback would outlast the budget. A request that cannot be withdrawn ignores the cancellation.
    /// </summary>
    Task StopWritesAsync(TimeSpan budget, CancellationToken cancellationToken);

    /// <summary>Ends the clients that hold up another session's switch to read-only, if all can be rolled back within the limit.</summary>
    /// <returns>Who may still hold it up; empty for nobody.</returns>
    Task<string> EndBlockingClientsAsync(TimeSpan rollbackLimit, CancellationToken cancellationToken) =>
        Task.FromResult("");

    /// <summary>
    /// Keeps a read-only primary from acknowledging the commits of clients that override read-only mode, until it is
    /// made writable. Only PostgreSQL needs and has this.
    /// </summary>
    Task BlockCommitsAsync(CancellationToken cancellationToken);

    /// <summary>Throws if clients can still commit on this read-only server. It takes a part of <paramref name="budget"/> at most.</summary>
    /// <remarks>With <paramref name="isStrict"/>, it prefers certainty to a short write stop.</remarks>
    Task VerifyWriteStopAsync(TimeSpan budget, bool isStrict, CancellationToken cancellationToken);
}
