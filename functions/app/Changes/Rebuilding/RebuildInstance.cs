using Ham4Db.Functions.Decisions;

namespace Ham4Db.Functions.Changes;

/// <summary>Runs the steps of a rebuild until it has ended. All progress is in its <see cref="RebuildRecord"/>.</summary>
public static class RebuildInstance
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>The instance ID of a rebuild's orchestration.</summary>
    public static string InstanceId(RebuildId id) => $"rebuild:{new DurableKey(id.Uid, id.Generation)}";

    /// <summary>Takes one step and continues with an empty history, because a copy can take days.</summary>
    [Function(DurableNames.RebuildInstance)]
    public static async Task RunAsync([OrchestrationTrigger] TaskOrchestrationContext context)
    {
        var id = context.GetInput<RebuildId>()!;
        // If the activity throws, the cluster's monitor starts this orchestration again.
        var rebuild = await context.CallActivityAsync<RebuildRecord?>(DurableNames.RebuildStep, id);
        if (rebuild is null)
        {
            return;
        }
        await new ClusterCalls(context, id.ClusterId).CallAsync(ClusterOperations.UpdateRebuild, rebuild);
        if (rebuild.Progress.Length > 0)
        {
            await context.CreateTimer(context.CurrentUtcDateTime + Pause, CancellationToken.None);
        }
        context.ContinueAsNew(id);
    }
}
