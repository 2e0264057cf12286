using Ham4Db.Agent.Protocol;
using Ham4Db.Agents;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.OpenGauss.Probing;
using Microsoft.Extensions.Logging;
using AgentAction = Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Engines.OpenGauss.Sessions;

/// <summary>
/// Releases standbys that are pinned to their primary once no second primary can be running. A lasting pin would strand
/// them after a change of primary that an operator makes with gs_ctl.
/// </summary>
internal sealed class ConnectionPins(
    InstanceLook look,
    AgentClient client,
    OpenGaussEngineOptions options,
    ILogger logger
)
{
    /// <summary>Releases the pins in the cluster of an instance where that is safe. A pin that stays is logged.</summary>
    public async Task ReleaseAsync(InstanceKey member, CancellationToken cancellationToken)
    {
        var cluster = await DescribeClusterAsync(member, cancellationToken);
        var pinned = cluster.Where(node =>
            node.Instance is { ConnectionMode: ConnectionMode.ConnectionSpecify, Receiver: not null }
        );
        foreach (var node in pinned)
        {
            if (HasNoSecondPrimary(cluster, node.Instance))
            {
                await TryReleaseAsync(node, cancellationToken);
            }
            else
            {
                Log.StaysPinned(logger, node.Key, "Another member may be running as a primary.");
            }
        }
    }

    /// <summary>Whether a running standby can reach no primary but one.</summary>
    public async Task<bool> MayPollAsync(InstanceKey standby, CancellationToken cancellationToken)
    {
        var cluster = await DescribeClusterAsync(standby, cancellationToken);
        return cluster.Find(node => node.Key == standby) is { } own && HasNoSecondPrimary(cluster, own.Instance);
    }

    // The standby's own count of its replconninfo settings shows members that this process has never reached.
    private bool HasNoSecondPrimary(List<Node> cluster, Instance standby) =>
        standby.HasStaticConnections && cluster.Count > standby.StaticConnections && cluster.Count(MayBePrimary) <= 1;

    private bool MayBePrimary(Node node) =>
        node.Instance.Process is { Alive: true }
            ? !node.Instance.Answers || !AgentStatus.IsStandby(node.Instance)
            : !node.Instance.Fenced && look.Memory(node.Key).Source is null;

    private async Task<List<Node>> DescribeClusterAsync(InstanceKey member, CancellationToken cancellationToken)
    {
        var keys = look.ReachableSiblingsOf(member).Append(member).Order();
        var nodes = await Task.WhenAll(keys.Select(key => TryDescribeAsync(key, cancellationToken)));

        // One server can be known under two names.
        return [.. nodes.OfType<Node>().DistinctBy(n => (n.Instance.NodeName, n.Instance.Address, n.Instance.Port))];
    }

    private async Task<Node?> TryDescribeAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        try
        {
            return new(key, await look.DescribeAsync(key, options.AnswerTimeout, cancellationToken));
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            return null;
        }
    }

    // With the epoch that was seen, the agent refuses the request if a newer failover has locked the standby since.
    private async Task TryReleaseAsync(Node node, CancellationToken cancellationToken)
    {
        var request = new ActRequest
        {
            OperationId = $"release:{client.NewId()}",
            Epoch = node.Instance.Epoch,
            Action = AgentAction.SetConnectionMode,
            ConnectionMode = ConnectionMode.ConnectionPolling,
            Reason = "no other member runs as a primary",
        };
        try
        {
            await client.ActAsync(look.AgentOf(node.Key), request, options.ActionTimeout, null, cancellationToken);
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            Log.StaysPinned(logger, node.Key, exception.Message);
        }
    }

    private sealed record Node(InstanceKey Key, Instance Instance);
}
