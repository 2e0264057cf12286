using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agent.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.OpenGauss;
using Ham4Db.Topologies.PostgreSql;
using Action = Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Agent.Tests.Real;

/// <summary>The agent itself refuses to replace a directory that may be another server's, whatever the manager has planned.</summary>
public sealed class IdentityCheckTests
{
    private static readonly PostgreSqlTopologyOptions Three = new() { Layout = new TopologyLayout([-1, 0, 0]) };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task PostgreSql_data_is_replaced_only_if_all_that_the_member_has_reported_fits()
    {
        const string Start = "SELECT (extract(epoch FROM pg_postmaster_start_time()) * 1000000)::bigint";
        await using var topology = await PostgreSqlTopology.StartAsync(Three, cancellationToken: Token);
        var (node, sibling) = (topology.Nodes[1], topology.Nodes[2]);
        await using var agent = await RunningAgent.StartAsync(NodeAgents.OptionsFor(topology, node));
        var link = Path.Combine(node.Folder, "link");
        Directory.CreateSymbolicLink(link, node.Folder);
        var member = new MemberIdentity
        {
            Identifier = (await agent.DescribeAsync()).SystemIdentifier,
            DataFolder = Path.Combine(link, "data/"),
        };
        var running = new MemberIdentity(member)
        {
            IsRunning = true,
            StartedAtUnixUs = await sibling.QueryAsync<long>(Start, Token),
        };

        // The same path on another host can hold another standby of the same cluster.
        await RefusesAsync(agent, Request(Action.Build, running), "started at another time");
        await RefusesAsync(
            agent,
            Request(Action.Build, new(member) { DataFolder = sibling.DataFolder }),
            "has reported"
        );
        await node.StopAsync(Token);
        await RefusesAsync(agent, Request(Action.Copy, running), "no server runs in that directory");
        await RefusesAsync(agent, Request(Action.Install, new(member) { Identifier = "1" }), "its identifier is");
        await agent.SucceedAsync(Request(Action.Build, member));

        ActRequest Request(Action action, MemberIdentity identity) =>
            new()
            {
                Action = action,
                Order = "first",
                BuildMode = BuildMode.BuildFull,
                SourceHost = topology.Primary.Host,
                SourcePort = topology.Primary.Port,
                Rebuild = new() { Confirmed = true, Member = identity },
            };
    }

    [Fact]
    public async Task An_openGauss_build_leaves_the_directory_of_another_node_alone()
    {
        await using var topology = await OpenGaussTopology.StartAsync(Three, cancellationToken: Token);
        var (node, other) = (topology.Nodes[1], topology.Nodes[2]);
        var options = NodeAgents.OptionsFor(topology, node);
        await using var agent = await RunningAgent.StartAsync(WithDataOf(options, other));
        var build = new ActRequest
        {
            Action = Action.Build,
            Rebuild = new() { Member = new() { Host = node.Host } },
        };

        await RefusesAsync(agent, new(build), "its server");
        await other.StopAsync(Token);
        await RefusesAsync(agent, new(build), "port");
        Assert.False(File.Exists(topology.Calls(2)));
    }

    [Fact]
    public async Task An_openGauss_agent_with_the_address_of_its_primary_takes_no_write_lease()
    {
        await using var topology = await OpenGaussTopology.StartAsync(
            Three with
            {
                SeparateAddresses = true,
            },
            cancellationToken: Token
        );
        var copied = NodeAgents.OptionsFor(topology, topology.Nodes[1]) with
        {
            Server = new() { Addresses = [new Uri("http://127.0.0.1:1")] },
        };
        await using var agent = await RunningAgent.StartAsync(copied, advertised: topology.Nodes[0].Host);

        await RunningAgent.EventuallyAsync("it has noticed", () =>
            Task.FromResult(agent.Part<ServerProof>().Problem is not null)
        );

        Assert.True(agent.Part<ServerProof>().IsInDoubt);
        Assert.Equal(Role.Standby, (await agent.DescribeAsync()).Role);
    }

    private static AgentOptions WithDataOf(AgentOptions options, PostgreSqlNode node) =>
        options with
        {
            Database = options.Database with { DataFolder = node.DataFolder },
        };

    private static async Task RefusesAsync(RunningAgent agent, ActRequest request, string reason)
    {
        var operation = await agent.ActAsync(request);
        Assert.Contains("may hold the data of another server", operation.Message, StringComparison.Ordinal);
        Assert.True(operation.Message.Contains(reason, StringComparison.Ordinal), operation.Message);
        Assert.False((await agent.DescribeAsync()).HalfBuilt);
    }
}
