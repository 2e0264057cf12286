using System.Data.Common;
using Npgsql;

namespace Ham4Db.Storage;

/// <summary>PostgreSQL from 13 on.</summary>
internal sealed class PostgreSqlDialect : SqlDialect
{
    // Every query goes by the primary key, even before statistics show that this is fastest.
    private const string ByIndex =
        "set_config('enable_seqscan', 'off', true), set_config('enable_bitmapscan', 'off', true)";

    // Statistics are logged, and autovacuum would renew them every minute, because the tables are small.
    private const string RarelyAnalyzed = "WITH (autovacuum_analyze_threshold = 10000)";

    public override string ReadOnly => "current_setting('transaction_read_only')";

    public override string BeforeRead => $"SELECT {ReadOnly}, {ByIndex}; ";

    // All settings are local, because a pooler gives each transaction another session. The SELECTs return no columns.
    public override SqlText Begin(bool isLogged) =>
        new SqlText("BEGIN ISOLATION LEVEL READ COMMITTED")
            .Then($"SET LOCAL lock_timeout = '{LockSeconds}s'")
            .Then($"SET LOCAL idle_in_transaction_session_timeout = '{LockSeconds}s'")
            .Then("SET LOCAL enable_seqscan = off")
            .Then("SET LOCAL enable_bitmapscan = off")
            .Then(
                "SELECT FROM set_config('synchronous_commit', replace(current_setting('synchronous_commit'), 'off', 'on'), true)"
            )
            .Then("SELECT FROM pg_advisory_xact_lock(4821907734550913)");

    public override SqlText AddCommit(SqlText sql, bool isLogged) => sql.Then("COMMIT");

    public override SqlText Rollback(bool isLogged) => new("ROLLBACK");

    // A row lock is logged, so the advisory lock excludes other writers. Older versions know only the row lock.
    public override string StateLock(bool isLogged) => isLogged ? base.StateLock(isLogged) : "";

    public override string OrReplace(params string[] columns) =>
        $"ON CONFLICT (table_name, partition_key, row_key) DO UPDATE SET {string.Join(", ", columns.Select(column => $"{column} = excluded.{column}"))}";

    // Its rows change several times a second, so it needs a higher threshold than the other tables.
    public override string CreateUnloggedTable =>
        """
            BEGIN;
            SELECT pg_advisory_xact_lock(4821907734550912);
            CREATE UNLOGGED TABLE IF NOT EXISTS ham4db_unlogged (
                table_name text COLLATE "C" NOT NULL, partition_key text COLLATE "C" NOT NULL, row_key text COLLATE "C" NOT NULL,
                hidden_etag text COLLATE "C" NOT NULL, later_etag text COLLATE "C" NOT NULL, later_json text NOT NULL,
                PRIMARY KEY (table_name, partition_key, row_key)) WITH (autovacuum_analyze_threshold = 1000000);
            COMMIT;
            """;

    public override string OrLeaveState => "ON CONFLICT (id) DO NOTHING";

    // Two managers that create the same table concurrently would conflict in the catalog. No other program uses this lock number.
    public override IReadOnlyList<string> Formats =>
        [
            $"""
                BEGIN;
                SELECT pg_advisory_xact_lock(4821907734550912);
                CREATE TABLE IF NOT EXISTS ham4db_row (
                    table_name text COLLATE "C" NOT NULL, partition_key text COLLATE "C" NOT NULL, row_key text COLLATE "C" NOT NULL,
                    etag text COLLATE "C" NOT NULL, json text NOT NULL, PRIMARY KEY (table_name, partition_key, row_key)) {RarelyAnalyzed};
                CREATE TABLE IF NOT EXISTS ham4db_change (
                    position bigint PRIMARY KEY, table_name text COLLATE "C" NOT NULL, partition_key text COLLATE "C" NOT NULL, row_key text COLLATE "C" NOT NULL) {RarelyAnalyzed};
                CREATE TABLE IF NOT EXISTS ham4db_state (id int PRIMARY KEY, format int NOT NULL, position bigint NOT NULL) {RarelyAnalyzed};
                COMMIT;
                """,
        ];

    public override DbDataSource Connect(StoreAddress address, StoreHost host, int connections)
    {
        var settings = Settings(address, host);
        (settings.Database, settings.MaxPoolSize) = (address.Schema, connections);
        return new NpgsqlDataSourceBuilder(settings.ConnectionString).Build();
    }

    public override async Task MakeSchemaAsync(StoreAddress address, StoreHost host, CancellationToken ct)
    {
        var settings = Settings(address, host);
        (settings.Database, settings.Pooling) = ("postgres", false);
        await using var connection = new NpgsqlConnection(settings.ConnectionString);
        await connection.OpenAsync(ct);
        await using var command = new NpgsqlCommand(
            $"CREATE DATABASE \"{address.Schema.Replace("\"", "\"\"", StringComparison.Ordinal)}\" TEMPLATE template0 ENCODING 'UTF8'",
            connection
        );
        try
        {
            await command.ExecuteNonQueryAsync(ct);
        }
        catch (PostgresException e)
            when (e.SqlState is PostgresErrorCodes.DuplicateDatabase or PostgresErrorCodes.UniqueViolation)
        {
            // Another manager was quicker.
        }
    }

    public override async Task<string?> ObjectionAsync(DbConnection connection, CancellationToken ct)
    {
        await using var command = new SqlText("SELECT current_setting('server_encoding')").On(connection);
        return await command.ExecuteScalarAsync(ct) is "UTF8"
            ? null
            : "it holds a database that is not encoded as UTF8, which the store needs";
    }

    public override SqlText FindMark(ServerMark mark) =>
        new SqlText("SELECT 1 FROM pg_control_system() WHERE system_identifier::text = ").Value(mark.SystemIdentifier);

    public override void After(SqlText sql, string partition, string row) =>
        sql.Add("(partition_key, row_key) > (").Value(partition).Add(", ").Value(row).Add(")");

    // Hundreds of conditions take it longer to plan than to answer.
    public override SqlText Any(SqlText sql, IReadOnlyCollection<SqlKey> keys) =>
        keys.Count == 1
            ? base.Any(sql, keys)
            : sql.Add("(table_name, partition_key, row_key) IN (SELECT * FROM unnest(")
                .Value(keys.Select(key => key.Table).ToArray())
                .Add(", ")
                .Value(keys.Select(key => key.PartitionKey).ToArray())
                .Add(", ")
                .Value(keys.Select(key => key.RowKey).ToArray())
                .Add("))");

    protected override SqlFault FaultOfServer(Exception error) =>
        error is not PostgresException postgres
            ? SqlFault.Server
            : postgres.SqlState switch
            {
                // The last one: it was silent for too long in a transaction.
                PostgresErrorCodes.DeadlockDetected
                or PostgresErrorCodes.SerializationFailure
                or PostgresErrorCodes.LockNotAvailable
                or "25P03" => SqlFault.Again,
                PostgresErrorCodes.InvalidCatalogName => SqlFault.NoSchema,
                PostgresErrorCodes.UndefinedTable => SqlFault.NoTable,
                // A standby refuses to read an unlogged table as an unsupported feature.
                PostgresErrorCodes.ReadOnlySqlTransaction or PostgresErrorCodes.FeatureNotSupported =>
                    SqlFault.ReadOnly,
                // Connections, and a server that starts, stops or ends a session.
                ['0', '8', ..] or ['5', '7', ..] => SqlFault.Server,
                _ => SqlFault.Statement,
            };

    public override string? Advice(Exception error, StoreAddress address) =>
        (error as PostgresException)?.SqlState switch
        {
            PostgresErrorCodes.InvalidPassword or PostgresErrorCodes.InvalidAuthorizationSpecification =>
                $"it refused the user '{address.User}' ({FirstLine(error)}): check user and password, and that pg_hba.conf allows the account to connect from this machine",
            PostgresErrorCodes.InsufficientPrivilege or PostgresErrorCodes.InvalidCatalogName =>
                $"the user '{address.User}' may not use the database '{address.Schema}', or may not create it: CREATE DATABASE \"{address.Schema}\" OWNER \"{address.User}\"",
            _ => null,
        };

    private static string FirstLine(Exception error) => ((PostgresException)error).MessageText;

    private static NpgsqlConnectionStringBuilder Settings(StoreAddress address, StoreHost host) =>
        new()
        {
            Host = host.Name,
            Port = host.Port,
            Username = address.User,
            Password = address.Password,
            SslMode = address.Tls switch
            {
                StoreTls.Disable => SslMode.Disable,
                StoreTls.Require => SslMode.Require,
                StoreTls.VerifyCa => SslMode.VerifyCA,
                StoreTls.VerifyFull => SslMode.VerifyFull,
                _ => SslMode.Prefer,
            },
            RootCertificate = address.AuthorityFile,
            SslCertificate = address.CertificateFile,
            SslKey = address.KeyFile,
            Timeout = ConnectSeconds,
            // The store itself says how long it waits.
            CommandTimeout = 0,
            CancellationTimeout = -1,
            // Sessions have no state to reset.
            NoResetOnClose = true,
            ConnectionIdleLifetime = SpareSeconds,
            TcpKeepAlive = true,
            Enlist = false,
            ApplicationName = "ham4db",
        };
}
