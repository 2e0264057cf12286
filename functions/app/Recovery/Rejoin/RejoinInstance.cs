using System.Security.Cryptography;
using System.Text;
using Ham4Db.Functions.Clusters;

namespace Ham4Db.Functions.Recovery.Rejoin;

/// <summary>Brings a demoted primary back after a failover, once it answers again.</summary>
public static class RejoinInstance
{
    // Of the Durable Task Scheduler.
    private const int LongestId = 100;

    /// <summary>Instance id of the rejoin of an instance.</summary>
    public static string InstanceId(string clusterId, InstanceKey key)
    {
        var id = $"rejoin:{clusterId}:{key}";
        return id.Length <= LongestId
            ? id
            : $"rejoin:{clusterId}:{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key.ToString())))}";
    }

    /// <summary>Rejoins it and tells the cluster's entity.</summary>
    [Function(DurableNames.RejoinInstance)]
    public static async Task<RejoinReport> RunAsync([OrchestrationTrigger] TaskOrchestrationContext context)
    {
        var request = context.GetInput<RejoinRequest>()!;
        var report = await context.CallActivityAsync<RejoinReport>(DurableNames.RejoinDemoted, request);
        await context.Entities.CallEntityAsync(
            new EntityInstanceId(DurableNames.ClusterEntity, request.Ticket.ClusterId),
            ClusterOperations.ReportRejoin,
            report
        );
        return report;
    }
}
