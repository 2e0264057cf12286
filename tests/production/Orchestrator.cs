namespace Ham4Db.Production.Tests;

/// <summary>orchestrator with automatic recoveries, and the asynchronous MariaDB cluster that it expects.</summary>
internal sealed class Orchestrator(Lab lab, IReadOnlyList<string> servers)
{
    public const string Host = "m1";

    private const string Api = "curl -fs http://127.0.0.1:3001/api";

    private const string Install = """
        cat >/etc/orchestrator.conf.json <<'END'
        { "ListenAddress": "127.0.0.1:3001", "BackendDB": "sqlite", "SQLite3DataFile": "/root/orchestrator.db",
          "MySQLTopologyUser": "orchestrator", "MySQLTopologyPassword": "secret", "DiscoverByShowSlaveHosts": true,
          "InstancePollSeconds": 2, "RecoverMasterClusterFilters": ["*"], "ApplyMySQLPromotionAfterMasterFailover": true }
        END
        printf '[Service]\nExecStart=/mnt/orchestrator http\n[Install]\nWantedBy=multi-user.target\n' >/etc/systemd/system/orchestrator.service
        systemctl daemon-reload
        systemctl enable --quiet --now orchestrator
        """;

    public async Task ReplicateAsync()
    {
        foreach (var server in servers)
        {
            var statements =
                server == servers[0]
                    ? $"GRANT REPLICATION SLAVE ON *.* TO replication IDENTIFIED BY 'secret'; CREATE DATABASE shop; GRANT ALL ON shop.* TO shop IDENTIFIED BY '{ByHand.Password}'"
                    : $"SET GLOBAL read_only = ON; CHANGE MASTER TO MASTER_HOST='{servers[0]}', MASTER_USER='replication', MASTER_PASSWORD='secret', MASTER_USE_GTID=slave_pos; START SLAVE";
            await lab.RunAsync(
                server,
                $"""
                printf '[mysqld]\nserver_id = {Lab.Numbers[
                    server
                ]}\nreport_host = {server}\nbind_address = 0.0.0.0\nlog_bin = own-bin\nlog_slave_updates = ON\n' >/etc/mysql/mariadb.conf.d/own.cnf
                systemctl restart mariadb
                mariadb -e "{statements}"
                """
            );
        }
    }

    /// <summary>Creates its account, and waits until it would replace this primary.</summary>
    public async Task StartAsync(string primary)
    {
        await lab.QueryAsync(primary, "GRANT ALL ON *.* TO orchestrator IDENTIFIED BY 'secret'");
        await lab.RunAsync(Host, Install);
        await lab.UntilAsync(
            Host,
            $"""
            for server in {string.Join(' ', servers)}; do {Api}/discover/$server/3306 >/dev/null; done
            topology=$({Api}/topology/{primary}/3306); echo "$topology"
            grep '"Details":"{primary}:3306' <<<$topology
            [ $(grep -o ',ok,' <<<$topology | wc -l) = {servers.Count} ]
            """
        );
    }
}
