namespace Ham4Db.Core.Ports;

/// <content>Requests that are harmless even if they arrive late or twice.</content>
public partial interface IUncheckedSession
{
    /// <summary>Stops and starts the receiver, so that a hung or cut connection to the source shows itself. Received transactions are kept.</summary>
    Task ReconnectReceiverAsync(CancellationToken cancellationToken);

    /// <summary>The same for a receiver whose source is silent, in a way that lets a failover stop it quickly.</summary>
    Task RestartTimedOutReceiverAsync(CancellationToken cancellationToken) => ReconnectReceiverAsync(cancellationToken);

    /// <summary>
    /// Ends the connections of all who could write, each on its own: one that may not be ended keeps no other. Replication stays, and so do the manager's own connections.
    /// </summary>
    /// <returns>How many were ended, and who could not be.</returns>
    Task<EndedClients> KillClientConnectionsAsync(CancellationToken cancellationToken);

    /// <summary>Lets a waiting commit succeed. The caller must have proof that a replica has received it.</summary>
    /// <returns>False if the commit has already ended.</returns>
    Task<bool> ReleaseCommitAsync(WaitingCommit commit, CancellationToken cancellationToken) => Task.FromResult(false);

    /// <summary>Reloads the server's configuration files, and throws unless the server applies them.</summary>
    Task ProveReloadAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>
    /// Keeps the server from reading its archive until it is on the new primary's timeline, for at most
    /// <paramref name="duration"/>. It does nothing if the manager lacks the privilege.
    /// </summary>
    Task BypassArchiveAsync(TimeSpan duration, bool isCandidate, CancellationToken cancellationToken) =>
        Task.CompletedTask;
}
