using CsCheck;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Storage.Tests.Sql;

/// <summary>Random work gives the same results as a model in memory on each version that is supported, whatever its configuration says.</summary>
public sealed class VersionTests
{
    private static readonly string[] Odd =
    [
        "autocommit=0",
        "completion-type=CHAIN",
        "sql-mode=ANSI,NO_BACKSLASH_ESCAPES,PIPES_AS_CONCAT,TRADITIONAL",
        "lower-case-table-names=1",
        "character-set-server=latin1",
        "transaction-isolation=SERIALIZABLE",
        "wait-timeout=2",
        "loose-sql-require-primary-key=ON",
        "loose-innodb-force-primary-key=ON",
    ];

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(ServerFlavor.MariaDb)]
    [InlineData(ServerFlavor.MySql57)]
    [LongData(ServerFlavor.MySql8020)]
    [InlineData(ServerFlavor.MySql)]
    public async Task MySql_and_MariaDb(ServerFlavor flavor)
    {
        // MySQL 8 keeps the names that its data folder was made with.
        string[] settings =
        [
            .. Odd.Where(line =>
                flavor is ServerFlavor.MariaDb or ServerFlavor.MySql57
                || !line.StartsWith("lower", StringComparison.Ordinal)
            ),
        ];
        var options = new TopologyOptions
        {
            Flavor = flavor,
            Layout = new([-1]),
            SemiSync = false,
            ExtraSettings = new Dictionary<int, IReadOnlyList<string>> { [0] = settings },
        };
        if (options.WhyUnavailable is { } why)
        {
            Assert.Skip(why);
        }
        await using var topology = await Topology.StartAsync(options, Ct);
        await topology.Primary.ExecuteAsync(MySqlStoreServer.Account + "; COMMIT", Ct);
        await CheckAsync(
            $"mysql://store:{Uri.EscapeDataString(StoreServer.AccountPassword)}@{topology.Primary.Host}:{topology.Primary.Port}/ham4db_x?get-server-public-key=1"
        );
    }

    [Theory]
    [InlineData(13)]
    [LongData(18)]
    public async Task PostgreSql(int version)
    {
        var options = new PostgreSqlTopologyOptions
        {
            Version = version,
            Layout = new([-1]),
            ExtraSettings =
            [
                "default_transaction_isolation = serializable",
                "synchronous_commit = off",
                "standard_conforming_strings = off",
            ],
        };
        if (options.WhyUnavailable is { } why)
        {
            Assert.Skip(why);
        }
        await using var topology = await PostgreSqlTopology.StartAsync(options, Ct);
        await topology.Primary.ExecuteAsync(PostgreSqlStoreServer.Account, Ct);
        await CheckAsync(
            $"postgresql://store:{Uri.EscapeDataString(StoreServer.AccountPassword)}@{topology.Primary.Host}:{topology.Primary.Port}/ham4db_x"
        );
    }

    private static async Task CheckAsync(string address)
    {
        await using var store = new SqlTableStore(StoreAddress.Parse(address));
        await PlannedWork
            .Steps.Array[1, 25]
            .SampleAsync(
                async steps =>
                {
                    var table = "t" + Guid.NewGuid().ToString("N");
                    Assert.Equal(
                        await PlannedRun.RunAsync(new ModelStore(), table, steps),
                        await PlannedRun.RunAsync(store, table, steps)
                    );
                },
                iter: 100,
                threads: 1
            );
    }
}
