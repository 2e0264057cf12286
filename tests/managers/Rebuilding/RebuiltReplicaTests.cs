namespace Ham4Db.Managers.Tests.Rebuilding;

/// <summary>A rebuilt or attached server is a safe member of its cluster.</summary>
public sealed class RebuiltReplicaTests
{
    private const string Long = "Set HAM4DB_ALL_TESTS=1 to run it.";
    private const string Delay = "STOP REPLICA; CHANGE MASTER TO MASTER_DELAY = 3600; START REPLICA";

    public static bool RunsAll => RoutingTests.RunsAll;

    [Theory(Skip = Long, SkipUnless = nameof(RunsAll)), InlineData(true), InlineData(false)]
    public async Task It_does_not_take_over_a_replica_that_is_behind_its_first_log(bool isRebuiltByAgent)
    {
        await using var lab = await RebuildLab.StartAsync("mariadb");
        await lab.QueryAsync(2, Delay);
        await lab.AssertFollowAsync(1);
        if (isRebuiltByAgent)
        {
            await lab.Manager.RunAsync("rebuild", lab.Address(1), "--confirm");
        }
        else
        {
            // A restored backup starts with the same empty log.
            await lab.QueryAsync(1, "RESET MASTER");
        }
        await lab.AssertFollowAsync(1);

        await lab.AssertFailsAsync("has purged", "switchover", lab.Address(0), "--to", lab.Address(1));
    }

    [Fact(Skip = Long, SkipUnless = nameof(RunsAll))]
    public async Task Attaching_a_server_that_already_replicates_disables_its_events()
    {
        await using var lab = await RebuildLab.StartAsync("mariadb");
        await lab.QueryAsync(0, $"GRANT EVENT, SET USER ON *.* TO {((MySqlLab)lab).ManagerUser}");
        await lab.AssertFollowAsync(2);
        await lab.QueryAsync(2, "SET sql_log_bin = 0; CREATE EVENT shop.job ON SCHEDULE EVERY 1 DAY DO DO 1");

        await lab.Manager.RunAsync("replica", "add", lab.Address(2), "--attach", "--cluster", lab.Address(0));

        Assert.Equal("SLAVESIDE_DISABLED", await lab.QueryAsync(2, "SELECT status FROM mysql.event"));
    }

    [Fact(Skip = Long, SkipUnless = nameof(RunsAll))]
    public async Task A_cancellation_during_the_installation_leaves_it_replicating()
    {
        await using var lab = await RebuildLab.StartAsync("mysql");
        var uid = await lab.BeginAsync(1);
        await lab.WaitAsync("the old data is moved", () => Task.FromResult(lab.Leftovers(1).Any(IsOldData)));

        // On a busy machine, the rebuild would end before the CLI has started.
        await lab.Manager.PostAsync($"api/v2/clusters/{lab.Address(0)}/rebuilds/{uid}/cancel", new { });

        Assert.StartsWith("Canceled", await lab.ErrorAsync(), StringComparison.Ordinal);
        await lab.AssertFollowAsync(1);

        static bool IsOldData(string path) => path.Contains("ham4db-old", StringComparison.Ordinal);
    }
}
