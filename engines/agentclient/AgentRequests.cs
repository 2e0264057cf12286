using Ham4Db.Agent.Protocol;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;

namespace Ham4Db.Agents;

/// <summary>Addresses requests to agents.</summary>
public static class AgentRequests
{
    /// <summary>A repeatable request on behalf of an order. Its id is new, so the agent never answers with a stored result.</summary>
    public static ActRequest For(this ActRequest request, SetBackOrder order, AgentClient client) =>
        new(request)
        {
            OperationId = $"{order.Uid}-{request.Action}-{client.NewId()}",
            Order = order.Uid,
            Epoch = (ulong)order.Epoch,
            Reason = order.Reason,
        };

    /// <summary>The agent of an instance.</summary>
    /// <exception cref="InstanceUnreachableException">None is known.</exception>
    public static AgentAddress Require(this IAgentDirectory directory, InstanceKey key) =>
        directory.Find(key)
        ?? throw new InstanceUnreachableException(
            new ProbeFailure(
                ProbeFailureKind.UnknownHost,
                $"No agent is registered for {key}. Start ham4db-agent on its host."
            )
        );
}
