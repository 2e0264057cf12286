using Ham4Db.Core.Model;

namespace Ham4Db.Core.Ports;

/// <summary>
/// The part of a connection that needs no epoch, because nothing here changes a server's role, source or settings.
/// All methods throw <see cref="InstanceOperationException"/> when the server refuses, and <see cref="InstanceUnreachableException"/> when it is gone.
/// </summary>
public partial interface IUncheckedSession : IAsyncDisposable
{
    /// <summary>The instance.</summary>
    InstanceKey Key { get; }

    /// <summary>Its binary logs. A server that has none lists none.</summary>
    IUncheckedBinlog Binlog => this as IUncheckedBinlog ?? new NoBinlogSession(Key);

    /// <summary>A full probe over this session's connection.</summary>
    Task<InstanceSnapshot> ProbeAsync(CancellationToken cancellationToken);

    /// <summary>What the receiver has heard of its source; null where it is not connected, or does not tell.</summary>
    Task<ReceiverProgress?> ReadReceiverProgressAsync(CancellationToken cancellationToken) =>
        Task.FromResult<ReceiverProgress?>(null);

    /// <summary>Whether a former PostgreSQL primary provably has commits that its successor lacks.</summary>
    /// <param name="successor">The successor.</param>
    /// <param name="firstOwnXid">The successor has none of its transactions from this ID on.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    Task<bool> HasOwnCommitsAsync(InstanceKey successor, long firstOwnXid, CancellationToken cancellationToken);

    /// <summary>Waits until the instance has executed <paramref name="gtidSet"/>.</summary>
    /// <returns>False when it has not within <paramref name="timeout"/>.</returns>
    Task<bool> WaitForGtidSetAsync(string gtidSet, TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>Waits until everything received is applied.</summary>
    /// <returns>False when it is not within <paramref name="timeout"/>.</returns>
    Task<bool> WaitForRelayLogAppliedAsync(TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>Waits until the instance has executed its source's log up to <paramref name="position"/>.</summary>
    /// <returns>False when it has not within <paramref name="timeout"/>.</returns>
    Task<bool> WaitForPositionAsync(BinlogCoordinates position, TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>Reads the credentials that the instance replicates with: ReplicationCredentialsQuery, else the server's own record.</summary>
    /// <returns>Null when they cannot be read.</returns>
    Task<ReplicationCredentials?> ReadReplicationCredentialsAsync(CancellationToken cancellationToken);

    /// <summary>The commit on a MariaDB primary that has waited longest, for at least a second; null for none.</summary>
    Task<WaitingCommit?> FindWaitingCommitAsync(CancellationToken cancellationToken) =>
        Task.FromResult<WaitingCommit?>(null);

    /// <summary>The position at which the server's oldest WAL segment begins; null if the engine cannot tell.</summary>
    Task<long?> ReadOldestWalAsync(CancellationToken cancellationToken) => Task.FromResult<long?>(null);

    /// <summary>The server's slots, WAL senders and standby settings; null if the engine has none.</summary>
    Task<StreamingSetup?> ReadStreamingSetupAsync(CancellationToken cancellationToken) =>
        Task.FromResult<StreamingSetup?>(null);

    /// <summary>Why the server would ignore a reload of its configuration; null if no reason is visible. Changes nothing.</summary>
    Task<string?> FindReloadProblemAsync(CancellationToken cancellationToken) => Task.FromResult<string?>(null);

    /// <summary>What the server's clients are doing; null if the engine cannot tell.</summary>
    Task<ServerActivity?> ReadActivityAsync(CancellationToken cancellationToken) =>
        Task.FromResult<ServerActivity?>(null);

    /// <summary>What would not move to a successor; null if the engine cannot tell.</summary>
    Task<UnreplicatedWork?> FindUnreplicatedWorkAsync(CancellationToken cancellationToken) =>
        Task.FromResult<UnreplicatedWork?>(null);

    /// <summary>How the server archives its log; null if the engine has no archive.</summary>
    Task<ArchiveUse?> ReadArchiveUseAsync(CancellationToken cancellationToken) => Task.FromResult<ArchiveUse?>(null);
}
