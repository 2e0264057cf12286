using Ham4Db.Functions.Decisions;

namespace Ham4Db.Functions.Changes;

/// <summary>Brings a demoted primary back after a failover, once it answers again.</summary>
public static class RejoinInstance
{
    /// <summary>Instance id of the rejoin of an instance.</summary>
    public static string InstanceId(string clusterId, InstanceKey key, int generation = 0) =>
        InstanceIds.Of($"rejoin:{new DurableKey(clusterId, generation)}", key.ToString());

    /// <summary>Rejoins it and tells the cluster's entity.</summary>
    [Function(DurableNames.RejoinInstance)]
    public static async Task<RejoinReport> RunAsync([OrchestrationTrigger] TaskOrchestrationContext context)
    {
        var request = context.GetInput<RejoinRequest>()!;
        var report = await context.CallActivityAsync<RejoinReport>(DurableNames.RejoinDemoted, request);
        await context.Entities.CallEntityAsync(
            new DurableKey(request.Ticket.ClusterId, request.Generation).Entity,
            ClusterOperations.ReportRejoin,
            report
        );
        return report;
    }
}
