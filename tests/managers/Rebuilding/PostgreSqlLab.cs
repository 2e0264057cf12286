using System.Diagnostics;
using System.Text;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Managers.Tests.Rebuilding;

internal sealed class PostgreSqlLab : RebuildLab
{
    private readonly Process?[] _agents = new Process?[4];
    private PostgreSqlTopology? _topology;

    public override IReadOnlyList<PostgreSqlNode> Servers => _topology!.Nodes;

    public override string Address(int server) => $"{Servers[server].Host}:{Servers[server].Port}";

    public override string Folder(int server) => Servers[server].Folder;

    public override async Task RestartAgentAsync(int server)
    {
        KillAgent(server);
        _agents[server] = await AgentExecutable.StartWithUsAsync(
            Path.Combine(Folder(server), "agent.json"),
            Path.Combine(Folder(server), "agent.log")
        );
    }

    public override void KillAgent(int server)
    {
        _agents[server]?.Kill();
        _agents[server]?.WaitForExit();
        _agents[server]?.Dispose();
        _agents[server] = null;
    }

    public override async Task<string> ReadExportAsync(string[] files) =>
        string.Concat(await Task.WhenAll(files.Select(file => File.ReadAllTextAsync(file, Encoding.Latin1, Token))));

    protected override async Task<Dictionary<string, object>> StartServersAsync()
    {
        _topology = await PostgreSqlTopology.StartAsync(new() { Layout = Layout }, cancellationToken: Token);
        if (!IsPair)
        {
            await Servers[Spare].StopAsync(Token);
            foreach (var folder in Directory.GetDirectories(Servers[Spare].DataFolder))
            {
                Directory.Delete(folder, recursive: true);
            }
        }
        return new()
        {
            ["PostgreSQLTopologyUser"] = PostgreSqlAccounts.ManagerUser,
            ["PostgreSQLTopologyPassword"] = PostgreSqlAccounts.ManagerPassword,
        };
    }

    protected override async Task StartAgentsAsync()
    {
        foreach (var (index, node) in Servers.Index())
        {
            await NodeAgent.ConfigureAsync(_topology!, node, Manager.Address);
            await RestartAgentAsync(index);
        }
    }

    protected override async Task CutOffAsync(Func<Task> meanwhile)
    {
        await AssertFollowAsync(1, 2);
        await Servers[1].StopAsync(Token);
        await Servers[2].StopAsync(Token);
        await meanwhile();
        await Servers[1].StartAsync(Token);
        await Servers[2].StartAsync(Token);
    }

    protected override async Task StopAsync()
    {
        for (var server = 0; server < _agents.Length; server++)
        {
            KillAgent(server);
        }
        if (_topology is not null)
        {
            await _topology.DisposeAsync();
        }
    }
}
