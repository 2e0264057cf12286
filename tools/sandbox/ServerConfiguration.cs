namespace Ham4Db.Topologies;

/// <summary>
/// The configuration file of one server: small, and otherwise what docs/mysql.md recommends for a fast and safe failover.
/// Above all a server starts read-only, whatever it was before, so that an old primary that comes back takes no write.
/// </summary>
internal static class ServerConfiguration
{
    /// <summary>MySQL reads and holds its doublewrite files whole: at their usual size they are a third of its memory and a fifth of its start.</summary>
    public const string SmallDoublewrite = "loose-innodb-doublewrite-pages=4";

    public static string Text(
        ServerInstallation installation,
        TopologyOptions options,
        int index,
        string folder,
        string host,
        int port
    )
    {
        var dialect = installation.Flavor.IsMariaDb
            ? MariaDb(options)
            : [.. MySql(options), .. installation.Flavor.HasOldWords ? OldMySql(options) : NewMySql(options)];
        string[] placement =
        [
            .. Environment.IsPrivilegedProcess ? ["user=root"] : Array.Empty<string>(),
            .. installation.LocationSettings,
            $"datadir={folder}/data",
            // A server that starts deletes the temporary tables in its tmpdir, also those of other servers.
            $"tmpdir={folder}",
            $"socket={folder}/sock",
            $"pid-file={folder}/pid",
            $"log-error={folder}/error.log",
            $"bind-address={host}",
            $"port={port}",
            $"report-host={host}",
            $"report-port={port}",
            $"server-id={index + 1}",
        ];
        if (options.ManualConfiguration is { } manual)
        {
            string[] small = ["innodb-buffer-pool-size=16M", SmallDoublewrite];
            string[] isolated = ["skip-name-resolve", "loose-mysqlx=0", $"secure-file-priv={folder}"];
            return string.Join('\n', [manual, .. placement, .. small, .. isolated, ""]);
        }

        string[] lines =
        [
            "[mysqld]",
            .. placement,
            "read-only=ON",
            "log-bin=binlog",
            "relay-log=relay",
            "binlog-format=ROW",
            "skip-name-resolve",
            "innodb-buffer-pool-size=8M",
            "innodb-log-buffer-size=1M",
            // Outlives the server's process, which is what gets killed here; not a power cut.
            "innodb-flush-log-at-trx-commit=2",
            "innodb-buffer-pool-dump-at-shutdown=OFF",
            "innodb-buffer-pool-load-at-startup=OFF",
            "innodb-read-io-threads=2",
            "innodb-write-io-threads=2",
            "innodb-purge-threads=1",
            "key-buffer-size=1M",
            "table-open-cache=200",
            "max-connections=100",
            $"performance-schema={(options.PerformanceSchema ? "ON" : "OFF")}",
            .. dialect,
            .. options.ExtraSettings.GetValueOrDefault(index, []),
        ];
        return string.Join('\n', lines) + "\n";
    }

    private static string[] MariaDb(TopologyOptions options) =>
        [
            "log-slave-updates=ON",
            "gtid-strict-mode=ON",
            "gtid-domain-id=0",
            "slave-net-timeout=4",
            "innodb-log-file-size=4M",
            "aria-pagecache-buffer-size=1M",
            "query-cache-type=0",
            "query-cache-size=0",
            $"rpl-semi-sync-slave-enabled={(options.SemiSync ? "ON" : "OFF")}",
            // A replica that stops tells its source so, and must not wait long for one that is hung.
            "rpl-semi-sync-slave-kill-conn-timeout=1",
            "rpl-semi-sync-master-enabled=OFF",
            "rpl-semi-sync-master-wait-point=AFTER_SYNC",
            $"rpl-semi-sync-master-timeout={options.SemiSyncTimeoutMs}",
        ];

    private static string[] MySql(TopologyOptions options) =>
        [
            "super-read-only=ON",
            $"gtid-mode={(options.UseGtid ? "ON" : "OFF")}",
            $"enforce-gtid-consistency={(options.UseGtid ? "ON" : "OFF")}",
            "table-definition-cache=400",
            SmallDoublewrite,
            // 5.7 does not have it.
            "loose-mysqlx=0",
            "secure-file-priv=NULL",
        ];

    private static string[] OldMySql(TopologyOptions options) =>
        [
            "log-slave-updates=ON",
            "master-info-repository=TABLE",
            "relay-log-info-repository=TABLE",
            "slave-net-timeout=4",
            "innodb-log-file-size=4M",
            "plugin-load-add=semisync_master.so",
            "plugin-load-add=semisync_slave.so",
            $"loose-rpl-semi-sync-slave-enabled={(options.SemiSync ? "ON" : "OFF")}",
            "loose-rpl-semi-sync-master-enabled=OFF",
            "loose-rpl-semi-sync-master-wait-point=AFTER_SYNC",
            $"loose-rpl-semi-sync-master-timeout={options.SemiSyncTimeoutMs}",
        ];

    private static string[] NewMySql(TopologyOptions options) =>
        [
            "log-replica-updates=ON",
            "replica-net-timeout=4",
            "replica-parallel-workers=1",
            "innodb-redo-log-capacity=8M",
            // Threads that spin for the log would take the processor from the other servers of this machine.
            "loose-innodb-log-writer-threads=OFF",
            "plugin-load-add=semisync_source.so",
            "plugin-load-add=semisync_replica.so",
            $"loose-rpl-semi-sync-replica-enabled={(options.SemiSync ? "ON" : "OFF")}",
            "loose-rpl-semi-sync-source-enabled=OFF",
            "loose-rpl-semi-sync-source-wait-point=AFTER_SYNC",
            $"loose-rpl-semi-sync-source-timeout={options.SemiSyncTimeoutMs}",
        ];
}
