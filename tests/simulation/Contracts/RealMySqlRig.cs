using System.Data.Common;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql;
using Ham4Db.Simulator.Scenarios;
using Ham4Db.Topologies;
using Microsoft.Extensions.Logging.Abstractions;
using MySqlConnector;

namespace Ham4Db.Simulator.Contracts;

/// <summary>Real MySQL or MariaDB servers.</summary>
internal sealed class RealMySqlRig(SimEngine kind, Topology topology, IEnumerable<string> simulatedProbes)
    : RealRig(kind, simulatedProbes)
{
    private readonly MySqlEngine _engine = new(
        new() { User = topology.ManagerUser, Password = topology.ManagerPassword },
        TimeProvider.System,
        NullLogger<MySqlEngine>.Instance
    );

    public override IDatabaseEngine Engine => _engine;

    public static async Task<RealRig> StartAsync(SimEngine kind, IEnumerable<string> simulatedProbes)
    {
        var flavor = kind == SimEngine.MySql ? ServerFlavor.MySql : ServerFlavor.MariaDb;
        return new RealMySqlRig(
            kind,
            await Topology.StartAsync(new() { Flavor = flavor, Layout = Layout }),
            simulatedProbes
        );
    }

    public override Task ShutDownAsync(int server) => topology.Servers[server - 1].StopAsync();

    public override async ValueTask DisposeAsync()
    {
        await topology.DisposeAsync();
        _engine.Dispose();
    }

    protected override IDatabaseServer At(int server) => topology.Servers[server - 1];

    protected override DbConnection ConnectAsApplication(IDatabaseServer server) =>
        new MySqlConnection(
            new MySqlConnectionStringBuilder
            {
                Server = server.Host,
                Port = (uint)server.Port,
                UserID = topology.AppUser,
                Password = topology.AppPassword,
                Database = topology.DemoSchema,
                AllowPublicKeyRetrieval = true,
                Pooling = false,
            }.ConnectionString
        );
}
