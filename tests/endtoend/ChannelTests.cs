using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Functions.Records;
using Ham4Db.Topologies;

namespace Ham4Db.EndToEnd.Tests;

/// <summary>Named channels, several sources, sources outside the cluster, and the options of a channel.</summary>
public sealed class ChannelTests
{
    private const int UnusedPort = 9;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, LongData(ServerFlavor.MariaDb), InlineData(ServerFlavor.MySql)]
    public async Task A_named_channel_fails_over_and_the_former_primary_rejoins_under_its_name(ServerFlavor flavor)
    {
        await using var fleet = await StartAsync(flavor);
        await ReconfigureAsync(fleet, async () =>
        {
            foreach (var replica in fleet.Topology.Servers.Skip(1))
            {
                var reset =
                    flavor == ServerFlavor.MariaDb ? "STOP SLAVE; RESET SLAVE ALL" : "STOP REPLICA; RESET REPLICA ALL";
                await replica.ExecuteAsync($"{reset}; {Follow(fleet, "main", fleet.Server(0))}", Cancelled);
            }
        });
        await fleet.WaitForDesiredAsync("both have the name", desired =>
            desired.Members.Count(m => m.Channel == "main") == 2
        );

        fleet.Topology.Primary.Kill();
        var recovery = await fleet.WaitForRecoveryAsync();
        await fleet.AssertSucceededAsync(recovery);
        await fleet.Topology.Primary.RestartAsync(cancellationToken: Cancelled);

        await fleet.WaitUntilWellAsync(recovery.Successor == fleet.Key(1) ? 1 : 2);
        var replicas = (await fleet.MembersAsync()).Where(member => member.Key != recovery.Successor);
        Assert.All(replicas, member => Assert.Equal("main", member.Snapshot.Replication!.Channel));
    }

    [Theory, InlineData(ServerFlavor.MariaDb), LongData(ServerFlavor.MySql)]
    public async Task A_replica_with_two_sources_follows_the_new_primary_and_keeps_its_other_channel(
        ServerFlavor flavor
    )
    {
        var domain = new Dictionary<int, IReadOnlyList<string>> { [0] = ["server-id=900", "loose-gtid-domain-id=9"] };
        await using var provider = await Topology.StartAsync(
            new TopologyOptions
            {
                Flavor = flavor,
                Layout = new TopologyLayout([-1]),
                SemiSync = false,
                ExtraSettings = domain,
            },
            Cancelled
        );
        await using var fleet = await StartAsync(flavor);
        var reset = flavor == ServerFlavor.MariaDb ? "RESET MASTER" : "RESET BINARY LOGS AND GTIDS";
        await provider.Primary.ExecuteAsync($"{reset}; CREATE DATABASE feed1", Cancelled);

        // An event that arrives while the cluster's channel is stopped breaks this channel.
        var follow = Follow(fleet, "feed", provider.Primary)
            .Replace("MASTER_USE", "MASTER_HEARTBEAT_PERIOD=0.02, MASTER_USE", StringComparison.Ordinal)
            .Replace("SOURCE_AUTO", "SOURCE_HEARTBEAT_PERIOD=0.02, SOURCE_AUTO", StringComparison.Ordinal);
        await fleet.Server(2).ExecuteAsync(follow, Cancelled);
        await WaitForSchemaAsync(fleet, server: 2, "feed1");

        fleet.Topology.Primary.Kill();
        var recovery = await fleet.WaitForRecoveryAsync();

        Assert.Equal((fleet.Key(1), RecoveryResult.Succeeded), (recovery.Successor, recovery.Result));
        await provider.Primary.ExecuteAsync("CREATE DATABASE feed2", Cancelled);
        await fleet.Server(1).ExecuteAsync("CREATE DATABASE own", Cancelled);
        await WaitForSchemaAsync(fleet, server: 2, "feed2");
        await WaitForSchemaAsync(fleet, server: 2, "own");
    }

    [Fact]
    public async Task A_primary_with_a_leftover_channel_is_failed_over()
    {
        await using var fleet = await StartAsync(ServerFlavor.MariaDb);
        var leftover = $"CHANGE MASTER TO MASTER_HOST='127.0.0.1', MASTER_PORT={UnusedPort}, MASTER_USER='migration'";
        await fleet.Topology.Primary.ExecuteAsync(leftover, Cancelled);
        await fleet.WaitForAsync("the channel counts as an outside one", async () =>
            (await fleet.MembersAsync()).Exists(m => m.Snapshot is { Replication: null, OtherChannels.Count: 1 })
        );

        fleet.Topology.Primary.Kill();

        await fleet.AssertSucceededAsync(await fleet.WaitForRecoveryAsync());
    }

    [Fact]
    public async Task A_former_primary_gets_the_options_of_the_other_channels()
    {
        const string Options = """
            SELECT CONCAT_WS(' ', Privilege_checks_username, Require_row_format, Gtid_only, Master_compression_algorithm, Heartbeat)
            FROM mysql.slave_relay_log_info JOIN mysql.slave_master_info USING (Channel_name)
            """;
        await using var fleet = await StartAsync(ServerFlavor.MySql);
        await fleet.Topology.Primary.ExecuteAsync(
            "CREATE USER applier; GRANT ALL ON *.* TO applier; CREATE DATABASE ready",
            Cancelled
        );
        await ReconfigureAsync(fleet, async () =>
        {
            foreach (var replica in fleet.Topology.Servers.Skip(1))
            {
                await replica.QueryAsync<int>(
                    $"SELECT WAIT_FOR_EXECUTED_GTID_SET('{await fleet.Topology.Primary.QueryAsync<string>("SELECT @@gtid_executed", Cancelled)}', 20)",
                    Cancelled
                );
                await replica.ExecuteAsync(
                    """
                    STOP REPLICA;
                    CHANGE REPLICATION SOURCE TO PRIVILEGE_CHECKS_USER = applier, REQUIRE_ROW_FORMAT = 1, GTID_ONLY = 1,
                        SOURCE_COMPRESSION_ALGORITHMS = 'zstd', SOURCE_HEARTBEAT_PERIOD = 1.5;
                    START REPLICA
                    """,
                    Cancelled
                );
            }
        });

        // A probe reads the options only once a minute.
        await fleet.WaitForAsync(
            "both replicas have the options in the desired state",
            async () =>
                (await fleet.StateAsync()).Desired.Members.Count(member => member.Options?.ApplierUser == "applier")
                == 2,
            TimeSpan.FromSeconds(90)
        );

        var outcome = await fleet.SwitchOverAsync(designated: 1);

        Assert.Empty(outcome.Errors);
        Assert.Equal("applier 1 1 zstd 1.5", await fleet.Server(0).QueryAsync<string>(Options, Cancelled));
    }

    [Theory]
    [InlineData(ServerFlavor.MySql, "LOCK INSTANCE FOR BACKUP", 1)]
    [LongData(ServerFlavor.MySql, "LOCK INSTANCE FOR BACKUP", 2)]
    [InlineData(ServerFlavor.MariaDb, "FLUSH TABLES WITH READ LOCK", 2)]
    public async Task A_backup_on_a_replica_does_not_keep_the_new_primary_from_committing(
        ServerFlavor flavor,
        string statement,
        int server
    )
    {
        await using var fleet = await StartAsync(flavor);
        await fleet.RegisterRuleAsync(1, Core.Model.PromotionRule.Prefer);
        await using var backup = await fleet.Server(server).OpenAsync(Cancelled);
        await using var command = backup.CreateCommand();
        command.CommandText = statement;
        await command.ExecuteNonQueryAsync(Cancelled);
        await fleet.Topology.Primary.ExecuteAsync(
            "INSERT INTO ham4db_demo.writes (id, token) VALUES (1, 'before')",
            Cancelled
        );

        fleet.Topology.Primary.Kill();
        var recovery = await fleet.WaitForRecoveryAsync();

        await fleet.AssertSucceededAsync(recovery);
        Assert.Equal(fleet.Key(1), recovery.Successor);
        var commit = fleet
            .Server(1)
            .ExecuteAsync("INSERT INTO ham4db_demo.writes (id, token) VALUES (2, 'after')", Cancelled);
        await commit.WaitAsync(TimeSpan.FromSeconds(5), Cancelled);
    }

    private static Task<Fleet> StartAsync(ServerFlavor flavor) =>
        Fleet.StartAsync(
            new TopologyOptions { Flavor = flavor, Layout = TopologyLayout.ThreeNodes },
            options => options with { InstancePollSeconds = 1 },
            Cancelled
        );

    // The app must not see the moment in which a server has no channel, and reads options once a minute.
    private static Task ReconfigureAsync(Fleet fleet, Func<Task> change) =>
        fleet.RestartHostAsync(whileStopped: change);

    private static string Follow(Fleet fleet, string channel, DatabaseServer source)
    {
        var (user, password) = (fleet.Topology.ReplicationUser, fleet.Topology.ReplicationPassword);
        return source.Flavor == ServerFlavor.MariaDb
            ? $"""
                CHANGE MASTER '{channel}' TO MASTER_HOST='{source.Host}', MASTER_PORT={source.Port}, MASTER_USER='{user}',
                MASTER_PASSWORD='{password}', MASTER_CONNECT_RETRY=1, MASTER_USE_GTID=slave_pos; START SLAVE '{channel}'
                """
            : $"""
                CHANGE REPLICATION SOURCE TO SOURCE_HOST='{source.Host}', SOURCE_PORT={source.Port}, SOURCE_USER='{user}',
                SOURCE_PASSWORD='{password}', SOURCE_CONNECT_RETRY=1, SOURCE_AUTO_POSITION=1, GET_SOURCE_PUBLIC_KEY=1
                FOR CHANNEL '{channel}'; START REPLICA FOR CHANNEL '{channel}'
                """;
    }

    private static Task WaitForSchemaAsync(Fleet fleet, int server, string name) =>
        fleet.WaitForAsync($"server {server} has the schema {name}", () =>
            fleet
                .Server(server)
                .QueryAsync<bool>(
                    $"SELECT COUNT(*) FROM information_schema.schemata WHERE schema_name = '{name}'",
                    Cancelled
                )
        );
}
