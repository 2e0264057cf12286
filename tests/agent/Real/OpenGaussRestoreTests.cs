using Google.Protobuf;
using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Fencing;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.OpenGauss;

namespace Ham4Db.Agent.Tests.Real;

public sealed class OpenGaussRestoreTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_protected_primary_is_fenced_after_a_restore_but_not_after_a_restart()
    {
        await using var topology = await OpenGaussTopology.StartAsync(
            new() { Layout = new([-1, 0]) },
            cancellationToken: Token
        );
        var primary = topology.Primary;
        await using var witness = await RunningAgent.StartAsync(NodeAgents.OptionsFor(topology, topology.Nodes[1]));
        await using var agent = await RunningAgent.StartAsync(NodeAgents.OptionsFor(topology, primary));
        var source = await witness.Part<IDatabase>().ReadSourceAsync(Token);
        var mark = agent.Part<DataMark>();
        agent.Part<TermFile>().Keep(new() { ClusterId = "shop", Content = ByteString.CopyFromUtf8("{}") });
        agent.Part<WriteLease>().Change(_ => new([new("n2", $"127.0.0.1:{witness.Ports.Http}", source.Digest)]));
        await AwaitNewMarkAsync(mark);
        await RunningAgent.EventuallyAsync("the lease holds", () =>
            Task.FromResult(agent.Part<WriteLease>() is { Holds: true, State.IsSuspended: false })
        );
        var backup = await DataCopy.TakeAsync(primary, Token);

        await primary.RestartAsync(Token);
        await AwaitNewMarkAsync(mark);
        Assert.False((await agent.DescribeAsync()).Fenced);

        await primary.StopAsync(Token);
        backup.Restore();
        // The start fails or succeeds, depending on when the agent stops the server.
        await Record.ExceptionAsync(() => primary.StartAsync(Token));

        await RunningAgent.EventuallyAsync("the primary is stopped", () => Task.FromResult(!primary.IsRunning));
        agent.Part<OperationDesk>().SetFence("a failover");
        Assert.True((await agent.DescribeAsync()).Restored);
    }

    private static Task AwaitNewMarkAsync(DataMark mark)
    {
        var before = mark.Read();
        return RunningAgent.EventuallyAsync("a newer mark", () => Task.FromResult(mark.Read() != before));
    }
}
