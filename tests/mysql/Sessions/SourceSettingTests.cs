using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Tests.Support;
using Flavor = Ham4Db.Topologies.ServerFlavor;

namespace Ham4Db.Engines.MySql.Tests.Sessions;

/// <summary>What a server has to be told along with its source.</summary>
public sealed class SourceSettingTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    // MariaDB's general log shows it too, which only an account with SUPER could prevent.
    [Theory]
    [InlineData(Flavor.MariaDb, "slow.log")]
    [InlineData(Flavor.MySql, "*.log")]
    public async Task The_password_for_a_source_is_not_logged(Flavor flavor, string logs)
    {
        string[] settings =
        [
            "general-log=ON",
            "general-log-file=general.log",
            "slow-query-log=ON",
            "slow-query-log-file=slow.log",
            "long-query-time=0",
        ];
        await using var lab = await Lab.StartAsync(flavor, semiSync: false, settings: settings);
        await using var session = await lab.SessionAsync(lab.Replica);

        await session.RepointAsync(Lab.Key(lab.Primary), new RepointOptions(new("other", "new-secret")), Token);

        // The server logs a statement after it has answered, and before it takes the next one.
        await session.ProbeAsync(Token);
        var files = Directory.GetFiles(Path.Combine(lab.Replica.Folder, "data"), logs);
        var logged = string.Concat(files.Select(File.ReadAllText));
        Assert.Contains("SET SESSION sql_mode", logged, StringComparison.Ordinal);
        Assert.DoesNotContain("new-secret", logged, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Flavor.MariaDb)]
    [InlineData(Flavor.MySql)]
    public async Task A_replica_that_is_pointed_elsewhere_keeps_its_heartbeat_and_never_gives_up(Flavor flavor)
    {
        await using var lab = await Lab.StartAsync(flavor, servers: 3, semiSync: false);
        var (change, word, thread) =
            flavor == Flavor.MySql
                ? ("CHANGE REPLICATION SOURCE TO", "SOURCE", "REPLICA")
                : ("CHANGE MASTER TO", "MASTER", "SLAVE");
        var retries = flavor == Flavor.MySql ? ", SOURCE_RETRY_COUNT = 10" : "";
        await lab.OtherReplica.ExecuteAsync(
            $"STOP {thread}; {change} {word}_HEARTBEAT_PERIOD = 0.75, {word}_CONNECT_RETRY = 3{retries}; START {thread}",
            Token
        );
        if (flavor == Flavor.MySql)
        {
            Assert.Contains((await lab.ProbeAsync(lab.OtherReplica)).Risks, risk =>
                risk is { Setting: "SOURCE_RETRY_COUNT", Value: "10" }
            );
        }
        await using var session = await lab.SessionAsync(lab.OtherReplica);

        await session.RepointAsync(Lab.Key(lab.Replica), new RepointOptions(), Token);
        await CheckAsync();
        await session.DetachAsync(Token);
        await session.ReattachAsync(Token);
        await CheckAsync();

        Assert.DoesNotContain((await lab.ProbeAsync(lab.OtherReplica)).Risks, risk =>
            risk.Setting == "SOURCE_RETRY_COUNT"
        );

        async Task CheckAsync()
        {
            var status = (
                await lab.OtherReplica.QueryRowsAsync(
                    flavor == Flavor.MySql ? "SELECT * FROM mysql.slave_master_info" : "SHOW ALL SLAVES STATUS",
                    Token
                )
            )[0];
            Assert.Equal(
                (0.75m, "3"),
                (
                    decimal.Parse(status[flavor == Flavor.MySql ? "Heartbeat" : "Slave_heartbeat_period"]!),
                    status["Connect_retry"]
                )
            );
            if (flavor == Flavor.MySql)
            {
                Assert.Equal("86400", status["Retry_count"]);
            }
        }
    }

    [Theory]
    [InlineData(Flavor.MariaDb)]
    [InlineData(Flavor.MySql)]
    public async Task A_former_primary_follows_a_source_without_TLS_in_the_clear(Flavor flavor)
    {
        await using var lab = await Lab.StartAsync(flavor, semiSync: false);
        await File.AppendAllTextAsync(
            Path.Combine(Path.GetDirectoryName(lab.Replica.ErrorLogPath)!, "my.cnf"),
            flavor == Flavor.MySql ? "tls-version=\n" : "skip-ssl\n",
            Token
        );
        await lab.Replica.RestartAsync(cancellationToken: Token);
        await using var promoted = await lab.SessionAsync(lab.Replica);
        await promoted.ResetReplicationAsync(Token);
        await promoted.SetReadOnlyAsync(readOnly: false, Token);
        await using var old = await lab.SessionAsync(lab.Primary);

        await old.RepointAsync(
            Lab.Key(lab.Replica),
            new RepointOptions(
                new ReplicationCredentials(lab.Topology.ReplicationUser, lab.Topology.ReplicationPassword),
                WasPrimary: true
            ),
            Token
        );
        await old.StartReplicationAsync(Token);

        Assert.True((await lab.ProbeAsync(lab.Primary)).Replication is { IsRunning: true, UsesTls: false });
    }

    [Theory]
    [InlineData(Flavor.MariaDb)]
    [InlineData(Flavor.MySql)]
    public async Task A_source_that_has_purged_what_is_asked_for_is_told_at_every_start(Flavor flavor)
    {
        await using var lab = await Lab.StartAsync(flavor, semiSync: false);
        await using var primary = await lab.SessionAsync(lab.Primary);
        await using var session = await lab.SessionAsync(lab.Replica);
        await session.StopReplicationAsync(Token);
        await lab.WriteAsync(lab.Primary);
        await primary.Binlog.FlushBinaryLogsAsync(Token);
        await primary.Binlog.PurgeBinaryLogsAsync((await primary.Binlog.ReadBinaryLogsAsync(Token))[^1].File, Token);

        for (var i = 0; i < 10; i++)
        {
            if (i % 2 == 0)
            {
                await session.RepointAsync(Lab.Key(lab.Primary), new RepointOptions(), Token);
            }
            Assert.Contains(
                "1236",
                (
                    await Assert.ThrowsAsync<InstanceOperationException>(() => session.StartReplicationAsync(Token))
                ).Message
            );
        }
    }

    [Theory]
    [InlineData(Flavor.MariaDb)]
    [InlineData(Flavor.MySql)]
    public async Task Settings_that_lose_rows_are_told(Flavor flavor)
    {
        await using var lab = await Lab.StartAsync(
            flavor,
            semiSync: false,
            settings: ["sync-binlog=7", "innodb-flush-log-at-trx-commit=1"]
        );

        var (primary, replica) = (await lab.ProbeAsync(lab.Primary), await lab.ProbeAsync(lab.Replica));

        Assert.Contains(primary.Risks, risk => risk is { Setting: "sync_binlog", Value: "7", Advice: "sync_binlog=1" });
        Assert.DoesNotContain(primary.Risks, risk =>
            risk.Setting is "innodb_flush_log_at_trx_commit" or "relay_log_recovery" or "log_bin"
        );
        Assert.Equal(flavor == Flavor.MySql, replica.Risks.Any(risk => risk.Setting == "relay_log_recovery"));
        Assert.Equal(1, replica.Replication!.SourceServerNumber);
    }
}
