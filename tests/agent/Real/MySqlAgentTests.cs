using Ham4Db.Agent.MySql;
using Ham4Db.Agent.Tests.Registration;
using Ham4Db.Core.Model;
using Ham4Db.Functions.Records;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;
using Microsoft.Extensions.DependencyInjection;
using ServerFlavor = Ham4Db.Topologies.ServerFlavor;

namespace Ham4Db.Agent.Tests.Real;

public sealed class MySqlAgentTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory, InlineData(ServerFlavor.MariaDb), InlineData(ServerFlavor.MySql)]
    public async Task The_manager_controls_the_server_and_sees_its_disk(ServerFlavor flavor)
    {
        await using var topology = await Topology.StartAsync(
            new()
            {
                Flavor = flavor,
                Layout = new([-1]),
                SemiSync = false,
            },
            Token
        );
        await using var app = new ServiceApp(options =>
            options with
            {
                MySQLTopologyUser = topology.ManagerUser,
                MySQLTopologyPassword = topology.ManagerPassword,
                AgentToken = NodeAgent.Token,
                RecoverMasterClusterFilters = [],
            }
        );
        await app.StartHostAsync(Token);
        var server = topology.Primary;
        var key = new InstanceKey(DatabaseEngine.MySql, server.Host, server.Port);
        var data = Path.Combine(server.Folder, "data");
        await using var agent = await MySqlAgent.StartAsync(server, new Uri($"http://{app.Options.ListenAddress}"));
        // A first probe that times out is repeated only after 30 s.
        await app.WaitForAsync(
            "the server is discovered",
            async () => (await app.Store.Clusters.ListAsync(Token)).Count > 0,
            TimeSpan.FromSeconds(120)
        );
        var cluster = (await app.Store.Clusters.ListAsync(Token))[0].ClusterId;
        var first = server.Pid;

        await RunAsync("restart");
        Assert.NotEqual(first, server.Pid);
        Assert.Equal(server.Pid, DataLock.FindHolder(data).Pid);

        await RunAsync("stop");
        Assert.False(server.IsRunning);
        var control = app.Services.GetRequiredService<EngineRegistry>().For(key).Control!;
        var disk = Assert.Single(await control.ReadDisksAsync(key, Token));
        Assert.Equal(data, disk.Path);
        Assert.InRange(disk.FreeBytes, 1, disk.TotalBytes - 1);

        await RunAsync("start");
        Assert.Equal(1, await server.QueryAsync<int>("SELECT 1", Token));

        Task RunAsync(string kind) =>
            app.PostAsync(
                $"clusters/{cluster}/operations?wait=60",
                $$$"""{"kind":"{{{kind}}}","instance":"{{{key}}}","arguments":{"force":"true"}}"""
            );
    }
}
