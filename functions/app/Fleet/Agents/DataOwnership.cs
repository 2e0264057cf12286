using Ham4Db.Agents;
using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Fleet;

/// <summary>
/// Finds out which server's data is meant, and asks the agent in advance whether it has that server's directory. The
/// agent repeats its check right before it changes the data.
/// </summary>
public sealed class DataOwnership(FleetStore store, EngineRegistry engines, RebuildAgents agents, AgentClient client)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>The server as it responds now, or else as it last did in any cluster.</summary>
    public async Task<ExpectedServer> IdentifyAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        var probe = await engines.For(key).ProbeAsync(key, ProbeTimeouts.Patient, cancellationToken);
        if (probe.Snapshot is { } snapshot)
        {
            return new(key, snapshot, IsRunning: true);
        }

        var directory = await store.Directory.GetAsync(cancellationToken);
        var members = directory.Find(key) is { } entry
            ? await store.Members.ListAsync(entry.ClusterId, cancellationToken)
            : [];
        return new(key, members.FirstOrDefault(member => member.Key == key)?.Snapshot, IsRunning: false);
    }

    /// <summary>Throws if the data directory of a server's agent must not be replaced.</summary>
    /// <exception cref="InstanceOperationException">It may be another server's.</exception>
    public async Task EnsureAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        if (await FindProblemAsync(key, cancellationToken) is { } problem)
        {
            throw new InstanceOperationException(problem);
        }
    }

    /// <summary>Why the data directory of a server's agent must not be replaced; null if it may be, or no agent is known.</summary>
    public async Task<string?> FindProblemAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        if (await agents.FindAsync(key, cancellationToken) is not { } agent)
        {
            return null;
        }

        var member = (await IdentifyAsync(key, cancellationToken)).ToIdentity();
        var problem = await client.FindIdentityProblemAsync(agent, member, Timeout, cancellationToken);
        return problem is null ? null : $"The data of {key} cannot be replaced. {problem}";
    }
}
