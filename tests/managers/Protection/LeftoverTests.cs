using Ham4Db.Managers.Tests.Sites;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Managers.Tests.Protection;

/// <summary>G7: what an earlier term or an interrupted recovery has left behind is repaired.</summary>
public sealed class LeftoverTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory, InlineData(true), LongData(false)]
    public async Task A_new_primary_lists_the_standbys_that_were_added_since_its_last_term(bool isPlanned)
    {
        await using var lab = await SiteLab.StartAsync("postgresql", far: 0, isPlaced: false);
        foreach (var standby in lab.Servers.Skip(1).Cast<PostgreSqlNode>())
        {
            await standby.ExecuteAsync("ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (n1, retired)'", Token);
            await standby.ExecuteAsync("SELECT pg_reload_conf()", Token);
        }

        await lab.Cluster.WatchUntilAsync();

        if (isPlanned)
        {
            await lab.Manager.RunAsync("switchover", lab.Name, "--to", lab.Address(1));
        }
        else
        {
            lab.Servers[0].Kill();
        }

        var primary = await lab.AwaitWritesAsync();
        Assert.NotEqual(0, primary);
        await lab.AwaitAcknowledgersAsync(primary, [.. SiteLab.MainSite.Except([primary])]);
        await lab.Cluster.CheckUntilAsync();
        var recovery = (await lab.Manager.TryGetAsync("api/v2/recoveries"))!.Value[0];
        Assert.Equal("succeeded", recovery.GetProperty("result").GetString());
    }

    [LongFact]
    public async Task A_replica_that_missed_a_switchover_and_needs_purged_logs_is_rebuilt()
    {
        await using var lab = await SiteLab.StartAsync("mariadb", far: 0, isPlaced: false);

        await lab.Manager.RunAsync("downtime", "begin", lab.Address(3), "--reason", "repair");
        lab.Kill(3);
        await lab.AwaitWritesAsync();
        var degraded = await Assert.ThrowsAsync<TopologyException>(() =>
            lab.Manager.RunAsync("switchover", lab.Name, "--to", lab.Address(1))
        );
        Assert.Contains("was left behind", degraded.Message, StringComparison.Ordinal);
        await lab.Manager.RunAsync("downtime", "end", lab.Address(3));
        lab.Kill(0);
        await lab.AwaitWritesAsync();
        await ((MariaDbSiteLab)lab).PurgeLogsAsync(1);

        await lab.PowerOnAsync(3);

        await lab.Cluster.WaitAsync("the rebuild", async () =>
            (await lab.GetAsync("rebuilds")).ToString().Contains("\"ended\"", StringComparison.Ordinal)
        );
        Assert.Equal(1, await lab.ReadSourceAsync(3));
    }

    [LongFact]
    public async Task Events_that_a_fence_has_left_disabled_run_again()
    {
        const string Job = "FROM information_schema.EVENTS WHERE EVENT_NAME = 'job'";
        await using var lab = await SiteLab.StartAsync("mariadb", far: 0, isPlaced: false);
        var primary = (DatabaseServer)lab.Servers[0];
        await primary.ExecuteAsync(
            $"GRANT EVENT, SET USER ON *.* TO {((MariaDbSiteLab)lab).ManagerUser}; CREATE DATABASE jobs; CREATE EVENT jobs.job ON SCHEDULE EVERY 1 HOUR DO DO 1",
            Token
        );
        lab.Manager.Kill();
        await lab.Manager.StartAsync();
        await lab.Cluster.WaitAsync("the event is stored", async () =>
            $"{await lab.Manager.TryGetAsync($"api/v2/instances/{lab.Name}")}".Contains(
                "\"isPaused\":false",
                StringComparison.Ordinal
            )
        );
        var version = await primary.QueryAsync<string>($"SELECT CONCAT(UNIX_TIMESTAMP(LAST_ALTERED)) {Job}", Token);

        lab.Manager.Kill();
        await primary.ExecuteAsync(
            $"SET STATEMENT sql_log_bin = 0, timestamp = {version} FOR ALTER EVENT jobs.job DISABLE ON SLAVE",
            Token
        );
        await lab.Manager.StartAsync();

        await lab.Cluster.WaitAsync("the event is enabled", async () =>
            await primary.QueryAsync<string>($"SELECT STATUS {Job}", Token) == "ENABLED"
        );
    }
}
