using Ham4Db.Functions.Monitoring;
using Microsoft.Azure.Functions.Worker;

namespace Ham4Db.Functions.Tests.Api.Fixtures;

/// <summary>What is done beside the rounds of probes, where nothing probes.</summary>
public sealed class SideTimer(OutboundDelivery side)
{
    [Function("OutboundDelivery")]
    public void Run([TimerTrigger("*/1 * * * * *")] TimerInfo timer, FunctionContext context) =>
        side.Begin(context.CancellationToken);
}
