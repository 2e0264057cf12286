using System.Security.Cryptography;
using System.Text;
using Ham4Db.Core.Analysis;
using Ham4Db.Core.Gtid;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Core.Rebuilding;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// Opens the rebuild of a member that only a new copy brings back. A protected cluster retries with a backoff. Any
/// other tries once, and only for a former primary.
/// </summary>
public sealed partial class AutoRebuild(
    FleetStore store,
    TopologyReader reader,
    EngineRegistry engines,
    RebuildPlanning planning,
    Ham4DbOptions options,
    TimeProvider time,
    ILogger<AutoRebuild> logger
)
{
    private const int MostInstallations = 2;

    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LongestPause = TimeSpan.FromHours(1);

    // A replica has no demotion from which its attempts could be counted.
    private static readonly TimeSpan ReplicaPeriod = TimeSpan.FromDays(1);

    /// <summary>The members that have diverged or may be refused, that the policy covers, and that no operator has taken over.</summary>
    public static IEnumerable<ClusterMember> FindDue(
        ClusterState state,
        ClusterTopology topology,
        Ham4DbOptions options,
        DateTimeOffset now
    )
    {
        if (state.AreRecoveriesDisabled)
        {
            return [];
        }

        return RefusedReplicas
            .FindSuspects(topology)
            .Where(replica => MayTry(state, replica.Key, now - ReplicaPeriod, now))
            .Concat(FindRefusedRejoins(state, topology, now))
            .Concat(state.Demoted.Count > 0 ? FindDiverged(state, topology, options, now) : [])
            .Where(member => member is { InMaintenance: false, Downtime: null or { Reason: Downtime.LostInRecovery } });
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
            if (
                member is { IsDemoted: false, Snapshot.Replication.UsesWal: true }
                && !MayHaveStaleWal(state, topology, member)
                && !await IsRefusedAsync(topology, member, context.CancellationToken)
            )
            {
                continue;
            }

            var copy = new RebuildRequest(member.Key, RebuildMode.Rebuild, IsConfirmed: true);
            var (plan, record) = await (
                MayRewind(state, member)
                    ? planning.PlanRewindAsync(topology, member.Key, context.CancellationToken)
                    : planning.PlanAsync(id.ClusterId, copy, context.CancellationToken)
            );
            if (plan.Refusals.Count == 0)
            {
                var uid = store.DetachedSince is null ? id.Uid : DeriveUid(state, member.Key);
                return record with { Uid = uid, Actor = RecoveryRequest.AutomaticActor };
            }
            LogRefused(logger, member.Key, plan.Refusals[0]);
        }
        return null;
    }

    // The agent takes a base backup instead unless its server's log shares a term with the primary's.
    private static bool MayRewind(ClusterState state, ClusterMember member) =>
        member is { IsUnderElections: true, Key.Engine: DatabaseEngine.PostgreSql }
        && state.Demoted.FirstOrDefault(demoted => demoted.Key == member.Key) is { } demotion
        && !state.Rebuilds.Any(tried => tried.Request.Instance == member.Key && tried.StartedAt >= demotion.At);

    private static IEnumerable<ClusterMember> FindDiverged(
        ClusterState state,
        ClusterTopology topology,
        Ham4DbOptions options,
        DateTimeOffset now
    )
    {
        var isChosen = ClusterNames.Of(options, topology).AreChosenBy(options.AutoRebuildClusterFilters);
        return state
            .Demoted.Where(d => d.ApprovalUid.Length == 0 && (d.AwaitsDecision || d.Key.Engine == DatabaseEngine.MySql))
            .Where(d => (isChosen && !d.WasRebuildTried) || (IsRetried(d) && MayTry(state, d.Key, d.At, now)))
            .Select(d => topology.Members.GetValueOrDefault(d.Key))
            .OfType<ClusterMember>()
            .Where(member => member.IsDiverged);

        // Without elections, no export of openGauss is complete, so each attempt would only save its WAL again.
        bool IsRetried(DemotedInstance demotion) =>
            demotion.IsRebuiltAutomatically()
            && (state.HoldsElections() || demotion.Key.Engine != DatabaseEngine.OpenGauss);
    }

    private static IEnumerable<ClusterMember> FindRefusedRejoins(
        ClusterState state,
        ClusterTopology topology,
        DateTimeOffset now
    ) =>
        state
            .Demoted.Where(d => d is { Key.Engine: DatabaseEngine.MySql, Problem.Length: > 0, ApprovalUid: "" })
            .Where(d => d.IsRebuiltAutomatically() && MayTry(state, d.Key, d.At, now))
            .Select(d => topology.Members.GetValueOrDefault(d.Key))
            .OfType<ClusterMember>()
            .Where(member => RefusedReplicas.CannotRejoin(topology, member));

    // A standby that has streamed from a restored primary has other WAL at the same positions, which no probe shows.
    // It has also passed that WAL on to its own followers.
    private static bool MayHaveStaleWal(ClusterState state, ClusterTopology topology, ClusterMember suspect)
    {
        if (state.LastRecovery is not { Code: AnalysisCode.OutdatedPrimary, Plan: { } plan } recovery)
        {
            return false;
        }

        var source = topology.SourceOf(suspect.Key)!;
        return (CouldNotFollow(suspect.Key) && suspect.Downtime is { Reason: Downtime.LostInRecovery })
            || (CouldNotFollow(source.Key) && OlderState.IsOnLaterTimeline(source.Snapshot, suspect.Snapshot));

        bool CouldNotFollow(InstanceKey key) =>
            recovery.LostReplicas.Contains(key)
            && plan.Steps.Any(step => step.Kind == PlanStepKind.Repoint && step.Target == key);
    }

    // Every manager without the store opens this rebuild. Under one ID, the agent runs each of its steps once.
    private static string DeriveUid(ClusterState state, InstanceKey key)
    {
        var demotion = state.Demoted.FirstOrDefault(demoted => demoted.Key == key);
        var previous = state.Rebuilds.FirstOrDefault(rebuild => rebuild.Request.Instance == key);
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{key} {demotion?.RecoveryUid} {previous?.Uid}"));
        return Convert.ToHexStringLower(hash.AsSpan(0, 16));
    }

    // An operator who has canceled a rebuild has taken the server over. Each installation keeps a data directory.
    private static bool MayTry(ClusterState state, InstanceKey key, DateTimeOffset since, DateTimeOffset now)
    {
        var tried = state.Rebuilds.Where(r => r.Request.Instance == key && r.StartedAt >= since).ToList();
        var pause = BackOff.After((2 * tried.Count) - 1, FirstPause, LongestPause);
        return tried.Count(r => r.MayBeInstalled) < MostInstallations
            && tried.TrueForAll(r => r.CanceledBy is null && now - r.StartedAt >= pause);
    }

    private async Task<bool> IsRefusedAsync(
        ClusterTopology topology,
        ClusterMember suspect,
        CancellationToken cancellationToken
    )
    {
        var source = topology.SourceOf(suspect.Key)!.Key;
        try
        {
            await using var session = await engines
                .For(source)
                .OpenUncheckedAsync(source, ProbeTimeouts.Patient, cancellationToken);
            return RefusedReplicas.IsRefused(suspect, await session.ReadOldestWalAsync(cancellationToken));
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            // The monitor asks again.
            return false;
        }
    }

    [LoggerMessage(
        EventId = 3950,
        Level = LogLevel.Warning,
        Message = "{Instance} cannot be rebuilt automatically: {Reason}"
    )]
    private static partial void LogRefused(ILogger logger, InstanceKey instance, string reason);
}
