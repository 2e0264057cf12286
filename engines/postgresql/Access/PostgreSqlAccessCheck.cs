using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Core.Protection;
using Ham4Db.Engines.PostgreSql.Connections;
using Ham4Db.Engines.Shared.Accounts;
using Npgsql;

namespace Ham4Db.Engines.PostgreSql.Access;

/// <summary>Tests roles on PostgreSQL.</summary>
internal sealed class PostgreSqlAccessCheck(ConnectionOpener opener, PostgreSqlEngineOptions options) : IAccessCheck
{
    // Privileges on parameters came with PostgreSQL 15.
    private const string Role = """
        SELECT rolsuper::text, (current_setting('server_version_num')::int >= 150000)::text, quote_ident(rolname)
        FROM pg_roles WHERE rolname = current_user
        """;

    private const string MissingGrants = """
        SELECT format('GRANT %s TO %I;', name, current_user) FROM unnest('{pg_monitor,pg_signal_backend}'::text[]) name
        WHERE NOT pg_has_role(name, 'USAGE')
        UNION ALL
        SELECT format('GRANT EXECUTE ON FUNCTION %s TO %I;', name, current_user)
        FROM unnest(ARRAY['pg_promote(boolean, integer)', 'pg_reload_conf()', 'pg_wal_replay_resume()', 'pg_read_file(text)']) name
        WHERE NOT has_function_privilege(name, 'EXECUTE')
        UNION ALL
        SELECT format('GRANT SET, ALTER SYSTEM ON PARAMETER %s TO %I;', name, current_user)
        FROM unnest('{primary_conninfo,default_transaction_read_only,synchronous_standby_names,recovery_min_apply_delay}'::text[]) name
        WHERE NOT has_parameter_privilege(name, 'ALTER SYSTEM')
        UNION ALL
        SELECT format('ALTER ROLE %I REPLICATION;', rolname) FROM pg_roles
        WHERE rolname = current_user AND NOT rolreplication
          AND (current_setting('primary_slot_name') <> '' OR EXISTS (SELECT FROM pg_replication_slots WHERE slot_type = 'physical'))
        """;

    // The manager may have been given a reserved connection, so its login alone proves nothing.
    private const string IsFull = """
        SELECT (count(*) > current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
          - coalesce(current_setting('reserved_connections', true)::int, 0))::text
        FROM pg_stat_activity WHERE backend_type = 'client backend'
        """;

    private const string RemoteWriters = """
        SELECT coalesce(rolname, datname, 'all')::text FROM pg_db_role_setting
          LEFT JOIN pg_roles r ON r.oid = setrole LEFT JOIN pg_database d ON d.oid = setdatabase
        WHERE EXISTS (SELECT FROM unnest(setconfig) setting WHERE lower(setting) = 'synchronous_commit=remote_write')
        ORDER BY 1
        """;

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> FindMissingGrantsAsync(
        InstanceKey key,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        using var connection = await opener.OpenAsync(key, timeout, cancellationToken);
        try
        {
            if (await connection.AskAsync(IsFull, timeout, cancellationToken) is [["true"]])
            {
                throw new InstanceUnreachableException(
                    new(
                        ProbeFailureKind.TooManyConnections,
                        "all of its ordinary connections are in use (max_connections)"
                    )
                );
            }

            return (await connection.AskAsync(Role, timeout, cancellationToken))[0] switch
            {
                ["true", ..] => [],
                [_, "false", var role] => [$"ALTER ROLE {role} SUPERUSER;"],
                _ => [.. (await connection.AskAsync(MissingGrants, timeout, cancellationToken)).Select(row => row[0]!)],
            };
        }
        catch (PostgresException exception)
        {
            throw new InstanceOperationException(
                FailureClassifier.Classify(key, exception, timeout).Message,
                exception
            );
        }
    }

    /// <inheritdoc/>
    public async Task<AccountAudit?> AuditAccountsAsync(
        InstanceKey key,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        using var connection = await opener.OpenAsync(key, timeout, cancellationToken);
        try
        {
            var superusers = await connection.AskAsync(PrivilegedUsers.OfPostgreSql, timeout, cancellationToken);
            var writers = await connection.AskAsync(RemoteWriters, timeout, cancellationToken);
            return new([.. superusers.Select(row => row[0]!)]) { RemoteWriters = [.. writers.Select(row => row[0]!)] };
        }
        catch (PostgresException)
        {
            return null;
        }
    }

    /// <inheritdoc/>
    public async Task<ServerSettings?> ReadSettingsAsync(
        InstanceKey key,
        IReadOnlyList<string> names,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        // A value that this session or its role has set hides the server's.
        var values = $"""
            SELECT name, CASE WHEN unit = '8kB' THEN (setting::bigint * 8192)::text ELSE setting END FROM pg_settings
            WHERE name IN ({string.Join(
                ", ",
                names.Select(SqlText.Literal)
            )}) AND source NOT IN ('client', 'session', 'user', 'database user')
            """;
        using var connection = await opener.OpenAsync(key, timeout, cancellationToken);
        try
        {
            var answers = await connection.AskAsync(
                [values, "SELECT name FROM pg_settings WHERE pending_restart ORDER BY 1"],
                timeout,
                cancellationToken
            );
            return new(
                answers[0].ToDictionary(row => row[0]!, row => FailureClassifier.Clean(row[1] ?? "")),
                [.. answers[1].Select(row => FailureClassifier.Clean(row[0]!))]
            );
        }
        catch (PostgresException)
        {
            return null;
        }
    }

    public Task LogInAsReplicaAsync(
        InstanceKey key,
        ReplicationCredentials credentials,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) =>
        new ConnectionOpener(
            options with
            {
                AccountFor = _ => (credentials.User, credentials.Password),
            }
        ).OpenReplicationAsync(key, timeout, cancellationToken);
}
