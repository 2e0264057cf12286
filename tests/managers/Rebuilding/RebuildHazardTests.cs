using System.Data.Common;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;
using MySqlConnector;

namespace Ham4Db.Managers.Tests.Rebuilding;

/// <summary>Settings and scheduled work that could make a rebuild or a rolling restart harm a server.</summary>
public sealed class RebuildHazardTests
{
    private const string Long = "Set HAM4DB_ALL_TESTS=1 to run it.";
    private const string Event =
        "CREATE TABLE shop.runs (server int); CREATE EVENT shop.job ON SCHEDULE EVERY 1 SECOND DO INSERT INTO shop.runs VALUES (@@server_id)";

    public static bool RunsAll => RoutingTests.RunsAll;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_copy_of_the_primary_runs_none_of_its_events()
    {
        const string Identity = "SELECT concat(created, modified) FROM mysql.event";
        await using var lab = await RebuildLab.StartAsync("mariadb");
        await ((DatabaseServer)lab.Servers[1]).AddSettingsAsync(["event-scheduler=ON"], Token);
        await lab.QueryAsync(0, Event);

        await lab.Manager.RunAsync("rebuild", lab.Address(1), "--confirm", "--donor", lab.Address(0));

        await lab.AssertFollowAsync(1);
        Assert.Empty(await lab.QueryAsync(1, "SELECT * FROM shop.runs"));
        Assert.Equal("SLAVESIDE_DISABLED", await lab.QueryAsync(1, "SELECT status FROM mysql.event"));
        Assert.Equal(await lab.QueryAsync(0, Identity), await lab.QueryAsync(1, Identity));
    }

    [Theory, InlineData("mariadb"), InlineData("mysql", Skip = Long, SkipUnless = nameof(RunsAll))]
    public async Task A_primary_whose_commits_wait_for_the_rebuilt_replica_is_paused_for_the_copy(string engine)
    {
        var (source, replica) = engine == "mysql" ? ("source", "replica") : ("master", "slave");
        await using var lab = await RebuildLab.StartAsync(engine, isPair: true);
        await lab.QueryAsync(1, $"SET GLOBAL rpl_semi_sync_{replica}_enabled = ON; STOP REPLICA; START REPLICA");
        await lab.QueryAsync(
            0,
            $"SET GLOBAL rpl_semi_sync_{source}_timeout = 3600000, GLOBAL rpl_semi_sync_{source}_enabled = ON"
        );
        await lab.Manager.RunAsync("desired", lab.Address(0), "--acknowledgers", "1", "--when-too-few", "block");
        await lab.QueryAsync(0, "CREATE USER app; GRANT INSERT ON shop.* TO app");
        await lab.QueryAsync(1, "STOP REPLICA");
        await using var client = new MySqlConnection(
            $"Server=127.0.0.1;Port={lab.Servers[0].Port};User ID=app;Pooling=false;Default Command Timeout=0"
        );
        await client.OpenAsync(Token);
        await using var insert = new MySqlCommand("INSERT INTO shop.orders VALUES (-1, 'never acknowledged')", client);
        var waiting = insert.ExecuteNonQueryAsync(Token);
        await lab.WaitForClusterAsync("commits-blocked");

        await lab.Manager.RunAsync("rebuild", lab.Address(1), "--confirm");

        await Assert.ThrowsAnyAsync<DbException>(() => waiting);
        await lab.WaitAsync("the primary accepts writes again", async () =>
            await lab.QueryAsync(0, "SELECT @@global.read_only + 0") == "0"
        );
        await lab.AssertFollowAsync(1);
        Assert.Equal("1", await lab.QueryAsync(0, $"SELECT @@global.rpl_semi_sync_{source}_enabled + 0"));
    }

    [Theory(Skip = Long, SkipUnless = nameof(RunsAll)), InlineData("mariadb"), InlineData("mysql")]
    public async Task A_copy_that_was_written_to_is_exchanged_for_the_old_data(string engine)
    {
        await using var lab = await RebuildLab.StartAsync(engine);
        var script = Path.Combine(lab.Folder(1), "init.sql");
        var unlock = engine == "mysql" ? "SET GLOBAL super_read_only = OFF;" : "";
        await File.WriteAllTextAsync(
            script,
            $"{unlock}\nSET sql_log_bin = 1;\nDELETE FROM shop.orders WHERE id = 0;\n",
            Token
        );
        await ((DatabaseServer)lab.Servers[1]).AddSettingsAsync([$"init-file={script}"], Token);
        // Only the copy has the row that the script deletes.
        await lab.QueryAsync(2, $"{unlock} SET sql_log_bin = 0; INSERT INTO shop.orders VALUES (0, 'donor')");

        await lab.AssertFailsAsync(
            "wrote to the copy",
            "rebuild",
            lab.Address(1),
            "--confirm",
            "--donor",
            lab.Address(2)
        );

        await lab.AssertFollowAsync(1);
        Assert.Empty(lab.Leftovers(1));
    }

    [Fact(Skip = Long, SkipUnless = nameof(RunsAll))]
    public async Task Only_real_obstacles_end_a_request_and_none_is_retried_forever()
    {
        await using var lab = await RebuildLab.StartAsync("mariadb");
        var taken = await lab.QueryAsync(0, "SELECT @@server_id");
        var accounts = await lab.QueryAsync(
            RebuildLab.Spare,
            $"SELECT concat(quote(user), '@', quote(host)) FROM mysql.user WHERE user = '{((MySqlLab)lab).ManagerUser}'"
        );
        await lab.QueryAsync(
            RebuildLab.Spare,
            $"DROP USER {accounts}; KILL USER {((MySqlLab)lab).ManagerUser}; SET GLOBAL server_id = {taken}"
        );
        await lab.AssertFailsAsync(
            "same server_id",
            "replica",
            "add",
            lab.Address(RebuildLab.Spare),
            "--cluster",
            lab.Address(0),
            "--dry-run"
        );

        await lab.BeginAsync(1);
        lab.KillAgent(0);
        lab.KillAgent(2);
        Assert.Contains("is not available", await lab.ErrorAsync(), StringComparison.Ordinal);

        await lab.Manager.TryGetAsync(
            $"api/relocate/{lab.Address(2).Replace(':', '/')}/{lab.Address(1).Replace(':', '/')}"
        );
        await lab.WaitAsync("the replica has moved", async () => await lab.QueryAsync(1, "SHOW SLAVE HOSTS") != "");
        await lab.AssertFailsAsync("Relocate it first", "rebuild", lab.Address(1), "--confirm");
        await lab.Manager.RunAsync("rebuild", lab.Address(1), "--export");
    }

    [Fact(Skip = Long, SkipUnless = nameof(RunsAll))]
    public async Task A_lower_limit_is_refused_beforehand_and_a_failed_start_is_undone()
    {
        const string Reason = "max_connections is raised from 15";
        await using var lab = await RebuildLab.StartAsync("postgresql");
        var node = (PostgreSqlNode)lab.Servers[1];
        var wal = Path.Combine(node.DataFolder, "pg_wal");
        await node.StopAsync(Token);
        Directory.Move(wal, Path.Combine(node.Folder, "wal"));
        Directory.CreateSymbolicLink(wal, Path.Combine(node.Folder, "wal"));
        await node.StartAsync(Token);

        await lab.QueryAsync(1, "ALTER SYSTEM SET max_connections = 15");
        await lab.WaitForRestartPlanAsync(Reason);
        await lab.AssertFailsAsync(Reason, "rebuild", lab.Address(1), "--dry-run");
        await lab.QueryAsync(1, "ALTER SYSTEM RESET max_connections");

        // The copy lacks this file, and a rebuild does not know that it should keep it.
        var rules = Path.Combine(node.DataFolder, "rules");
        await Shell.RunAsync("cp", ["-p", await lab.QueryAsync(1, "SHOW hba_file"), rules], Token);
        await lab.QueryAsync(1, $"ALTER SYSTEM SET hba_file = '{rules}'");
        await lab.AssertFailsAsync("could not load", "rebuild", lab.Address(1), "--confirm");

        Assert.True(File.Exists(rules));
        await lab.AssertFollowAsync(1);
        Assert.Empty(lab.Leftovers(1));
    }

    [Fact(Skip = Long, SkipUnless = nameof(RunsAll))]
    public async Task A_rolling_restart_does_not_wait_for_the_delay_of_a_standby()
    {
        await using var lab = await RebuildLab.StartAsync("postgresql");
        await lab.QueryAsync(2, "ALTER SYSTEM SET recovery_min_apply_delay = '1h'");
        await lab.QueryAsync(2, "SELECT pg_reload_conf()");
        await lab.WaitForRestartPlanAsync();
        await lab.WriteAsync("late");

        await lab.Manager.RunAsync("rolling-restart", lab.Address(0));

        await lab.FindPrimaryAsync();
        Assert.Equal(1, lab.Primary);
        Assert.DoesNotContain("late", await lab.RowsAsync(2), StringComparison.Ordinal);
        await lab.QueryAsync(2, "ALTER SYSTEM RESET recovery_min_apply_delay");
        await lab.QueryAsync(2, "SELECT pg_reload_conf()");
        await lab.AssertFollowAsync(0, 2);
    }
}
