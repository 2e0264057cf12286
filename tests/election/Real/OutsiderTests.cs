using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;
using static Ham4Db.Election.Tests.Real.Eventually;

namespace Ham4Db.Election.Tests.Real;

/// <summary>A DBA's tools must not notice terms, and a DBA's changes must not get around them.</summary>
public sealed class OutsiderTests
{
    [Theory, Engines("MariaDb", "MySql")]
    public async Task A_replica_outside_the_cluster_follows_through_terms(Engine engine)
    {
        await using var cluster = await RealCluster.StartAsync(engine, count: 4);
        var (source, outsider) = (cluster["db1"], (MySqlHost)cluster["db4"]);
        await outsider.Database.ExecuteAsync(
            outsider.Database.Flavor.HasOldWords ? "START SLAVE" : "START REPLICA",
            Token
        );

        await cluster.RenewAsync();
        await cluster.SwitchOverAsync(cluster.Replicas[0]);

        var id = await cluster.Primary.InsertAsync();
        await UntilAsync(async () => (await outsider.ReadIdsAsync()).Contains(id));
        await cluster.SwitchOverAsync(source);
        id = await source.InsertAsync();
        await UntilAsync(async () => (await outsider.ReadIdsAsync()).Contains(id));
    }

    [Theory, Engines("MariaDb")]
    public async Task A_full_dump_of_an_earlier_term_can_be_loaded(Engine engine)
    {
        await using var cluster = await RealCluster.StartAsync(engine);
        var server = ((MySqlHost)cluster.Primary).Database;
        var dump = await RunMariaDbAsync("mariadb-dump", ["--databases", "mysql", "--flush-privileges"]);
        await cluster.RenewAsync();

        await RunMariaDbAsync("mariadb", [], dump);

        // The dump has replaced the account of the followers' links.
        await cluster.Replicas[0].RestartAsync();
        await cluster.AssertWholeAsync();
        var former = cluster.Primary;
        await cluster.PowerOffAsync(former);
        await cluster.FailOverAsync();
        await cluster.PowerOnAsync(former);
        await cluster.AssertWholeAsync();

        async Task<string> RunMariaDbAsync(string program, string[] arguments, string? input = null)
        {
            var root = await ServiceProgram.UnpackAsync("mariadb-client", "mariadb-client", suite: null, Token);
            var libraries = string.Join(':', Directory.GetDirectories($"{root}/usr/lib", "*-linux-gnu"));
            string[] command =
            [
                $"{root}/usr/bin/{program}",
                "--no-defaults",
                "-uroot",
                $"--socket={server.SocketPath}",
            ];
            return await Shell.RunAsync(
                "env",
                [$"LD_LIBRARY_PATH={libraries}", .. command, .. arguments],
                Token,
                input
            );
        }
    }

    [Theory, Engines("PostgreSql")]
    public async Task Dumps_subscribers_and_unlogged_tables_notice_neither_a_renewal_nor_a_restart(Engine engine)
    {
        await using var cluster = await RealCluster.StartAsync(engine);
        var node = ((PostgreSqlHost)cluster.Primary).Node;
        string[] login = ["-h", node.SocketFolder, "-p", $"{node.Port}", "-U", PostgreSqlAccounts.ManagerUser];
        await node.ExecuteAsync("CREATE DATABASE subscriber", Token);
        await node.ExecuteAsync(
            "CREATE PUBLICATION everything FOR ALL TABLES; CREATE UNLOGGED TABLE cache AS SELECT 1",
            Token
        );
        await node.ExecuteAsync("SELECT pg_create_logical_replication_slot('everything', 'pgoutput')::text", Token);
        var address =
            $"host={node.SocketFolder} port={node.Port} user={PostgreSqlAccounts.ManagerUser} dbname=postgres";
        await SubscriberAsync("CREATE TABLE writes (id bigint PRIMARY KEY, token text)");
        await SubscriberAsync(
            $"CREATE SUBSCRIPTION everything CONNECTION '{address}' PUBLICATION everything WITH (create_slot = false)"
        );

        await cluster.RenewAsync();
        await cluster.Primary.RestartAsync();
        await cluster.UntilWrittenAsync();

        var id = await cluster.Primary.InsertAsync();
        await UntilAsync(async () => await SubscriberAsync($"SELECT count(*) FROM writes WHERE id = {id}") == "1\n");
        Assert.Equal(1, await node.QueryAsync<int>("SELECT count(*) FROM cache", Token));
        var dump = await node.RunAsync("pg_dumpall", login, Token);
        Assert.Contains("CREATE UNLOGGED TABLE public.cache", dump, StringComparison.Ordinal);
        Assert.DoesNotContain("ham4db_term", dump, StringComparison.Ordinal);

        Task<string> SubscriberAsync(string sql) =>
            node.RunAsync("psql", [.. login, "-XAtc", sql, "subscriber"], Token);
    }

    [Theory, Engines("MariaDb", "MySql")]
    public async Task A_replica_that_is_given_a_wrong_password_is_linked_again(Engine engine)
    {
        await using var cluster = await RealCluster.StartAsync(engine);
        var replica = ((MySqlHost)cluster.Replicas[0]).Database;
        var version = await replica.QueryRowsAsync("SELECT VERSION() AS version", Token);
        var hasNewWords = version[0]["version"] is ['8' or '9', ..];

        await replica.ExecuteAsync(
            hasNewWords
                ? "STOP REPLICA; CHANGE REPLICATION SOURCE TO SOURCE_PASSWORD = 'outdated'; START REPLICA"
                : "STOP SLAVE; CHANGE MASTER TO MASTER_PASSWORD = 'outdated'; START SLAVE",
            Token
        );

        await cluster.AssertWholeAsync();
    }

    [Theory, Engines]
    public async Task A_replica_that_is_promoted_by_hand_is_taken_back(Engine engine)
    {
        await using var cluster = await RealCluster.StartAsync(engine);
        var (primary, stray) = (cluster.Primary, cluster.Replicas[0]);

        await (
            stray switch
            {
                MySqlHost host => host.Database.ExecuteAsync("SET GLOBAL read_only = OFF", Token),
                _ => ((PostgreSqlHost)stray).Node.ExecuteAsync("SELECT pg_promote(wait => false)", Token),
            }
        );

        await Task.Delay(TimeSpan.FromSeconds(1), Token);
        await cluster.AssertWholeAsync(openedByHand: stray as MySqlHost);
        Assert.Equal(primary, cluster.Primary);
        Assert.False(await stray.TryInsertAsync());
    }
}
