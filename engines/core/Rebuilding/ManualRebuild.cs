using Ham4Db.Core.Model;

namespace Ham4Db.Core.Rebuilding;

/// <summary>The commands that rebuild a server without agents, for the default locations of Debian's packages.</summary>
public static class ManualRebuild
{
    /// <summary>Saves the binary logs or the WAL of a server in the current directory.</summary>
    public static string SaveLogs(InstanceSnapshot server)
    {
        if (server.Key.Engine != DatabaseEngine.MySql)
        {
            var wal = server.Key.Engine == DatabaseEngine.OpenGauss ? "pg_xlog" : "pg_wal";
            return $"cp -aL \"$PGDATA/{wal}\" saved-wal";
        }
        var (client, reader) =
            server.Flavor == ServerFlavor.MariaDb ? ("mariadb", "mariadb-binlog") : ("mysql", "mysqlbinlog");
        return $"{reader} --read-from-remote-server --raw $({client} -Ne 'SHOW BINARY LOGS' | cut -f1)";
    }

    /// <summary>The warning of every operation that destroys a server's log.</summary>
    public static string WarnOfLoss(InstanceSnapshot server) =>
        $"Only an agent can save the transactions first. Without one, run this on {server.Key} beforehand: {SaveLogs(server)}";

    /// <summary>The commands, to be run on the server's host.</summary>
    public static IReadOnlyList<string> Commands(
        InstanceKey key,
        InstanceSnapshot donor,
        string clusterId,
        bool isFormerPrimary
    )
    {
        var host = Word(donor.Key.Host);
        string[] commands = donor.Key.Engine switch
        {
            DatabaseEngine.OpenGauss =>
            [
                """cp -a "$PGDATA/pg_xlog" ~/saved-wal""",
                """gs_ctl build -D "$PGDATA" -b full -M standby""",
            ],
            DatabaseEngine.PostgreSql => PostgreSql(donor, host),
            _ when donor.Flavor == ServerFlavor.MariaDb => MariaDb(host),
            _ => MySql(host, donor.Key.Port),
        };
        string[] ending = isFormerPrimary
            ? ["# Ham4Db now rejoins the server automatically."]
            :
            [
                "# Run the last command on the manager:",
                $"ham4db replica add {Word(key.ToString())} --cluster {clusterId} --attach",
            ];
        return ["set -euo pipefail", .. commands, .. ending];
    }

    private static string[] PostgreSql(InstanceSnapshot donor, string host) =>
        [
            $"D=/var/lib/postgresql/{Word(donor.MajorVersion)}/main",
            $"sudo -u postgres pg_basebackup -h {host} -p {donor.Key.Port} -U \"$REPLICATION_USER\" -D $D.new -X stream -c fast -R",
            .. Swap($"postgresql@{Word(donor.MajorVersion)}-main"),
        ];

    private static string[] MariaDb(string host) =>
        [
            "D=/var/lib/mysql; mkdir $D.new",
            $"ssh -n -- {host} sudo mariadb-backup --backup --stream=xbstream | mbstream -x -C $D.new",
            "GTID=$(cut -f3 $D.new/*_binlog_info)",
            "mariadb-backup --prepare --target-dir=$D.new",
            "mariadbd --no-defaults --bootstrap --skip-innodb --default-storage-engine=Aria --user=root --datadir=$D.new <<<\"UPDATE mysql.event SET status = 'SLAVESIDE_DISABLED', created = created, modified = modified WHERE status = 'ENABLED';\"",
            "chown -R mysql: $D.new",
            .. Swap("mariadb"),
            "mariadb -e \"SET GLOBAL read_only = ON, GLOBAL gtid_slave_pos = '$GTID'\"",
        ];

    private static string[] MySql(string host, int port) =>
        [
            "D=/var/lib/mysql; install -d -o mysql $D.work",
            $"mysql <<<\"SET GLOBAL clone_valid_donor_list = '{host}:{port}'; CLONE INSTANCE FROM '$CLONE_USER'@'{host}':{port} IDENTIFIED BY '$CLONE_PASSWORD' DATA DIRECTORY = '$D.work/copy'\"",
            "mv -T $D.work/copy $D.new",
            .. Swap("mysql"),
            "mysql -e 'SET GLOBAL read_only = ON; STOP REPLICA; RESET REPLICA ALL'",
        ];

    private static string[] Swap(string unit) =>
        [
            $"systemctl stop {unit}",
            "mv -T $D $D.old  # keeps the old data and its logs",
            "mv -T $D.new $D",
            $"systemctl start {unit}",
        ];

    // Names come from servers, and an operator pastes these lines into a shell.
    private static string Word(string text) =>
        string.Concat(text.Select(c => char.IsAsciiLetterOrDigit(c) || ".-_:[]".Contains(c) ? c : '_'));
}
