using Ham4Db.Core.Rebuilding;
using Ham4Db.Functions.Inventory;
using Ham4Db.Functions.Recovery;
using Ham4Db.Functions.State.Clusters;
using Ham4Db.Functions.State.Recovery;
using Ham4Db.Functions.Store;

namespace Ham4Db.Functions.Rebuilding;

/// <summary>Opens the rebuild of a former primary that has diverged. It is tried once for each demotion.</summary>
public sealed partial class AutoRebuild(
    FleetStore store,
    TopologyReader reader,
    RebuildPlanning planning,
    ILogger<AutoRebuild> logger
)
{
    /// <summary>Whether a member has diverged and no operator has taken it over.</summary>
    public static bool IsDue(ClusterState state, ClusterMember member) =>
        !state.AreRecoveriesDisabled
        && member is { IsDiverged: true, InMaintenance: false, Downtime: null or { Reason: Downtime.LostInRecovery } }
        && state.Demoted.Any(d =>
            d.Key == member.Key
            && d is { WasRebuildTried: false, ApprovalUid: "" }
            && (d.AwaitsDecision || d.Key.Engine == DatabaseEngine.MySql)
        );

    /// <summary>Plans and opens the rebuild. The cluster's monitor then starts it.</summary>
    [Function(DurableNames.AutoRebuild)]
    public static async Task RunAsync([OrchestrationTrigger] TaskOrchestrationContext context)
    {
        var clusterId = context.GetInput<string>()!;
        var rebuild = await context.CallActivityAsync<RebuildRecord?>(
            DurableNames.PlanAutoRebuild,
            new RebuildId(clusterId, context.NewGuid().ToString("N"))
        );
        if (rebuild is not null)
        {
            await new ClusterCalls(context, clusterId).CallAsync<bool>(ClusterOperations.OpenRebuild, rebuild);
        }
    }

    /// <summary>The rebuild to open; null if none is possible now.</summary>
    [Function(DurableNames.PlanAutoRebuild)]
    public async Task<RebuildRecord?> PlanAsync([ActivityTrigger] RebuildId id, FunctionContext context)
    {
        var state = await store.States.GetAsync(id.ClusterId, context.CancellationToken);
        var topology = await reader.ReadAsync(id.ClusterId, context.CancellationToken);
        foreach (var member in topology.Members.Values.Where(member => IsDue(state, member)))
        {
            var (plan, record) = await planning.PlanAsync(
                id.ClusterId,
                new(member.Key, RebuildMode.Rebuild, IsConfirmed: true),
                context.CancellationToken
            );
            if (plan.Refusals.Count == 0)
            {
                return record with { Uid = id.Uid, Actor = RecoveryRequest.AutomaticActor };
            }
            LogRefused(logger, member.Key, plan.Refusals[0]);
        }
        return null;
    }

    [LoggerMessage(
        EventId = 3950,
        Level = LogLevel.Warning,
        Message = "{Instance} cannot be rebuilt automatically: {Reason}"
    )]
    private static partial void LogRefused(ILogger logger, InstanceKey instance, string reason);
}
