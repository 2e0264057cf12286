using Ham4Db.Storage;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Bench;

/// <summary>Stores on real database servers that write each commit to disk, as one should that keeps what matters.</summary>
internal static class StoreServers
{
    /// <summary>Uses a store on a server of its own.</summary>
    public static async Task OnMySqlAsync(ServerFlavor flavor, Func<SqlTableStore, Task> use)
    {
        await using var topology = await Topology.StartAsync(
            new TopologyOptions
            {
                Flavor = flavor,
                Layout = new([-1]),
                SemiSync = false,
                Folder = OnDisk(),
                ExtraSettings = new Dictionary<int, IReadOnlyList<string>>
                {
                    [0] = ["innodb-flush-log-at-trx-commit=1", "sync-binlog=1"],
                },
            }
        );
        await topology.Primary.ExecuteAsync(
            "CREATE USER store@'%' IDENTIFIED BY 'store'; GRANT ALL ON ham4db.* TO store@'%'"
        );
        await using var store = new SqlTableStore(
            StoreAddress.Parse($"mysql://store:store@{topology.Primary.Host}:{topology.Primary.Port}/ham4db")
        );
        await use(store);
    }

    /// <inheritdoc cref="OnMySqlAsync"/>
    public static async Task OnPostgreSqlAsync(Func<SqlTableStore, Task> use)
    {
        await using var topology = await PostgreSqlTopology.StartAsync(
            new PostgreSqlTopologyOptions
            {
                Layout = new([-1]),
                Folder = OnDisk(),
                ExtraSettings = ["fsync = on"],
            }
        );
        await using var store = new SqlTableStore(
            StoreAddress.Parse(
                $"postgresql://{PostgreSqlAccounts.ManagerUser}:{PostgreSqlAccounts.ManagerPassword}@{topology.Primary.Host}:{topology.Primary.Port}/ham4db"
            )
        );
        await use(store);
    }

    private static string OnDisk() => Path.Combine(Path.GetTempPath(), "ham4db-bench-" + Path.GetRandomFileName());
}
