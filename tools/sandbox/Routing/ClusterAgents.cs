using System.Diagnostics;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Topologies.Routing;

/// <summary>An agent beside each server of a topology.</summary>
public sealed class ClusterAgents : IAsyncDisposable
{
    private readonly List<MySqlAgent> _mySql = [];
    private readonly Dictionary<string, Process> _postgreSql = [];

    /// <summary>Sends SIGKILL to every agent and starts it again.</summary>
    public async Task RestartAsync()
    {
        await Task.WhenAll(_mySql.Select(agent => agent.RestartAsync()));
        foreach (var (file, process) in _postgreSql.ToList())
        {
            await KillAsync(process);
            await LaunchAsync(file);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_postgreSql.Values.Select(KillAsync));
        await Task.WhenAll(_mySql.Select(agent => agent.DisposeAsync().AsTask()));
    }

    internal async Task StartAsync(Topology topology, Uri manager)
    {
        foreach (var server in topology.Servers)
        {
            _mySql.Add(await MySqlAgent.StartAsync(server, manager));
        }
    }

    internal async Task StartAsync(PostgreSqlTopology topology, Uri manager)
    {
        foreach (var node in topology.Nodes)
        {
            await LaunchAsync(await NodeAgent.ConfigureAsync(topology, node, manager));
        }
    }

    private static async Task KillAsync(Process process)
    {
        process.Kill();
        await process.WaitForExitAsync();
        process.Dispose();
    }

    private async Task LaunchAsync(string file) =>
        _postgreSql[file] = await AgentExecutable.StartWithUsAsync(file, file + ".log");
}
