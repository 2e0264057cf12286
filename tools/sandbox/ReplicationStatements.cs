namespace Ham4Db.Topologies;

/// <summary>The statements that set a topology up, in each server's vocabulary.</summary>
internal static class ReplicationStatements
{
    // No server's data folder holds a binary log at first, so that everything that it ever writes begins here.
    private const string FirstBinlog = "binlog.000001";

    public static string Follow(ServerFlavor flavor, DatabaseServer source, bool useGtid)
    {
        var (change, word, replica) = flavor.HasOldWords
            ? ("CHANGE MASTER TO", "MASTER", "SLAVE")
            : ("CHANGE REPLICATION SOURCE TO", "SOURCE", "REPLICA");
        // An account of MySQL 8 asks for the password encrypted.
        var publicKey = flavor is ServerFlavor.MariaDb or ServerFlavor.MariaDb118 or ServerFlavor.MySql57
            ? ""
            : $", GET_{word}_PUBLIC_KEY=1";
        return $"""
            {change} {word}_HOST='{source.Host}', {word}_PORT={source.Port}, {word}_USER='{Accounts.ReplicationUser}',
              {word}_PASSWORD='{Accounts.ReplicationPassword}', {word}_CONNECT_RETRY=1, {word}_HEARTBEAT_PERIOD=1, {Positioning(
                flavor,
                word,
                useGtid
            )}{publicKey};
            START {replica}
            """;
    }

    private static string Positioning(ServerFlavor flavor, string word, bool useGtid)
    {
        var byGtid = flavor.IsMariaDb
            ? $"{word}_USE_GTID={(useGtid ? "slave_pos" : "no")}"
            : $"{word}_AUTO_POSITION={(useGtid ? 1 : 0)}";
        return useGtid ? byGtid : $"{byGtid}, {word}_LOG_FILE='{FirstBinlog}', {word}_LOG_POS=4";
    }

    public static string BecomePrimary(ServerFlavor flavor, bool semiSync)
    {
        var readOnly = flavor.IsMariaDb
            ? "SET GLOBAL read_only=OFF"
            : "SET GLOBAL super_read_only=OFF; SET GLOBAL read_only=OFF";
        return semiSync
            ? $"SET GLOBAL rpl_semi_sync_{(flavor.HasOldWords ? "master" : "source")}_enabled=ON; {readOnly}"
            : readOnly;
    }

    public const string CreateDemoSchema = $"""
        CREATE DATABASE {Accounts.DemoSchema};
        CREATE TABLE {Accounts.DemoSchema}.writes (
          id BIGINT NOT NULL, at DATETIME(6) NOT NULL DEFAULT CURRENT_TIMESTAMP(6), token CHAR(32) NOT NULL, PRIMARY KEY (token, id))
        """;

    /// <summary>How many semi-synchronous replicas a server has now, as a query for one number.</summary>
    public static string SemiSyncClients(ServerFlavor flavor) =>
        $"SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_{(flavor.HasOldWords ? "master" : "source")}_clients'";

    /// <summary>1 where the demo's table has arrived.</summary>
    public const string CountDemoTable =
        $"SELECT COUNT(*) FROM information_schema.tables WHERE table_schema='{Accounts.DemoSchema}' AND table_name='writes'";
}
