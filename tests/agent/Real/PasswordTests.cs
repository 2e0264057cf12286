using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Joining;
using Ham4Db.Agent.MySql;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agent.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;
using MySqlConnector;
using Npgsql;
using ServerFlavor = Ham4Db.Topologies.ServerFlavor;

namespace Ham4Db.Agent.Tests.Real;

/// <summary>The accounts that the agent creates can log in, and no log or statistics view shows their passwords.</summary>
public sealed class PasswordTests
{
    private const string Secret = "H-secret";

    private static readonly Login Manager = new() { User = "ham4db_manager_a", Password = $"{Secret}-manager1" };
    private static readonly Login Agent = new() { User = "ham4db_agent_a", Password = $"{Secret}-agent1" };
    private static readonly Login Replica = new() { User = "ham4db_replica_a", Password = $"{Secret}-replica1" };
    private static readonly Login Owner = new() { User = "shop", Password = $"{Secret}-owner1" };

    private static readonly string[] Recording =
    [
        "general-log=ON",
        "general-log-file=general.log",
        "slow-query-log=ON",
        "slow-query-log-file=slow.log",
        "long-query-time=0",
        "performance-schema-consumer-events-statements-current=ON",
        "performance-schema-consumer-events-statements-history-long=ON",
        "performance-schema-max-sql-text-length=4096",
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory, InlineData("scram-sha-256"), InlineData("md5")]
    public async Task PostgreSQL_gets_only_verifiers(string method)
    {
        await using var topology = await PostgreSqlTopology.StartAsync(
            new()
            {
                Layout = new([-1]),
                ExtraSettings =
                [
                    "shared_preload_libraries = 'pg_stat_statements, passwordcheck'",
                    "pg_stat_statements.track = all",
                    "log_statement = ddl",
                    $"password_encryption = '{method}'",
                ],
            },
            Token
        );
        var node = topology.Primary;
        var rules = Path.Combine(node.DataFolder, "pg_hba.conf");
        await File.WriteAllTextAsync(rules, $"local all all trust\nhost all all 127.0.0.0/8 {method}\n", Token);
        await node.ExecuteAsync(
            $"""CREATE EXTENSION pg_stat_statements; CREATE ROLE "{Environment.UserName}" LOGIN SUPERUSER; SELECT pg_reload_conf()""",
            Token
        );
        var options = NodeAgents.OptionsFor(topology, node);

        await AddAccountsAsync(new PostgreSqlSetup(options, new(options.Database, new()), new()));

        var statistics = await node.QueryAsync<string>("SELECT string_agg(query, ';') FROM pg_stat_statements", Token);
        AssertHidden("pg_stat_statements", statistics!, proof: "CREATE EXTENSION");
        AssertHidden("the log", await File.ReadAllTextAsync(node.LogPath, Token), proof: "CREATE EXTENSION");
        Assert.DoesNotContain("SCRAM-SHA-256$", statistics, StringComparison.Ordinal);
        foreach (var login in new[] { Manager, Replica, Owner })
        {
            await using var connection = new NpgsqlConnection(
                $"Host={node.Host};Port={node.Port};Database=postgres;Username={login.User};Password={login.Password};Pooling=false"
            );
            await connection.OpenAsync(Token);
        }
    }

    [Theory]
    [InlineData(ServerFlavor.MariaDb, "", "mysql_native_password")]
    [InlineData(ServerFlavor.MySql, "log-raw=ON", "caching_sha2_password")]
    [InlineData(ServerFlavor.MySql, "authentication-policy=sha256_password,,", "sha256_password")]
    [LongData(ServerFlavor.MySql8033, "default-authentication-plugin=mysql_native_password", "mysql_native_password")]
    public async Task MySQL_and_MariaDB_get_only_hashes_for_their_default_plugin(
        ServerFlavor flavor,
        string setting,
        string plugin
    )
    {
        await using var topology = await StartAsync(flavor, [setting]);
        var server = topology.Primary;

        await AddAccountsAsync(SetupOf(server));

        await AssertHiddenAsync(server, proof: "CREATE USER");
        Assert.Equal(
            plugin,
            await server.QueryAsync<string>("SELECT plugin FROM mysql.user WHERE User = 'shop'", Token)
        );
        foreach (var login in new[] { Manager, Agent, Replica, Owner })
        {
            await using var connection = new MySqlConnection(
                $"Server={server.SocketPath};Protocol=Unix;User={login.User};Password={login.Password};AllowPublicKeyRetrieval=true;Pooling=false"
            );
            await connection.OpenAsync(Token);
        }
    }

    [Fact]
    public async Task A_clone_shows_no_password()
    {
        await using var topology = await StartAsync(ServerFlavor.MySql, ["plugin-load-add=mysql_clone.so"]);
        var server = topology.Primary;
        await AddAccountsAsync(SetupOf(server));
        var options = new DatabaseOptions
        {
            ManagerUser = Agent.User,
            MySql = new() { Socket = server.SocketPath, Password = Agent.Password },
        };
        var clone = new ClonePlugin(options, new(options, new(), TimeProvider.System), TimeProvider.System);
        var request = new ActRequest { SourceHost = server.Host, SourcePort = server.Port };

        await clone.CopyAsync(request, Path.Combine(server.Folder, "copy"), progress: null!, Token);

        await AssertHiddenAsync(server, proof: "CLONE INSTANCE");
    }

    private static async Task<Topology> StartAsync(ServerFlavor flavor, string[] settings)
    {
        var options = new TopologyOptions
        {
            Flavor = flavor,
            Layout = new([-1]),
            SemiSync = false,
            PerformanceSchema = true,
            ExtraSettings = new Dictionary<int, IReadOnlyList<string>> { [0] = [.. Recording, .. settings] },
        };
        Assert.SkipWhen(options.WhyUnavailable is not null, options.WhyUnavailable ?? "");
        return await Topology.StartAsync(options, Token);
    }

    private static MySqlSetup SetupOf(DatabaseServer server) =>
        new(
            new("db1", SystemUnit.Of(server.Pid), server.SocketPath, $"{server.Folder}/zz-ham4db.cnf")
            {
                RootOptions = $"{server.Folder}/root.cnf",
            }
        );

    // Each step can be repeated.
    private static async Task AddAccountsAsync(IServerSetup setup)
    {
        var accounts = new SetupRequest
        {
            Step = SetupStep.SetupAddAccounts,
            Manager = Manager,
            Agent = Agent,
            Replica = Replica,
        };
        var database = new SetupRequest
        {
            Step = SetupStep.SetupAddDatabase,
            Database = Owner.User,
            Owner = Owner,
        };
        foreach (var request in new[] { accounts, database, accounts, database })
        {
            await setup.RunAsync(request, Token);
        }
    }

    private static async Task AssertHiddenAsync(DatabaseServer server, string proof)
    {
        foreach (var table in new[] { "events_statements_history_long", "events_statements_summary_by_digest" })
        {
            var rows = await server.QueryRowsAsync($"SELECT * FROM performance_schema.{table}", Token);
            AssertHidden(table, string.Join('\n', rows.SelectMany(row => row.Values)), proof.Split(' ')[0]);
        }

        AssertHidden("the general log", Read("general.log"), proof);
        AssertHidden("the slow log", Read("slow.log"), proof: "Query_time");
        AssertHidden("the binary log", Read("binlog.*"), proof: "CREATE USER");

        string Read(string pattern) =>
            string.Concat(Directory.GetFiles(Path.Combine(server.Folder, "data"), pattern).Select(File.ReadAllText));
    }

    // The proof shows that the place records statements at all.
    private static void AssertHidden(string place, string text, string proof)
    {
        var leak = Array.Find(text.Split('\n'), line => line.Contains(Secret, StringComparison.Ordinal));
        Assert.True(leak is null, $"A password is in {place}: {leak}");
        Assert.True(text.Contains(proof, StringComparison.Ordinal), $"'{proof}' is not in {place}.");
    }
}
