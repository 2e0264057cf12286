using Ham4Db.Core.Model;
using Ham4Db.Core.Protection;

namespace Ham4Db.Core.Ports;

/// <summary>Tests the accounts that a failover needs. Every call opens a new connection and changes nothing.</summary>
public interface IAccessCheck
{
    /// <summary>The statements that grant the manager's account what it lacks for a failover; empty if it lacks nothing.</summary>
    /// <exception cref="InstanceUnreachableException">The server did not accept the connection.</exception>
    /// <exception cref="InstanceOperationException">The server did not report the privileges.</exception>
    Task<IReadOnlyList<string>> FindMissingGrantsAsync(
        InstanceKey key,
        TimeSpan timeout,
        CancellationToken cancellationToken
    );

    /// <summary>Logs in with the replication account, from the manager's host.</summary>
    /// <exception cref="InstanceUnreachableException">The server did not accept the login.</exception>
    /// <exception cref="InstanceOperationException">The account may not replicate.</exception>
    Task LogInAsReplicaAsync(
        InstanceKey key,
        ReplicationCredentials credentials,
        TimeSpan timeout,
        CancellationToken cancellationToken
    );

    /// <summary>Whether a client holds a lock that blocks every commit. Only MySQL and MariaDB have such a lock.</summary>
    /// <exception cref="InstanceUnreachableException">The server did not answer.</exception>
    Task<bool> IsCommitLockedAsync(InstanceKey key, TimeSpan timeout, CancellationToken cancellationToken) =>
        Task.FromResult(false);

    /// <summary>The accounts that weaken a cluster's protection; null if the manager may not see all accounts.</summary>
    /// <exception cref="InstanceUnreachableException">The server did not answer.</exception>
    Task<AccountAudit?> AuditAccountsAsync(InstanceKey key, TimeSpan timeout, CancellationToken cancellationToken) =>
        Task.FromResult<AccountAudit?>(null);

    /// <summary>The values of some settings, and those that wait for a restart; null if the server does not report them.</summary>
    /// <exception cref="InstanceUnreachableException">The server did not answer.</exception>
    Task<ServerSettings?> ReadSettingsAsync(
        InstanceKey key,
        IReadOnlyList<string> names,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) => Task.FromResult<ServerSettings?>(null);
}
