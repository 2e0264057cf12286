namespace Ham4Db.Production.Tests;

/// <summary>What a DBA has set up without the setup commands: asynchronous replication, and shared tokens.</summary>
internal static class ByHand
{
    public const string Password = "shop-password";

    /// <summary>MySQL, laid out as its Debian packages do.</summary>
    public const string InstallMySql = """
        rm -r /var/lib/mysql /etc/mysql /etc/init.d/mariadb
        install -d /etc/mysql/mysql.conf.d
        printf '[client]\nsocket = /run/mysqld/mysqld.sock\n!includedir /etc/mysql/mysql.conf.d/\n' >/etc/mysql/my.cnf
        printf '[mysqld]\nbasedir = /mnt/mysql\nplugin_dir = /mnt/mysql/lib/plugin\ndatadir = /var/lib/mysql\nsocket = /run/mysqld/mysqld.sock\nbind_address = 127.0.0.1\n' >/etc/mysql/mysql.conf.d/mysqld.cnf
        install -d -o mysql -g mysql /var/lib/mysql
        /mnt/mysql/bin/mysqld --initialize-insecure --user=mysql
        cat >/etc/systemd/system/mysql.service <<'END'
        [Service]
        User=mysql
        RuntimeDirectory=mysqld
        ExecStart=/mnt/mysql/bin/mysqld
        ExecStartPost=sh -c 'until mariadb-admin --silent ping; do [ -d /proc/$MAINPID ] || exit 1; sleep 0.2; done'
        Restart=on-failure
        [Install]
        WantedBy=multi-user.target
        END
        systemctl daemon-reload
        systemctl enable --quiet --now mysql
        """;

    private const string AgentToken = "token-for-calling-the-agents";
    private const string ManagerToken = "token-for-calling-the-managers";

    private const string PostgreSqlSettings = """
        cd /
        echo "listen_addresses = '*'" >/etc/postgresql/17/main/conf.d/own.conf
        printf 'host all all all scram-sha-256\nhost replication replication all scram-sha-256\n' >>/etc/postgresql/17/main/pg_hba.conf
        """;

    private const string PostgreSqlPrimary = $"""
        {PostgreSqlSettings}
        systemctl restart postgresql@17-main
        runuser -u postgres -- psql -q -c "CREATE ROLE replication LOGIN REPLICATION PASSWORD 'secret'" -c "CREATE ROLE shop LOGIN PASSWORD '{Password}'" -c 'CREATE DATABASE shop OWNER shop'
        """;

    private const string Accounts =
        $"CREATE USER replication IDENTIFIED BY 'secret'; GRANT REPLICATION SLAVE ON *.* TO replication; CREATE DATABASE shop; CREATE USER shop IDENTIFIED BY '{Password}'; GRANT ALL ON shop.* TO shop";

    private static readonly string[] Servers = ["db1", "db2", "db3"];

    public static async Task ReplicateAsync(Lab lab)
    {
        await lab.RunAsync("db1", lab.IsPostgreSql ? PostgreSqlPrimary : MySqlServer(lab, "db1"));

        // One at a time, because the checkpoint of one base backup can remove the WAL that another is about to stream.
        foreach (var host in Servers[1..])
        {
            await lab.RunAsync(host, lab.IsPostgreSql ? PostgreSqlStandby("db1") : MySqlServer(lab, host));
        }
    }

    /// <summary>
    /// Each server follows the one before it, by its address and by file positions. The logs have statements, the replicas
    /// are writable, and the last one logs nothing and listens only on its own host.
    /// </summary>
    public static async Task ChainAsync(Lab lab)
    {
        await lab.RunAsync("db1", lab.IsPostgreSql ? PostgreSqlPrimary : CarelessServer(lab, 1));
        await lab.RunAsync("db2", lab.IsPostgreSql ? PostgreSqlStandby("10.0.0.11") : CarelessServer(lab, 2));
        await lab.RunAsync("db3", lab.IsPostgreSql ? PostgreSqlStandby("10.0.0.12") : CarelessServer(lab, 3));
    }

    /// <summary>Lets a replica reach the same source under another name.</summary>
    public static string ChangeSource(Lab lab, string name) =>
        lab.Engine switch
        {
            "postgresql" =>
                $"""cd /; runuser -u postgres -- psql -q -c "ALTER SYSTEM SET primary_conninfo = 'host={name} user=replication password=secret'" -c 'SELECT pg_reload_conf()'""",
            "mysql" => $"mariadb -e \"STOP REPLICA; CHANGE REPLICATION SOURCE TO SOURCE_HOST='{name}'; START REPLICA\"",
            _ =>
                $"""mariadb -e 'STOP SLAVE'; read -r file position < <(mariadb -NBe 'SHOW SLAVE STATUS' | cut -f10,22); mariadb -e "CHANGE MASTER TO MASTER_HOST='{name}', MASTER_LOG_FILE='$file', MASTER_LOG_POS=$position; START SLAVE" """,
        };

    /// <summary>The manual setup of a manager and its agents, which the released packages need.</summary>
    public static async Task ManageAsync(Lab lab)
    {
        var prefix = lab.IsPostgreSql ? "PostgreSQL" : "MySQL";
        var account = lab.IsPostgreSql ? "postgres" : "mysql";
        var database = lab.IsPostgreSql
            ? """ "Engine": "postgresql", "DataFolder": "/var/lib/postgresql/17/main", "ManagerUser": "postgres", "ReplicationUser": "replication" """
            : """ "Engine": "mariadb", "DataFolder": "/var/lib/mysql" """;
        await lab.QueryAsync(
            "db1",
            lab.IsPostgreSql
                ? "CREATE ROLE manager SUPERUSER LOGIN PASSWORD 'secret'"
                : "CREATE USER manager IDENTIFIED BY 'secret'; GRANT ALL ON *.* TO manager"
        );
        await lab.RunAsync(
            "m1",
            $$"""
            cat >/etc/ham4db/ham4db.conf.json <<'END'
            {
              "ListenAddress": ":3000", "RecoverMasterClusterFilters": ["*"], "AdministratorAccounts": ["manager"],
              "{{prefix}}TopologyUser": "manager", "{{prefix}}TopologyPassword": "secret",
              "DiscoveryAllowedHosts": ["db1", "db2", "db3"], "AgentToken": "{{AgentToken}}", "AgentAllowPlaintext": true,
              "AuthenticationMethod": "token",
              "AccessTokens": { "old": "{{ManagerToken}}" },
              "AccessRoles": { "token:old": "admin" }
            }
            END
            systemctl enable --quiet --now ham4db
            """
        );
        foreach (var host in Servers)
        {
            await lab.RunAsync(
                host,
                $$"""
                mkdir -p /etc/systemd/system/ham4db-agent.service.d
                printf '[Service]\nUser={{account}}\nGroup={{account}}\n' >/etc/systemd/system/ham4db-agent.service.d/user.conf
                cat >/etc/ham4db/agent.json <<'END'
                { "AdvertisedAddress": "{{host}}", "Database": { {{database}} },
                  "Access": { "Token": "{{AgentToken}}", "AllowPlaintext": true },
                  "Server": { "Addresses": ["http://m1:3000"], "Token": "{{ManagerToken}}" } }
                END
                systemctl daemon-reload
                systemctl enable --quiet --now ham4db-agent
                """
            );
        }
    }

    /// <summary>Runs the CLI with the token of the manual setup.</summary>
    public static string Cli(string arguments) => $"HAM4DB_TOKEN={ManagerToken} ham4db {arguments}";

    private static string PostgreSqlStandby(string source) =>
        $"""
            {PostgreSqlSettings}
            systemctl stop postgresql@17-main
            rm -r /var/lib/postgresql/17/main
            runuser -u postgres -- pg_basebackup -d 'host={source} user=replication password=secret' -D /var/lib/postgresql/17/main -R -c fast -C -S own_$HOSTNAME
            systemctl start postgresql@17-main
            """;

    private static string CarelessServer(Lab lab, int number)
    {
        var own = number < 3 ? @"bind_address = 0.0.0.0\nlog_bin = own-bin\nlog_slave_updates = ON" : "";
        var source = $"10.0.0.1{number - 1}";
        var follow =
            lab.Engine == "mariadb"
                ? $"CHANGE MASTER TO MASTER_HOST='{source}', MASTER_USER='replication', MASTER_PASSWORD='secret', MASTER_USE_GTID=no; START SLAVE"
                : $"CHANGE REPLICATION SOURCE TO SOURCE_HOST='{source}', SOURCE_USER='replication', SOURCE_PASSWORD='secret', SOURCE_SSL=1; START REPLICA";
        return $"""
            printf '[mysqld]\nserver_id = {number}\nbinlog_format = STATEMENT\n{own}\n' >/etc/mysql/{lab.Engine}.conf.d/own.cnf
            systemctl restart {lab.Engine}
            mariadb -e "{(number == 1 ? Accounts : follow)}"
            until mariadb shop -e 'DO 1'; do sleep 0.2; done
            """;
    }

    // The MariaDB replicas have no binary log and do not use GTIDs.
    private static string MySqlServer(Lab lab, string host)
    {
        var isMariaDb = lab.Engine == "mariadb";
        var log = host == "db1" ? "log_bin = own-bin" : "";
        var own = isMariaDb ? log : @"gtid_mode = ON\nenforce_gtid_consistency = ON";
        var follow = isMariaDb
            ? "CHANGE MASTER TO MASTER_HOST='db1', MASTER_USER='replication', MASTER_PASSWORD='secret', MASTER_USE_GTID=no; START SLAVE"
            : "CHANGE REPLICATION SOURCE TO SOURCE_HOST='db1', SOURCE_USER='replication', SOURCE_PASSWORD='secret', SOURCE_SSL=1, SOURCE_AUTO_POSITION=1; START REPLICA";
        return $"""
            printf '[mysqld]\nserver_id = {host[
                ^1
            ]}\nreport_host = {host}\nbind_address = 0.0.0.0\n{own}\n' >/etc/mysql/{lab.Engine}.conf.d/own.cnf
            systemctl restart {lab.Engine}
            mariadb -e "{(host == "db1" ? Accounts : $"SET GLOBAL read_only = ON; {follow}")}"
            """;
    }
}
