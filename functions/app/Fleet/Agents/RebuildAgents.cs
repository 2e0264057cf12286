using Ham4Db.Agent.Protocol;
using Ham4Db.Agents;
using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Fleet;

/// <summary>Sends the steps of rebuilds to agents.</summary>
public sealed class RebuildAgents(AgentClient client, AgentDirectory registered, Configuration.Ham4DbOptions options)
{
    private const uint WaitMilliseconds = 2000;

    private static readonly TimeSpan InspectionTimeout = TimeSpan.FromSeconds(30);

    // A lost request is repeated only after this time, and commits may be waiting for the rebuild.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>The agent of a server; null if none is known.</summary>
    public async Task<AgentAddress?> FindAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        await registered.RefreshAsync(cancellationToken);
        return key.Engine == DatabaseEngine.OpenGauss
            ? new ExpectedAgents(registered, options).Find(key)
            : registered.Find(key);
    }

    /// <summary>The server and its data directory; null if it has no agent that supports rebuilds.</summary>
    public async Task<Instance?> InspectAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        if (await FindAsync(key, cancellationToken) is not { } agent)
        {
            return null;
        }
        var instance = await client.InspectAsync(agent, InspectionTimeout, cancellationToken);
        EnsureManages(key, instance);
        return instance.Data is null ? null : instance;
    }

    /// <summary>What became of a step; null if the agent has not received it.</summary>
    public async Task<Operation?> FindOperationAsync(InstanceKey key, string id, CancellationToken cancellationToken) =>
        await client.FindAsync(await RequireAsync(key, cancellationToken), id, Timeout, cancellationToken);

    /// <summary>Starts or resumes a step, and waits briefly for its end.</summary>
    public async Task<Operation> RunAsync(InstanceKey key, ActRequest request, CancellationToken cancellationToken)
    {
        var agent = await RequireAsync(key, cancellationToken);
        var instance = await client.DescribeAsync(agent, patience: TimeSpan.FromSeconds(1), Timeout, cancellationToken);
        EnsureManages(key, instance);
        // A rebuild outlasts epochs. The agent refuses its late steps by their order instead.
        var addressed = new ActRequest(request)
        {
            Epoch = instance.Epoch,
            WaitMs = WaitMilliseconds,
            Reason = request.Order,
        };
        return await client.BeginAsync(agent, addressed, Timeout, cancellationToken);
    }

    /// <summary>The terms under which another agent can download a backup of the donor.</summary>
    public async Task<RebuildTerms> OfferBackupAsync(InstanceKey donor, CancellationToken cancellationToken)
    {
        var agent = await RequireAsync(donor, cancellationToken);
        return new()
        {
            DonorAgentHost = agent.Host,
            DonorAgentPort = agent.Port,
            Offer = await client.OfferBackupAsync(agent, Timeout, cancellationToken),
        };
    }

    private static void EnsureManages(InstanceKey key, Instance instance)
    {
        if (
            instance.Port != key.Port
            || !string.Equals($"{instance.Engine}", $"{key.Engine}", StringComparison.OrdinalIgnoreCase)
        )
        {
            throw new InstanceOperationException(
                $"The agent of {key} manages {instance.Engine} on port {instance.Port}."
            );
        }
    }

    private async Task<AgentAddress> RequireAsync(InstanceKey key, CancellationToken cancellationToken) =>
        await FindAsync(key, cancellationToken)
        ?? throw new InstanceOperationException($"No agent is registered for {key}.");
}
