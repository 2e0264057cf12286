using System.Diagnostics;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.Connections;
using Npgsql;

namespace Ham4Db.Engines.PostgreSql.Sessions;

/// <content>What a primary has that does not move to its successor.</content>
internal sealed partial class PostgreSqlSession
{
    // The size needs no privilege, but it would wait for an exclusive lock. The managers' store needs none of its unlogged rows.
    private const string UnloggedTables = """
        SELECT format('%I.%s.%I', current_database(), relnamespace::regnamespace, relname) FROM pg_class
        WHERE CASE WHEN relpersistence <> 'u' OR relkind <> 'r' OR relname = 'ham4db_unlogged' THEN false
          WHEN oid IN (SELECT relation FROM pg_locks WHERE mode = 'AccessExclusiveLock') THEN true
          ELSE pg_relation_size(oid) > 0 END
        ORDER BY 1
        """;

    private static readonly TimeSpan TableSearchTime = TimeSpan.FromSeconds(5);

    /// <inheritdoc/>
    public async Task<UnreplicatedWork?> FindUnreplicatedWorkAsync(CancellationToken cancellationToken)
    {
        var backups = await ScalarAsync("SELECT count(*)::text FROM pg_stat_progress_basebackup", cancellationToken);

        // A connection to a template would hold up CREATE DATABASE.
        var databases = await AskAsync(
            "SELECT datname::text FROM pg_database WHERE datallowconn AND NOT datistemplate ORDER BY 1",
            cancellationToken
        );
        List<string> tables = [];
        List<string> unexamined = [];
        var started = Stopwatch.GetTimestamp();
        foreach (var database in databases.Select(row => row[0]!))
        {
            var hasTime = Stopwatch.GetElapsedTime(started) < TableSearchTime;
            var found = hasTime ? await ListUnloggedTablesAsync(database, cancellationToken) : null;
            tables.AddRange(found ?? []);
            if (found is null)
            {
                unexamined.Add(FailureClassifier.Clean(database));
            }
        }

        return new(tables, unexamined, HasBaseBackup: backups != "0");
    }

    private async Task<List<string>?> ListUnloggedTablesAsync(string database, CancellationToken cancellationToken)
    {
        try
        {
            var inDatabase = new ConnectionOpener(options with { Database = database });
            using var connection = await inDatabase.OpenAsync(key, TableSearchTime, cancellationToken);

            // The owner of a database must not be able to substitute functions that the manager then runs.
            await connection.AskAsync("SET search_path = pg_catalog", TableSearchTime, cancellationToken);
            var rows = await connection.AskAsync(UnloggedTables, TableSearchTime, cancellationToken);
            return [.. rows.Select(row => FailureClassifier.Clean(row[0]!))];
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or PostgresException)
        {
            return null;
        }
    }
}
