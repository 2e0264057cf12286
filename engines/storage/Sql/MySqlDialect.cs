using System.Data.Common;
using MySqlConnector;

namespace Ham4Db.Storage;

/// <summary>MySQL from 5.7 and MariaDB from 10.5 on.</summary>
internal sealed class MySqlDialect : SqlDialect
{
    // A group of the largest contents, three bytes a character, with its keys and the log of changes.
    private const long NeededPacket = 4 * 1024 * 1024;

    private const MySqlErrorCode PrivilegeMissing = (MySqlErrorCode)1227;

    // Longer than the pool keeps an idle session.
    private const int IdleSeconds = 600;

    // What the server's configuration says may be anything.
    private static readonly string Session = $"""
        SET SESSION sql_mode = 'STRICT_TRANS_TABLES,NO_ENGINE_SUBSTITUTION', autocommit = 1, completion_type = 0, sql_safe_updates = 0,
            innodb_lock_wait_timeout = {LockSeconds}, lock_wait_timeout = {LockSeconds}, wait_timeout = {IdleSeconds};
        SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ WRITE;
        """;

    public override string ReadOnly => "@@global.read_only";

    // The rows are read after the lock was got: the first read without a lock decides what is seen.
    public override SqlText Begin(bool isLogged) =>
        new SqlText($"SET SESSION wait_timeout = {LockSeconds}{(isLogged ? "" : ", sql_log_bin = 0")}").Then(
            "START TRANSACTION"
        );

    public override SqlText AddCommit(SqlText sql, bool isLogged) => sql.Then("COMMIT").Then(Rest(isLogged));

    public override SqlText Rollback(bool isLogged) => new SqlText("ROLLBACK").Then(Rest(isLogged));

    public override string OrReplace(params string[] columns) =>
        $"ON DUPLICATE KEY UPDATE {string.Join(", ", columns.Select(column => $"{column} = VALUES({column})"))}";

    // A MEMORY table would not do: after a restart, even a replica logs that it was emptied.
    public override string CreateUnloggedTable =>
        """
            CREATE TABLE IF NOT EXISTS ham4db_unlogged (
                table_name VARCHAR(63) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
                partition_key VARCHAR(512) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
                row_key VARCHAR(512) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
                hidden_etag CHAR(32) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
                later_etag CHAR(32) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
                later_json MEDIUMTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
                PRIMARY KEY (table_name, partition_key, row_key)) ENGINE = InnoDB ROW_FORMAT = DYNAMIC
            """;

    public override string OrLeaveState => "ON DUPLICATE KEY UPDATE id = id";

    public override IReadOnlyList<string> Formats =>
        [
            """
                CREATE TABLE IF NOT EXISTS ham4db_row (
                    table_name VARCHAR(63) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
                    partition_key VARCHAR(512) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
                    row_key VARCHAR(512) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
                    etag CHAR(32) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
                    json MEDIUMTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
                    PRIMARY KEY (table_name, partition_key, row_key)) ENGINE = InnoDB ROW_FORMAT = DYNAMIC;
                CREATE TABLE IF NOT EXISTS ham4db_change (
                    position BIGINT NOT NULL PRIMARY KEY,
                    table_name VARCHAR(63) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
                    partition_key VARCHAR(512) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
                    row_key VARCHAR(512) CHARACTER SET ascii COLLATE ascii_bin NOT NULL) ENGINE = InnoDB ROW_FORMAT = DYNAMIC;
                CREATE TABLE IF NOT EXISTS ham4db_state (
                    id INT NOT NULL PRIMARY KEY, format INT NOT NULL, position BIGINT NOT NULL) ENGINE = InnoDB;
                """,
        ];

    public override DbDataSource Connect(StoreAddress address, StoreHost host, int connections)
    {
        var settings = Settings(address, host);
        (settings.Database, settings.MaximumPoolSize) = (address.Schema, (uint)connections);
        return new MySqlDataSourceBuilder(settings.ConnectionString).UseConnectionOpenedCallback(PrepareAsync).Build();
    }

    public override async Task MakeSchemaAsync(StoreAddress address, StoreHost host, CancellationToken ct)
    {
        var settings = Settings(address, host);
        settings.Pooling = false;
        await using var connection = new MySqlConnection(settings.ConnectionString);
        await connection.OpenAsync(ct);
        await using var command = new MySqlCommand(
            $"CREATE DATABASE IF NOT EXISTS `{address.Schema.Replace("`", "``", StringComparison.Ordinal)}` CHARACTER SET utf8mb4",
            connection
        );
        await command.ExecuteNonQueryAsync(ct);
    }

    public override async Task<string?> ObjectionAsync(DbConnection connection, CancellationToken ct)
    {
        await using var command = new SqlText("SELECT @@max_allowed_packet").On(connection);
        var packet = Convert.ToInt64(
            await command.ExecuteScalarAsync(ct),
            System.Globalization.CultureInfo.InvariantCulture
        );
        return packet >= NeededPacket
            ? null
            : $"it has max_allowed_packet = {packet}, and the store needs {NeededPacket} or more: set it in the server's configuration";
    }

    // Galera reports a transaction that another node rolled back with an error. Between two statements of one packet that error is lost, and the commit seems to succeed.
    public override async Task<bool> IsOneByOneAsync(DbConnection connection) =>
        await IsGaleraAsync((MySqlConnection)connection, CancellationToken.None);

    // In Galera and in a replication group, the other managers may use another server.
    public override async Task<bool> CanWriteUnloggedAsync(DbConnection connection)
    {
        const string Peers = """
            SHOW VARIABLES WHERE Variable_name IN ('wsrep_on', 'group_replication_group_name') AND Value NOT IN ('', 'OFF');
            SET SESSION sql_log_bin = 1
            """;
        try
        {
            var hasPeers = false;
            await new SqlText(Peers).RunAsync(connection, isOneByOne: false, async peers =>
                hasPeers = await peers.ReadAsync()
            );
            return !hasPeers;
        }
        catch (MySqlException e) when (e.ErrorCode == PrivilegeMissing)
        {
            return false;
        }
    }

    public override SqlText FindMark(ServerMark mark) =>
        new SqlText("SELECT 1 FROM DUAL WHERE IS_USED_LOCK(").Value(mark.HeldLock).Add(") IS NOT NULL");

    public override void After(SqlText sql, string partition, string row) =>
        sql.Add("((partition_key = ")
            .Value(partition)
            .Add(" AND row_key > ")
            .Value(row)
            .Add(") OR partition_key > ")
            .Value(partition)
            .Add(")");

    protected override SqlFault FaultOfServer(Exception error) =>
        error is not MySqlException mysql
            ? SqlFault.Server
            : mysql.ErrorCode switch
            {
                MySqlErrorCode.LockDeadlock or MySqlErrorCode.LockWaitTimeout => SqlFault.Again,
                // The transaction was idle for too long, or another Galera node committed first.
                (MySqlErrorCode)4031 or MySqlErrorCode.DuplicateKeyEntry => SqlFault.Again,
                MySqlErrorCode.UnknownDatabase => SqlFault.NoSchema,
                MySqlErrorCode.NoSuchTable => SqlFault.NoTable,
                MySqlErrorCode.OptionPreventsStatement or (MySqlErrorCode)1792 or (MySqlErrorCode)1836 =>
                    SqlFault.ReadOnly,
                // It shuts down, the session was killed, or the node is not part of its Galera cluster.
                MySqlErrorCode.ServerShutdown
                or MySqlErrorCode.QueryInterrupted
                or (MySqlErrorCode)1927
                or (MySqlErrorCode)3032
                or MySqlErrorCode.UnknownCommand => SqlFault.Server,
                // The privilege for sql_log_bin was revoked, which the search for a server finds out.
                PrivilegeMissing => SqlFault.Server,
                // Another member of a replication group was quicker.
                (MySqlErrorCode)3101 => SqlFault.Again,
                >= (MySqlErrorCode)1000 and < (MySqlErrorCode)2000 or >= (MySqlErrorCode)3000 => SqlFault.Statement,
                _ => SqlFault.Server,
            };

    public override string? Advice(Exception error, StoreAddress address) =>
        (error as MySqlException)?.ErrorCode switch
        {
            MySqlErrorCode.AccessDenied =>
                $"it refused the user '{address.User}': check user and password, and that the account may connect from this machine",
            MySqlErrorCode.DatabaseAccessDenied or MySqlErrorCode.TableAccessDenied or MySqlErrorCode.UnknownDatabase =>
                $"the user '{address.User}' may not use the schema '{address.Schema}', or may not create it: CREATE DATABASE IF NOT EXISTS `{address.Schema}`; GRANT ALL ON `{address.Schema}`.* TO the account",
            _ when error.Message.Contains("secure connection", StringComparison.Ordinal) =>
                "it accepts this account's password over TLS only: see sslmode, or add get-server-public-key=1",
            MySqlErrorCode.UnableToConnectToHost => $"it cannot be reached: {Reach}",
            MySqlErrorCode.PacketTooLarge => $"its max_allowed_packet is too small: set it to {NeededPacket} or more",
            _ => null,
        };

    // If this statement is interrupted, the store leaves the server, so that no session stays without its log.
    private static string Rest(bool isLogged) =>
        $"SET SESSION wait_timeout = {IdleSeconds}{(isLogged ? "" : ", sql_log_bin = 1")}";

    private static MySqlConnectionStringBuilder Settings(StoreAddress address, StoreHost host) =>
        new()
        {
            Server = host.Name,
            Port = (uint)host.Port,
            UserID = address.User,
            Password = address.Password,
            SslMode = address.Tls switch
            {
                StoreTls.Disable => MySqlSslMode.Disabled,
                StoreTls.Require => MySqlSslMode.Required,
                StoreTls.VerifyCa => MySqlSslMode.VerifyCA,
                StoreTls.VerifyFull => MySqlSslMode.VerifyFull,
                _ => MySqlSslMode.Preferred,
            },
            SslCa = address.AuthorityFile,
            SslCert = address.CertificateFile,
            SslKey = address.KeyFile,
            AllowPublicKeyRetrieval = address.AsksForServerKey,
            ServerRedirectionMode = MySqlServerRedirectionMode.Disabled,
            ConnectionTimeout = ConnectSeconds,
            // The store itself says how long it waits.
            DefaultCommandTimeout = 0,
            // Sessions keep what Prepare sets.
            ConnectionReset = false,
            ConnectionIdleTimeout = SpareSeconds,
            Keepalive = 15,
            AllowLoadLocalInfile = false,
            AutoEnlist = false,
            ApplicationName = "ham4db",
        };

    private static async ValueTask PrepareAsync(MySqlConnectionOpenedContext context, CancellationToken ct)
    {
        if (!context.Conditions.HasFlag(MySqlConnectionOpenedConditions.New))
        {
            return;
        }
        await using var command = new MySqlCommand(Session, context.Connection);
        await command.ExecuteNonQueryAsync(ct);
        if (!await IsGaleraAsync(context.Connection, ct))
        {
            return;
        }
        // What was acknowledged by another node is read here too.
        await using var sync = new MySqlCommand("SET SESSION wsrep_sync_wait = 1", context.Connection);
        await sync.ExecuteNonQueryAsync(ct);
    }

    private static async Task<bool> IsGaleraAsync(MySqlConnection connection, CancellationToken ct)
    {
        await using var command = new MySqlCommand("SHOW VARIABLES LIKE 'wsrep_on'", connection);
        await using var reader = await command.ExecuteReaderAsync(ct);
        return await reader.ReadAsync(ct) && reader.GetString(1) == "ON";
    }
}
