using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Bench.Rivals;

/// <summary>Five servers of one engine whose commits wait for one replica. The first is the primary.</summary>
/// <param name="Owner">Stops them.</param>
/// <param name="All">They.</param>
/// <param name="Writer">How a client writes there.</param>
/// <param name="Settings">What a manager needs to know.</param>
internal sealed record BenchServers(
    IAsyncDisposable Owner,
    IReadOnlyList<IDatabaseServer> All,
    WriterOptions Writer,
    Dictionary<string, object> Settings
) : IAsyncDisposable
{
    public IDatabaseServer Primary => All[0];

    /// <summary>What stands before a path of the API to name the engine.</summary>
    public string PathPrefix => Owner is PostgreSqlTopology ? "postgresql/" : "";

    public static async Task<BenchServers> StartAsync(string engine)
    {
        if (engine == "postgresql")
        {
            var nodes = await PostgreSqlTopology.StartAsync(
                new PostgreSqlTopologyOptions
                {
                    Layout = TopologyLayout.FiveNodes,
                    SynchronousStandbyNames = "ANY 1 (*)",
                }
            );
            return new(
                nodes,
                nodes.Nodes,
                WriterOptions.PostgreSql,
                new()
                {
                    ["PostgreSQLTopologyUser"] = PostgreSqlAccounts.ManagerUser,
                    ["PostgreSQLTopologyPassword"] = PostgreSqlAccounts.ManagerPassword,
                    ["PostgreSQLTopologySSLMode"] = "disable",
                }
            );
        }

        var servers = await Topology.StartAsync(
            new TopologyOptions
            {
                Flavor = Enum.Parse<ServerFlavor>(engine, ignoreCase: true),
                PerformanceSchema = engine == "mysql",
            }
        );
        return new(
            servers,
            servers.Servers,
            new WriterOptions(),
            new()
            {
                ["MySQLTopologyUser"] = servers.ManagerUser,
                ["MySQLTopologyPassword"] = servers.ManagerPassword,
                ["ReplicationCredentialsQuery"] =
                    $"SELECT '{servers.ReplicationUser}', '{servers.ReplicationPassword}'",
            }
        );
    }

    public ValueTask DisposeAsync() => Owner.DisposeAsync();
}
