using System.Globalization;
using Ham4Db.Core.Model;
using Ham4Db.Engines.PostgreSql.Connections;
using Npgsql;

namespace Ham4Db.Engines.PostgreSql.Sessions;

/// <content>Stopping the writes of a healthy primary.</content>
internal sealed partial class PostgreSqlSession
{
    // CREATE INDEX CONCURRENTLY and similar commands have no transaction ID, so only their locks show that they write.
    private const string ClientActivities = """
        WITH locker AS (
          SELECT pid, bool_or(mode NOT IN ('RowExclusiveLock', 'ShareUpdateExclusiveLock')) AS blocks_writes FROM pg_locks
          WHERE locktype = 'relation' AND granted AND mode NOT IN ('AccessShareLock', 'RowShareLock', 'SIReadLock')
            AND pid NOT IN (SELECT pid FROM pg_stat_progress_vacuum UNION SELECT pid FROM pg_stat_progress_analyze)
          GROUP BY pid)
        SELECT pid::text, coalesce(usename, '') || '@' || coalesce(host(client_addr), 'localhost'),
          CASE WHEN wait_event IS DISTINCT FROM 'SyncRep' THEN backend_xid::text END,
          extract(epoch FROM clock_timestamp() - xact_start)::text,
          CASE WHEN state = 'active' THEN extract(epoch FROM clock_timestamp() - query_start)::text END,
          CASE WHEN wait_event IS DISTINCT FROM 'SyncRep' THEN blocks_writes::text END
        FROM pg_stat_activity LEFT JOIN locker USING (pid)
        WHERE backend_type = 'client backend' AND usename IS DISTINCT FROM current_user
        """;

    // These writers do not wait for standbys, so blocking commits does not stop them.
    private const string UnstoppableWriters = """
        SELECT 'synchronous_commit=' || setting FROM pg_settings WHERE name = 'synchronous_commit' AND setting IN ('off', 'local')
        UNION ALL
        SELECT coalesce('role ' || rolname, 'database ' || datname, 'all roles') || ' (' || setting || ')'
        FROM pg_db_role_setting LEFT JOIN pg_roles r ON r.oid = setrole LEFT JOIN pg_database d ON d.oid = setdatabase, unnest(setconfig) setting
        WHERE setting ~* '^synchronous_commit=(off|local|false|no|0)$'
        UNION ALL
        SELECT 'subscription ' || subname FROM pg_subscription WHERE subenabled
        """;

    /// <inheritdoc/>
    public async Task<ServerActivity?> ReadActivityAsync(CancellationToken cancellationToken)
    {
        var clients = await ListClientsAsync(cancellationToken);
        var writers = await AskAsync(UnstoppableWriters, cancellationToken);
        return new ServerActivity(clients, [.. writers.Select(row => FailureClassifier.Clean(row[0] ?? ""))]);
    }

    /// <inheritdoc/>
    /// <remarks>New transactions are read-only by default from here on, while those that have written may still commit.</remarks>
    public async Task StopWritesAsync(TimeSpan budget, CancellationToken cancellationToken)
    {
        await SetAsync("default_transaction_read_only", "on", cancellationToken);
        var grace = budget / 5;
        var clients = await ListClientsAsync(cancellationToken);
        var open = clients
            .Where(client => client.WriteTransaction.Length > 0 && client.TransactionAge < grace)
            .Select(client => client.WriteTransaction)
            .ToHashSet();
        await UntilAsync(HaveEndedAsync, grace, Pause, cancellationToken);

        async Task<bool> HaveEndedAsync() =>
            open.Count == 0
            || !(await ListClientsAsync(cancellationToken)).Exists(client => open.Contains(client.WriteTransaction));
    }

    /// <inheritdoc/>
    public Task BlockCommitsAsync(CancellationToken cancellationToken) => Commits(cancellationToken).SetAsync();

    /// <inheritdoc/>
    /// <remarks>The commit of the proof also flushes every earlier commit that did not wait for the disk.</remarks>
    public async Task VerifyWriteStopAsync(TimeSpan budget, bool isStrict, CancellationToken cancellationToken)
    {
        using var tester = await connections.TakeAsync(options.ConnectTimeout, cancellationToken);
        try
        {
            await Commits(cancellationToken).ProveAsync(tester);
        }
        catch (PostgresException exception)
        {
            throw Refused(exception);
        }
    }

    /// <inheritdoc/>
    public async Task<long?> ReadOldestWalAsync(CancellationToken cancellationToken)
    {
        const string Oldest = """
            SELECT min((('x' || substr(name, 9, 8))::bit(32)::bigint << 32)
              + ('x' || substr(name, 17))::bit(32)::bigint * pg_size_bytes(current_setting('wal_segment_size')))::text
            FROM pg_ls_waldir() WHERE name ~ '^[0-9A-F]{24}$'
            """;
        var position = await ScalarAsync(Oldest, cancellationToken);
        return position.Length == 0 ? null : long.Parse(position, CultureInfo.InvariantCulture);
    }

    private CommitBlock Commits(CancellationToken cancellationToken) =>
        new(Connection, options.OperationTimeout, cancellationToken);

    private async Task<List<ClientActivity>> ListClientsAsync(CancellationToken cancellationToken)
    {
        var rows = await AskAsync(ClientActivities, cancellationToken);
        return
        [
            .. rows.Select(row => new ClientActivity(
                long.Parse(row[0]!, CultureInfo.InvariantCulture),
                FailureClassifier.Clean(row[1]!)
            )
            {
                WriteTransaction = row[2] ?? "",
                TransactionAge = Duration(row[3]),
                StatementAge = Duration(row[4]),
                IsWriting = (row[2] is not null || row[5] is not null) && row[4] is not null,
                HoldsTableLock = row[5] == "true",
            }),
        ];

        static TimeSpan Duration(string? seconds) =>
            TimeSpan.FromSeconds(double.Parse(seconds ?? "0", CultureInfo.InvariantCulture));
    }
}
