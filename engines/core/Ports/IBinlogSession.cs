using Ham4Db.Core.Model;

namespace Ham4Db.Core.Ports;

/// <summary>What only servers with binary logs, MySQL and MariaDB, can do over an <see cref="IInstanceSession"/>.</summary>
public interface IBinlogSession : IUncheckedBinlog
{
    /// <summary>Closes the current binary log and begins a new one.</summary>
    Task FlushBinaryLogsAsync(CancellationToken cancellationToken);

    /// <summary>Removes all binary logs before <paramref name="file"/>.</summary>
    Task PurgeBinaryLogsAsync(string file, CancellationToken cancellationToken);

    /// <summary>
    /// Writes each of the named transactions as one without content, so that replicas take it for done. What the server has already executed stays as it is.
    /// On MariaDB, whose positions know only the last transaction of a domain, a statement without effect is used instead, and it must be ahead of the server's own position there.
    /// </summary>
    Task InjectEmptyTransactionsAsync(IReadOnlyList<string> gtids, CancellationToken cancellationToken);

    /// <summary>
    /// Removes all binary logs and makes the server believe that it has executed <paramref name="gtidSet"/> and nothing else. The data stays as it is.
    /// Replication must be stopped.
    /// </summary>
    Task ReplaceGtidHistoryAsync(string gtidSet, CancellationToken cancellationToken);

    /// <summary>Lets no ordinary client log in any more, or lets them again. Connections that are open are ended; privileged accounts stay.</summary>
    /// <exception cref="InstanceOperationException">The server has no way to do so; the message says why.</exception>
    Task SetClientsShutOutAsync(bool shutOut, CancellationToken cancellationToken);

    /// <summary>
    /// Replaces everything on this server by a copy of <paramref name="donor"/>, which is read over the manager's account. The server restarts itself at the end,
    /// or stops where nothing watches over it: either way the session is lost and <see cref="InstanceUnreachableException"/> is thrown, also after a success.
    /// </summary>
    /// <param name="donor">The server that is copied.</param>
    /// <param name="timeout">Bound; the server goes on copying when it is reached.</param>
    /// <param name="cancellationToken">Stops waiting; the server goes on copying.</param>
    Task CloneAsync(InstanceKey donor, TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>
    /// Stops the instance, lets it apply up to a position in the binary log of its source, and leaves it stopped there. One that is there or beyond is only stopped.
    /// </summary>
    /// <returns>False when it did not get there within <paramref name="timeout"/>; it is stopped all the same.</returns>
    Task<bool> ApplyUntilAsync(BinlogCoordinates position, TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>Makes the replica position itself by GTID, or by the coordinates that it has applied up to. Its source and everything else stay. Replication is left stopped.</summary>
    Task SetGtidPositioningAsync(bool enabled, CancellationToken cancellationToken);

    /// <summary>Makes the applier leave out one transaction when it is started, provided that it still stands at <paramref name="failedAt"/>; not with MySQL's gtid_mode=ON.</summary>
    /// <returns>False when it has moved on, and nothing was changed.</returns>
    Task<bool> SkipEventGroupAsync(BinlogCoordinates failedAt, CancellationToken cancellationToken);

    /// <summary>Stops replication and gives the server its own number again, which it has lent away since a process died that made it fetch what it had lost.</summary>
    Task TakeServerNumberBackAsync(long number, CancellationToken cancellationToken) =>
        throw new InstanceOperationException("The server has no server_id.");
}
