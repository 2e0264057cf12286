using System.Data.Common;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql;
using Ham4Db.Simulator.Scenarios;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;
using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;

namespace Ham4Db.Simulator.Contracts;

/// <summary>Real PostgreSQL servers.</summary>
internal sealed class RealPostgreSqlRig(PostgreSqlTopology topology, IEnumerable<string> simulatedProbes)
    : RealRig(SimEngine.PostgreSql, simulatedProbes)
{
    private readonly PostgreSqlEngine _engine = new(
        new()
        {
            User = PostgreSqlAccounts.ManagerUser,
            Password = PostgreSqlAccounts.ManagerPassword,
            SslMode = "disable",
        },
        TimeProvider.System,
        NullLogger<PostgreSqlEngine>.Instance
    );

    public override IDatabaseEngine Engine => _engine;

    public static async Task<RealRig> StartAsync(IEnumerable<string> simulatedProbes)
    {
        var options = new PostgreSqlTopologyOptions { Layout = Layout, SynchronousStandbyNames = "ANY 1 (n2, n3)" };
        return new RealPostgreSqlRig(await PostgreSqlTopology.StartAsync(options), simulatedProbes);
    }

    public override Task ShutDownAsync(int server) => topology.Nodes[server - 1].StopAsync();

    public override async ValueTask DisposeAsync()
    {
        await topology.DisposeAsync();
        _engine.Dispose();
    }

    protected override IDatabaseServer At(int server) => topology.Nodes[server - 1];

    protected override DbConnection ConnectAsApplication(IDatabaseServer server) =>
        new NpgsqlConnection(
            new NpgsqlConnectionStringBuilder(((PostgreSqlNode)server).ConnectionString)
            {
                Username = PostgreSqlAccounts.AppUser,
                Password = PostgreSqlAccounts.AppPassword,
                ApplicationName = "application",
            }.ConnectionString
        );
}
