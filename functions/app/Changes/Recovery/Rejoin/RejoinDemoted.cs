using Ham4Db.Functions.Decisions;

namespace Ham4Db.Functions.Changes;

/// <summary>The activity of <see cref="RejoinInstance"/>.</summary>
public sealed class RejoinDemoted(RejoinOldPrimary rejoin, RejoinReplica replicas)
{
    /// <summary>Runs the activity. Run twice, it points the instance there again.</summary>
    [Function(DurableNames.RejoinDemoted)]
    public Task<RejoinReport> RunAsync([ActivityTrigger] RejoinRequest request, FunctionContext context) =>
        request.IsReplica
            ? replicas.RunAsync(request, context.CancellationToken)
            : rejoin.RejoinAsync(
                request.Ticket,
                request.Key,
                request.Primary,
                start: true,
                RejoinOldPrimary.SetBackWait,
                context.CancellationToken
            );
}
