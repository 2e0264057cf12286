using Ham4Db.Core.Rebuilding;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Inventory;
using Ham4Db.Functions.Recovery;
using Ham4Db.Functions.State.Clusters;
using Ham4Db.Functions.State.Recovery;
using Ham4Db.Functions.Store;

namespace Ham4Db.Functions.Rebuilding;

/// <summary>Opens the rebuild of a former primary that has diverged. A protected cluster retries with a backoff, and any other tries once.</summary>
public sealed partial class AutoRebuild(
    FleetStore store,
    TopologyReader reader,
    RebuildPlanning planning,
    Ham4DbOptions options,
    TimeProvider time,
    ILogger<AutoRebuild> logger
)
{
    private const int MostInstallations = 2;

    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LongestPause = TimeSpan.FromHours(1);

    /// <summary>The members that have diverged, that the policy covers, and that no operator has taken over.</summary>
    public static IEnumerable<ClusterMember> FindDue(
        ClusterState state,
        ClusterTopology topology,
        Ham4DbOptions options,
        DateTimeOffset now
    )
    {
        if (state.AreRecoveriesDisabled || state.Demoted.Count == 0)
        {
            return [];
        }

        var isChosen = ClusterNames.Of(options, topology).AreChosenBy(options.AutoRebuildClusterFilters);
        return state
            .Demoted.Where(d => d.ApprovalUid.Length == 0 && (d.AwaitsDecision || d.Key.Engine == DatabaseEngine.MySql))
            .Where(d => (isChosen && !d.WasRebuildTried) || (d.IsRebuiltAutomatically() && MayTry(state, d, now)))
            .Select(d => topology.Members.GetValueOrDefault(d.Key))
            .OfType<ClusterMember>()
            .Where(member =>
                member
                    is { IsDiverged: true, InMaintenance: false, Downtime: null or { Reason: Downtime.LostInRecovery } }
            );
    }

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
        foreach (var member in FindDue(state, topology, options, time.GetUtcNow()))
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

    // An operator who has canceled a rebuild has taken the server over. Each installation keeps a data directory.
    private static bool MayTry(ClusterState state, DemotedInstance demoted, DateTimeOffset now)
    {
        var tried = state.Rebuilds.Where(r => r.Request.Instance == demoted.Key && r.StartedAt >= demoted.At).ToList();
        var pause = BackOff.After((2 * tried.Count) - 1, FirstPause, LongestPause);
        return tried.Count(r => r.MayBeInstalled) < MostInstallations
            && tried.TrueForAll(r => r.CanceledBy is null && now - r.StartedAt >= pause);
    }

    [LoggerMessage(
        EventId = 3950,
        Level = LogLevel.Warning,
        Message = "{Instance} cannot be rebuilt automatically: {Reason}"
    )]
    private static partial void LogRefused(ILogger logger, InstanceKey instance, string reason);
}
