using System.Net.Sockets;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agents;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>Tests every connection that a cluster needs, before anything is changed.</summary>
internal sealed class PortSurvey(
    SetupAgents agents,
    Enrollment enrollment,
    ManagerHeartbeats heartbeats,
    TimeProvider time
)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <returns>A sentence for each connection that fails.</returns>
    public async Task<List<string>> FindClosedAsync(
        IReadOnlyList<JoinedHost> hosts,
        CancellationToken cancellationToken
    )
    {
        await Task.WhenAll(
            hosts.Select(host => agents.AskAsync(host, new() { Step = SetupStep.SetupListen }, cancellationToken))
        );
        var fromHere = Task.WhenAll(hosts.Select(host => TestAsync(host, cancellationToken)));
        var fromHosts = await Task.WhenAll(hosts.Select(host => TestFromAsync(host, hosts, cancellationToken)));
        return [.. (await fromHere).OfType<string>(), .. fromHosts.SelectMany(problems => problems)];
    }

    // MariaDB is copied through the donor's agent. Every engine renews the write lease on the next port.
    private static int[] PeerPorts(JoinedHost host) =>
        host.Product == "mariadb"
            ? [host.Port, HostJoining.AgentPort, HostJoining.AgentPort + 1]
            : [host.Port, HostJoining.AgentPort + 1];

    private async Task<IEnumerable<string>> TestFromAsync(
        JoinedHost host,
        IReadOnlyList<JoinedHost> hosts,
        CancellationToken cancellationToken
    )
    {
        var peers = hosts
            .Where(other => other != host)
            .SelectMany(PeerPorts, (other, port) => new SetupTarget { Host = other.Name, Port = port });
        var managers = ListRunningManagers().Select(url => new SetupTarget { Host = url.IdnHost, Port = url.Port });
        var answer = await agents.AskAsync(
            host,
            new() { Step = SetupStep.SetupConnect, Targets = { peers, managers } },
            cancellationToken
        );
        return answer.Problems.Select(problem => $"{host.Name} {AgentFailures.Clean(problem)}");
    }

    // A lost host takes its manager with it, and must still be replaceable. Behind a proxy, no heartbeat has the URL.
    private List<Uri> ListRunningManagers()
    {
        var all = enrollment.ManagerUrls.Select(url => new Uri(url)).ToList();
        var running = all.FindAll(url =>
            heartbeats.Living.Any(manager =>
                Uri.TryCreate(manager.Address, UriKind.Absolute, out var own) && own == url
            )
        );
        return running.Count > 0 ? running : all;
    }

    private async Task<string?> TestAsync(JoinedHost host, CancellationToken cancellationToken)
    {
        using var deadline = new Core.Determinism.Deadline(Timeout, time, cancellationToken);
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(host.Name, host.Port, deadline.Token);
            return null;
        }
        catch (Exception exception)
            when (!cancellationToken.IsCancellationRequested
                && exception is SocketException or OperationCanceledException
            )
        {
            return $"The manager cannot connect to port {host.Port} of {host.Name}. Open that port.";
        }
    }
}
