using Ham4Db.Agents;
using Ham4Db.Core.Health;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Api;

/// <summary>Checks a cluster's agents. A failover can work without them, so a problem is a warning.</summary>
internal sealed class AgentChecks(
    AgentDirectory agents,
    AgentClient client,
    AgentMatching matching,
    AgentWarnings warnings,
    TimeProvider time
)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>The results; none for a cluster without agents.</summary>
    public async Task<IReadOnlyList<CheckLine>> CheckAsync(
        ClusterTopology topology,
        string alias,
        CancellationToken cancellationToken
    )
    {
        await agents.RefreshAsync(cancellationToken);
        var calls = await Task.WhenAll(topology.Members.Keys.Select(key => CallAsync(key, cancellationToken)));
        var lines = calls.OfType<CheckLine>().ToList();
        if (lines.Count > 0 && topology.Primary is { } primary)
        {
            lines.Add(CheckSelfFencing(primary.Key));
        }

        foreach (var agent in agents.Known.Where(agent => IsLive(agent) && Claims(agent.Report, topology, alias)))
        {
            if (warnings.Unmatched(agent) is { } warning && await matching.IsUnmatchedAsync(agent, cancellationToken))
            {
                lines.Add(Warn(warning, key: null));
            }
        }
        return lines;
    }

    private async Task<CheckLine?> CallAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        if (agents.Find(key) is not { } agent)
        {
            return null;
        }

        try
        {
            await client.DescribeAsync(agent, Patience, Timeout, cancellationToken);
            return Pass($"The manager can call the agent of {key}.", key);
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            return Warn($"The manager cannot call the agent of {key}. {exception.Message}", key);
        }
    }

    private CheckLine CheckSelfFencing(InstanceKey key) =>
        agents.Beside(key).FirstOrDefault(IsLive)?.Report switch
        {
            null => Warn($"{key} has no live agent, so self-fencing is off.", key),
            var report when warnings.SelfFencing(report) is { } warning => Warn(warning, key),
            { SelfFencingSeconds: > 0 } => Pass($"{key} fences itself if it is cut off.", key),
            { LeaseWitnesses: null } => Pass($"The agent of {key} is configured without self-fencing.", key),
            _ => Warn(
                $"Self-fencing of {key} is off until it has automatic failover and a replica with a reachable agent.",
                key
            ),
        };

    private bool IsLive(AgentRecord agent) => AgentFreshness.StateOf(agent, time.GetUtcNow()) == AgentState.Live;

    // Labels suffice for a warning, but never for a match.
    private static bool Claims(AgentReport report, ClusterTopology topology, string alias) =>
        topology.Members.Keys.Any(key =>
            key.Engine == report.Engine
            && (
                report.ClusterName == alias
                || $"{key.Host}.".StartsWith($"{report.NodeName}.", StringComparison.OrdinalIgnoreCase)
            )
        );

    private static CheckLine Pass(string text, InstanceKey key) =>
        new(CheckTopic.Agents, CheckStatus.Pass, text, "", key);

    private static CheckLine Warn(string text, InstanceKey? key) =>
        new(CheckTopic.Agents, CheckStatus.Warn, text, "ham4db agents", key);
}
