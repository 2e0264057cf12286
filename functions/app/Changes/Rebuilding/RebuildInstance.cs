using Ham4Db.Functions.Decisions;

namespace Ham4Db.Functions.Changes;

/// <summary>Runs the steps of a rebuild until it has ended. All progress is in its <see cref="RebuildRecord"/>.</summary>
public static class RebuildInstance
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>The instance ID of a rebuild's orchestration.</summary>
    public static string InstanceId(RebuildId id) => $"rebuild:{new DurableKey(id.Uid, id.Generation)}";

    /// <summary>Drives a rebuild. If this orchestration is lost, the cluster's monitor starts another.</summary>
    [Function(DurableNames.RebuildInstance)]
    public static Task RunAsync([OrchestrationTrigger] TaskOrchestrationContext context)
    {
        var id = context.GetInput<RebuildId>()!;
        return WorkLoop.RunAsync(context, id, () => StepAsync(context, id));
    }

    // The record is part of the cluster's state, so that it excludes recoveries. Only the entity may write that.
    private static async Task<TimeSpan?> StepAsync(TaskOrchestrationContext context, RebuildId id)
    {
        var rebuild = await context.CallActivityAsync<RebuildRecord?>(DurableNames.RebuildStep, id);
        if (rebuild is null)
        {
            return null;
        }

        await new ClusterCalls(context, id.ClusterId).CallAsync(ClusterOperations.UpdateRebuild, rebuild);
        return rebuild.Progress.Length > 0 ? Pause : TimeSpan.Zero;
    }
}
