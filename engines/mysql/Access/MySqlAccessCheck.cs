using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Core.Protection;
using Ham4Db.Engines.MySql.Connections;
using Ham4Db.Engines.MySql.Dialects;
using Ham4Db.Engines.MySql.Probing;
using MySqlConnector;

namespace Ham4Db.Engines.MySql.Access;

/// <summary>Tests accounts on MySQL and MariaDB.</summary>
internal sealed class MySqlAccessCheck(ConnectionOpener opener, MySqlEngineOptions options) : IAccessCheck
{
    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> FindMissingGrantsAsync(
        InstanceKey key,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        using var connection = await opener.OpenAsync(key, timeout, cancellationToken);
        if (connection.Dialect.IsBinlogServer)
        {
            return [];
        }

        await EnsureNotFullAsync(key, connection, timeout, cancellationToken);
        var (account, grants) = await ReadGrantsAsync(key, connection, timeout, cancellationToken);
        var missing = grants.FindMissing(connection.Dialect.IsMariaDb, ServerVersion.Parse(connection.Version).Number);
        return missing.Count == 0 ? [] : [$"GRANT {string.Join(", ", missing)} ON *.* TO {account};"];
    }

    /// <inheritdoc/>
    public async Task LogInAsReplicaAsync(
        InstanceKey key,
        ReplicationCredentials credentials,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var replica = new ConnectionOpener(
            options with
            {
                AccountFor = _ => new MySqlAccount(credentials.User, credentials.Password),
            }
        );
        using var connection = await replica.OpenAsync(key, timeout, cancellationToken);
        var (account, grants) = await ReadGrantsAsync(key, connection, timeout, cancellationToken);
        if (!grants.HasAny("REPLICATION SLAVE", "REPLICATION REPLICA"))
        {
            throw new InstanceOperationException($"{account} lacks the REPLICATION SLAVE privilege on {key}");
        }
    }

    /// <inheritdoc/>
    /// <remarks>The rollback of an empty XA transaction takes the commit lock, needs no privilege and logs nothing.</remarks>
    public async Task<bool> IsCommitLockedAsync(InstanceKey key, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var connection = await opener.OpenAsync(key, timeout, cancellationToken);
        var xid = $"'ham4db.{Guid.NewGuid():N}'";
        var answer = await connection.QueryAsync(
            $"SET SESSION lock_wait_timeout = 1; XA START {xid}; XA END {xid}; XA ROLLBACK {xid}",
            timeout,
            cancellationToken
        );
        return answer.Error?.ErrorCode == MySqlErrorCode.LockWaitTimeout;
    }

    /// <inheritdoc/>
    public async Task<AccountAudit?> AuditAccountsAsync(
        InstanceKey key,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        using var connection = await opener.OpenAsync(key, timeout, cancellationToken);
        return await PrivilegedAccounts.ReadAsync(connection, timeout, cancellationToken);
    }

    // Only the agent can read the option files, so it finds what waits for a restart.
    public async Task<ServerSettings?> ReadSettingsAsync(
        InstanceKey key,
        IReadOnlyList<string> names,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        using var connection = await opener.OpenAsync(key, timeout, cancellationToken);
        var answer = await connection.QueryAsync(
            $"SHOW GLOBAL VARIABLES WHERE Variable_name IN ({string.Join(", ", names.Select(SqlText.Quote))})",
            timeout,
            cancellationToken
        );
        if (answer is not { Error: null, Tables: [var rows] })
        {
            return null;
        }
        var values = Enumerable
            .Range(0, rows.Count)
            .ToDictionary(row => rows.At(row, 0)!, row => FailureClassifier.Clean(rows.At(row, 1) ?? ""));
        return new(values, PendingRestart: []);
    }

    // The manager's account gets the one connection beyond max_connections, so its login alone proves nothing.
    private static async Task EnsureNotFullAsync(
        InstanceKey key,
        ServerConnection connection,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var answer = await connection.QueryAsync(
            "SELECT @@global.max_connections; SHOW GLOBAL STATUS LIKE 'Threads_connected'",
            timeout,
            cancellationToken
        );
        if (
            answer.Tables is [_, { Count: 1 } status]
            && ServerValues.ParseNumber(status.At(0, 1)) > ServerValues.ParseNumber(answer.Scalar)
        )
        {
            throw new InstanceUnreachableException(
                new(
                    ProbeFailureKind.TooManyConnections,
                    $"all of its {answer.Scalar} connections are in use (max_connections)"
                )
            );
        }
    }

    // The output of SHOW GRANTS can contain a password hash, so it is never passed on.
    private static async Task<(string Account, GlobalGrants Grants)> ReadGrantsAsync(
        InstanceKey key,
        ServerConnection connection,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var answer = await connection.QueryAsync("SELECT CURRENT_USER(); SHOW GRANTS", timeout, cancellationToken);
        if (answer is not { Error: null, Scalar: { } user, Tables: [_, var grants] })
        {
            throw new InstanceOperationException($"{key}: SHOW GRANTS failed with error {answer.Error?.Number}");
        }

        var at = user.LastIndexOf('@');
        var account = $"{SqlText.Quote(user[..Math.Max(0, at)])}@{SqlText.Quote(user[(at + 1)..])}";
        return (account, new GlobalGrants(Enumerable.Range(0, grants.Count).Select(row => grants.At(row, 0) ?? "")));
    }
}
