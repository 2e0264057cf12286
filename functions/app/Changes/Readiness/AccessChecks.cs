using Ham4Db.Core.Health;
using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Changes;

/// <summary>The checks that need a new connection to a server.</summary>
public sealed class AccessChecks(EngineRegistry engines)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Checks that a server accepts a new connection and that the manager has its privileges there.</summary>
    /// <returns>Null if the engine uses no database accounts.</returns>
    public async Task<CheckLine?> CheckPrivilegesAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        if (engines.For(key).Access is not { } access)
        {
            return null;
        }

        try
        {
            var grants = await access.FindMissingGrantsAsync(key, Timeout, cancellationToken);
            return grants.Count == 0
                ? new(CheckTopic.Privileges, CheckStatus.Pass, $"The manager has its privileges on {key}.", "", key)
                : new(
                    CheckTopic.Privileges,
                    CheckStatus.Fail,
                    $"The manager lacks privileges on {key}.",
                    string.Join(' ', grants),
                    key
                );
        }
        catch (InstanceUnreachableException exception) when (exception.Failure.Kind == ProbeFailureKind.AccessDenied)
        {
            // This says nothing about the logins of applications.
            return new(
                CheckTopic.Privileges,
                CheckStatus.Fail,
                $"The manager cannot log in to {key}: {exception.Message}.",
                "",
                key
            );
        }
        catch (InstanceUnreachableException exception)
        {
            return new(
                CheckTopic.Connection,
                CheckStatus.Fail,
                $"{key} accepts no new connections: {exception.Message}.",
                "",
                key
            );
        }
        catch (InstanceOperationException exception)
        {
            return new(
                CheckTopic.Privileges,
                CheckStatus.Warn,
                $"The privileges on {key} are unknown: {exception.Message}.",
                "",
                key
            );
        }
    }

    /// <summary>Looks for a lock that blocks every commit on a server.</summary>
    /// <returns>A failure for a lock, a warning if the server did not tell, or null if there is no lock.</returns>
    public async Task<CheckLine?> CheckCommitLockAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        try
        {
            var isLocked =
                engines.For(key).Access is { } access
                && await access.IsCommitLockedAsync(key, Timeout, cancellationToken);
            var held =
                $"A client of {key} blocks every commit with a global read lock, as a backup does. Wait for it, or kill it.";
            return isLocked ? new(CheckTopic.Transactions, CheckStatus.Fail, held, "", key) : null;
        }
        catch (InstanceUnreachableException exception)
        {
            var unknown = $"The locks on {key} are unknown: {exception.Message}.";
            return new(CheckTopic.Transactions, CheckStatus.Warn, unknown, "", key);
        }
    }

    /// <summary>Checks that the replication account can log in to the primary and to every server that could replace it.</summary>
    public async Task<IReadOnlyList<CheckLine>> CheckLoginsAsync(
        InstanceKey primary,
        IEnumerable<InstanceKey> candidates,
        ReplicationCredentials? credentials,
        CancellationToken cancellationToken
    )
    {
        if (engines.For(primary).Access is not { } access)
        {
            return [];
        }

        if (credentials is null)
        {
            var prefix = primary.Engine == DatabaseEngine.MySql ? "MySQL" : "PostgreSQL";
            return
            [
                new(
                    CheckTopic.ReplicationLogin,
                    CheckStatus.Warn,
                    "The replication account is unknown, so its login was not tested.",
                    $"{prefix}ReplicationUser, {prefix}ReplicationPassword"
                ),
            ];
        }

        // The replicas do log in to the primary. A refusal there may only mean that the account is limited to their
        // hosts, and more failed logins could lock it.
        var first = await LogInAsync(access, primary, credentials, cancellationToken);
        var lacksPassword = primary.Engine == DatabaseEngine.PostgreSql && credentials.Password.Length == 0;
        if (first.Status != CheckStatus.Pass && lacksPassword)
        {
            // The standbys may use a password file, which the manager cannot read.
            return
            [
                first with
                {
                    Status = CheckStatus.Warn,
                    Description =
                        $"The replication login to {primary} is unverified, because no password is configured.",
                    Fix = "Set PostgreSQLReplicationUser and PostgreSQLReplicationPassword.",
                },
            ];
        }

        if (first.Status != CheckStatus.Pass)
        {
            var doubt = "The password is wrong, or the account does not allow the manager's host.";
            return [first with { Status = CheckStatus.Warn, Description = $"{first.Description} {doubt}" }];
        }

        return
        [
            first,
            .. await Task.WhenAll(candidates.Select(key => LogInAsync(access, key, credentials, cancellationToken))),
        ];
    }

    private static async Task<CheckLine> LogInAsync(
        IAccessCheck access,
        InstanceKey key,
        ReplicationCredentials credentials,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await access.LogInAsReplicaAsync(key, credentials, Timeout, cancellationToken);
            return new(
                CheckTopic.ReplicationLogin,
                CheckStatus.Pass,
                $"The replication account can log in to {key}.",
                "",
                key
            );
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            // The engine's message for a refused login names the settings of the manager's own account.
            var cause = exception is InstanceUnreachableException { Failure.Kind: ProbeFailureKind.AccessDenied }
                ? "access was denied"
                : exception.Message;
            var fix =
                key.Engine == DatabaseEngine.MySql
                    ? $"Create the account '{credentials.User}' with the REPLICATION SLAVE privilege and the configured password."
                    : $"Allow the role '{credentials.User}' to replicate in pg_hba.conf, and check the configured password.";
            return new(
                CheckTopic.ReplicationLogin,
                CheckStatus.Fail,
                $"The replication account cannot log in to {key}: {cause}.",
                fix,
                key
            );
        }
    }
}
