using Grpc.Core;
using Ham4Db.Agent.Protocol;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;

namespace Ham4Db.Agents;

/// <summary>Calls the write stop timer of a primary's agent.</summary>
internal sealed class AgentWriteStopTimer(AgentClient client, IAgentDirectory directory) : IWriteStopTimer
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    public async Task<long?> RequestTicketAsync(InstanceKey primary, CancellationToken cancellationToken)
    {
        if (directory.Find(primary) is not { } agent)
        {
            return null;
        }

        try
        {
            return (await client.TimeWriteStopAsync(agent, new(), Timeout, cancellationToken)).Ticket;
        }
        catch (Exception exception)
            when (exception
                    is InstanceUnreachableException { Failure.Kind: ProbeFailureKind.Refused }
                        or { InnerException: RpcException { StatusCode: StatusCode.Unimplemented } }
            )
        {
            return null;
        }
    }

    public Task StartAsync(WriteStopOrder order, TimeSpan limit, CancellationToken cancellationToken) =>
        SendAsync(order, WriteStopStep.WriteStopStart, limit, cancellationToken);

    public Task CancelAsync(WriteStopOrder order, CancellationToken cancellationToken) =>
        SendAsync(order, WriteStopStep.WriteStopCancel, TimeSpan.Zero, cancellationToken);

    private Task<WriteStopTicket> SendAsync(
        WriteStopOrder order,
        WriteStopStep step,
        TimeSpan limit,
        CancellationToken cancellationToken
    )
    {
        var request = new WriteStopRequest
        {
            Step = step,
            Ticket = order.Ticket,
            Order = order.Uid,
            Epoch = (ulong)order.Epoch,
            LimitMs = (uint)Math.Ceiling(limit.TotalMilliseconds),
        };
        return client.TimeWriteStopAsync(directory.Require(order.Primary), request, Timeout, cancellationToken);
    }
}
