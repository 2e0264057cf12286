using System.Data.Common;
using Ham4Db.Topologies;

namespace Ham4Db.Managers.Tests.Rebuilding;

/// <summary>The only copy of a transaction survives a failed or incomplete export.</summary>
public sealed class UnsavedDataTests
{
    private const string Long = "Set HAM4DB_ALL_TESTS=1 to run it.";
    private const string NotSaved = "were not saved";

    public static bool RunsAll => RoutingTests.RunsAll;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_failed_export_stops_an_automatic_rejoin_until_it_is_forced()
    {
        await using var lab = await RebuildLab.StartAsync("postgresql");
        await BlockExportsAsync(lab, 0);
        await lab.QueryAsync(0, "ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (n2, n3)'");
        await lab.QueryAsync(0, "SELECT pg_reload_conf()");
        await lab.WaitForClusterAsync("\"durability\":\"synchronous\"");
        await lab.AssertFollowAsync(1, 2);
        // In the WAL, this looks like a commit that was still waiting for a standby.
        var senders = await lab.QueryAsync(0, "SELECT pid FROM pg_stat_replication");
        await Shell.RunAsync("kill", ["-STOP", .. senders.Split(',')], Token);
        await lab.QueryAsync(0, "SET synchronous_commit = local; INSERT INTO shop.orders VALUES (0, 'lost-one')");
        lab.Servers[0].Kill();
        await lab.FailOverAsync();

        await lab.WaitForClusterAsync(NotSaved);
        await lab.Manager.RunAsync("rejoin", lab.Address(0), "--discard");
        await lab.WaitForClusterAsync("\"awaitsDecision\":true");
        Assert.Contains("--force", await lab.Manager.RunAsync("rejoin", lab.Address(0)), StringComparison.Ordinal);
        await AssertHoldsRowAsync(Path.Combine(lab.Folder(0), "data", "pg_wal"));

        await lab.Manager.RunAsync("rejoin", lab.Address(0), "--discard", "--force");
        await AssertRejoinsAsync(lab, 0);
    }

    [Theory(Skip = Long, SkipUnless = nameof(RunsAll)), InlineData(false), InlineData(true)]
    public async Task After_an_incomplete_export_only_a_forced_rejoin_overwrites_the_data(bool isForced)
    {
        await using var lab = await RebuildLab.StartAsync("postgresql");
        await lab.DivergeAsync(() => RecycleWalAsync(lab));
        await lab.WaitForClusterAsync("\"awaitsDecision\":true");

        await lab.Manager.RunAsync("rejoin", lab.Address(0), "--discard", $"--force={isForced}");

        await AssertRejoinsAsync(lab, 0);
        if (isForced)
        {
            Assert.Empty(lab.Leftovers(0));
            return;
        }
        await AssertHoldsRowAsync(Path.Combine(Assert.Single(lab.Leftovers(0)), "base"));
        await lab.WaitForRecoveryAsync("pg_rewind would overwrite");
        var listed = await lab.Manager.RunAsync("exports", lab.Address(lab.Primary));
        Assert.Contains(lab.Leftovers(0).Single(), listed, StringComparison.Ordinal);
    }

    [Fact(Skip = Long, SkipUnless = nameof(RunsAll))]
    public async Task A_server_with_nothing_of_its_own_needs_no_export()
    {
        await using var lab = await RebuildLab.StartAsync("postgresql");
        await BlockExportsAsync(lab, 0);
        await lab.AssertFollowAsync(1, 2);
        lab.Servers[0].Kill();

        await lab.FailOverAsync();

        await AssertRejoinsAsync(lab, 0);
    }

    [Fact(Skip = Long, SkipUnless = nameof(RunsAll))]
    public async Task A_build_after_a_failed_export_must_be_forced()
    {
        await using var lab = await RebuildLab.StartAsync("postgresql");
        var witness = Path.Combine(lab.Folder(1), "data", "witness");
        await File.WriteAllTextAsync(witness, "", Token);
        await BlockExportsAsync(lab, 1);
        lab.Servers[1].Kill();

        await lab.AssertFailsAsync("force=true", "build", lab.Address(1));
        Assert.True(File.Exists(witness));

        await lab.Manager.RunAsync("build", lab.Address(1), "--force", "true");
        Assert.False(File.Exists(witness));
        await lab.AssertFollowAsync(1);
    }

    [Fact(Skip = Long, SkipUnless = nameof(RunsAll))]
    public async Task A_reclone_after_an_incomplete_export_must_be_forced()
    {
        await using var lab = await RebuildLab.StartAsync("mysql");
        var server = (DatabaseServer)lab.Servers[1];
        var accounts = await lab.QueryAsync(
            0,
            $"SELECT concat(quote(user), '@', quote(host)) FROM mysql.user WHERE user = '{((MySqlLab)lab).ManagerUser}'"
        );
        await lab.QueryAsync(0, $"GRANT BACKUP_ADMIN, CLONE_ADMIN ON *.* TO {accounts}");
        await lab.AssertFollowAsync(1, 2);
        await lab.QueryAsync(
            1,
            "SET GLOBAL super_read_only = OFF; INSERT INTO shop.orders VALUES (0, 'lost-one'); FLUSH BINARY LOGS"
        );
        var newest = (await lab.QueryAsync(1, "SHOW BINARY LOGS")).Split(',')[^1];
        await lab.QueryAsync(1, $"PURGE BINARY LOGS TO '{newest}'");

        await lab.AssertFailsAsync("force=true", "reclone", lab.Address(1));
        Assert.Contains("lost-one", await lab.RowsAsync(1), StringComparison.Ordinal);

        var forced = lab.Manager.RunAsync("reclone", lab.Address(1), "--force", "true");
        await lab.WaitAsync("the clone stops the server", () => Task.FromResult(!server.IsRunning));
        await server.RestartAsync(cancellationToken: Token);
        await forced;
        await lab.AssertFollowAsync(1);
    }

    private static Task BlockExportsAsync(RebuildLab lab, int server) =>
        File.WriteAllTextAsync(Path.Combine(lab.Folder(server), "agent", "exports"), "", Token);

    private static async Task AssertHoldsRowAsync(string folder) =>
        Assert.NotEmpty(await Shell.RunAsync("grep", ["-rl", "lost-one", folder], Token));

    private static async Task AssertRejoinsAsync(RebuildLab lab, int server)
    {
        await lab.WaitAsync("the server streams", async () =>
        {
            try
            {
                return await lab.QueryAsync(server, "SELECT status FROM pg_stat_wal_receiver") == "streaming";
            }
            catch (DbException)
            {
                return false;
            }
        });
        await lab.WaitForClusterAsync("\"demoted\":[]");
        await lab.AssertFollowAsync(server);
    }

    // The archive lets pg_rewind work although the WAL at the fork has left the data directory.
    private static async Task RecycleWalAsync(RebuildLab lab)
    {
        var archive = Path.Combine(lab.Folder(0), "archive");
        await lab.QueryAsync(0, $"ALTER SYSTEM SET restore_command = 'cp {archive}/%f %p'");
        await lab.QueryAsync(0, "ALTER SYSTEM SET wal_keep_size = 0");
        await lab.QueryAsync(0, "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots");
        await lab.QueryAsync(0, "SELECT pg_reload_conf(), pg_switch_wal()");
        await Shell.RunAsync("cp", ["-a", Path.Combine(lab.Folder(0), "data", "pg_wal"), archive], Token);
        await lab.QueryAsync(0, "CHECKPOINT");
    }
}
