using Ham4Db.Core.Ports;
using Ham4Db.Core.Protection;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>Observes what a cluster's protection depends on and probes do not see. Servers without agents cost nothing.</summary>
public sealed class SetupInspection(AgentDirectory agents, EngineRegistry engines, TimeProvider time)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>What the heartbeats of a server's agent say; null if it has no live agent.</summary>
    public ServerSetup? FromHeartbeat(InstanceKey key) =>
        agents.Beside(key) is [var agent, ..] && IsLive(agent)
            ? new(key)
            {
                LeaseWitnesses = agent.Report.LeaseWitnesses?.Split(' ', StringSplitOptions.RemoveEmptyEntries),
            }
            : null;

    /// <summary>Inspects every member that has a live agent.</summary>
    public async Task<IReadOnlyList<ServerSetup>> InspectAsync(
        ClusterTopology topology,
        CancellationToken cancellationToken
    )
    {
        var setups = topology.Members.Keys.Select(FromHeartbeat).OfType<ServerSetup>();
        return await Task.WhenAll(
            setups.Select(setup => CompleteAsync(setup, topology.Members[setup.Key], cancellationToken))
        );
    }

    /// <summary>Adds the agent's findings and the server's accounts. What cannot be read stays unknown.</summary>
    public async Task<ServerSetup> CompleteAsync(
        ServerSetup setup,
        ClusterMember member,
        CancellationToken cancellationToken
    )
    {
        var engine = engines.For(member.Key);
        if (engine.Control is { } control)
        {
            setup = setup with { Agent = await TryAsync(control.InspectSetupAsync(member.Key, cancellationToken)) };
        }

        if (engine.Access is { } access && member.IsLastCheckValid)
        {
            var audit = access.AuditAccountsAsync(member.Key, Timeout, cancellationToken);
            setup = setup with { Accounts = await TryAsync(audit) };
        }

        return setup;
    }

    private bool IsLive(AgentRecord agent) => AgentFreshness.StateOf(agent, time.GetUtcNow()) == AgentState.Live;

    private static async Task<T?> TryAsync<T>(Task<T?> reading)
        where T : class
    {
        try
        {
            return await reading;
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            return null;
        }
    }
}
