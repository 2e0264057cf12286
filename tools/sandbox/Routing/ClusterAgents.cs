using System.Diagnostics;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Topologies.Routing;

/// <summary>An agent beside each server of a topology.</summary>
public sealed class ClusterAgents : IAsyncDisposable
{
    private readonly List<MySqlAgent> _mySql = [];
    private readonly Dictionary<string, Process> _postgreSql = [];
    private readonly Dictionary<string, NetworkHost?> _hosts = [];

    /// <summary>The agents' processes, in the order of their servers.</summary>
    public IReadOnlyList<int> ProcessIds =>
        [.. _mySql.Select(agent => agent.Pid), .. _postgreSql.Values.Select(process => process.Id)];

    /// <summary>The logs of the MySQL or MariaDB agents.</summary>
    public IEnumerable<string> LogPaths => _mySql.Select(agent => agent.LogPath);

    /// <summary>Sends SIGKILL to one MySQL or MariaDB agent and starts it again.</summary>
    public Task RestartAsync(int index) => _mySql[index].RestartAsync();

    /// <summary>Sends SIGKILL to the last MySQL or MariaDB agent and starts it again.</summary>
    public Task RestartLastAsync() => RestartAsync(_mySql.Count - 1);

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

    public async Task StartAsync(Topology topology, params Uri[] managers)
    {
        foreach (var server in topology.Servers)
        {
            _mySql.Add(await MySqlAgent.StartAsync(server, managers));
        }
    }

    public async Task StartAsync(PostgreSqlTopology topology, params Uri[] managers)
    {
        foreach (var node in topology.Nodes)
        {
            var file = await NodeAgent.ConfigureAsync(topology, node, managers);
            _hosts[file] = node.NetworkHost;
            await LaunchAsync(file);
        }
    }

    private static async Task KillAsync(Process process)
    {
        process.Kill();
        await process.WaitForExitAsync();
        process.Dispose();
    }

    private async Task LaunchAsync(string file) =>
        _postgreSql[file] = await AgentExecutable.StartWithUsAsync(file, file + ".log", _hosts[file]);
}
