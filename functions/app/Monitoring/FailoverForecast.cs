using Ham4Db.Core.Analysis;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Predicts a failover of the primary with the rules that would decide it: which replica is promoted, and whether that starts automatically.</summary>
public sealed class FailoverForecast(
    MonitoredCluster cluster,
    GlobalSwitchCache globalSwitch,
    Ham4DbOptions options,
    TimeProvider time
)
{
    // Planning grows with the square of a cluster: of very large ones the outlook may be some seconds old, so that it takes no more than this part of the time.
    private const int Share = 20;

    // Smaller clusters are always planned afresh: their first plan is slow only because its code is being compiled.
    private const int LargeCluster = 50;

    private (InstanceKey Primary, RecoveryPlan Plan, long At, TimeSpan Took)? _planned;

    /// <summary>Foretells it.</summary>
    /// <param name="topology">The cluster.</param>
    /// <param name="primary">Its primary, which is well.</param>
    /// <param name="names">The cluster's names.</param>
    /// <param name="state">Decisions about it.</param>
    /// <param name="unroutable">The members to which a router could not send writes.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public async Task<FailoverOutlook> MakeAsync(
        ClusterTopology topology,
        ClusterMember primary,
        ClusterNames names,
        ClusterState state,
        IReadOnlyList<InstanceKey> unroutable,
        CancellationToken cancellationToken
    )
    {
        var plan = Plan(topology, primary.Key, unroutable);
        var refusal = WhyNotByItself(primary, names, state, await globalSwitch.ReadAsync(cancellationToken));
        var gate = PromotionGate.Forecast(
            topology,
            primary,
            Policies.ForGate(options, topology, isWithoutStore: false)
        );
        var blockers = gate is null ? plan.Blockers : [.. plan.Blockers, gate];
        return new FailoverOutlook(
            plan.IsExecutable ? plan.Candidate : null,
            refusal is null ? blockers : [new(BlockerCode.NotAutomatic, refusal), .. blockers]
        )
        {
            BlocksCommits = plan.Commits?.Outcome == CommitOutcome.Blocked || HasBarrier(topology, plan.Candidate),
        };
    }

    private static bool HasBarrier(ClusterTopology topology, InstanceKey? candidate) =>
        candidate is { } key && topology.Members.GetValueOrDefault(key) is { Snapshot.WriteBarrier.Length: > 0 };

    private RecoveryPlan Plan(ClusterTopology topology, InstanceKey primary, IReadOnlyList<InstanceKey> unroutable)
    {
        if (
            topology.Members.Count >= LargeCluster
            && _planned is { } last
            && last.Primary == primary
            && time.GetElapsedTime(last.At) < last.Took * Share
        )
        {
            return last.Plan;
        }
        var started = time.GetTimestamp();
        var policy = Policies.ForRecovery(options, topology) with { Unroutable = unroutable };
        var plan = RecoveryPlanner.PlanDeadPrimary(topology, primary, policy);
        _planned = (primary, plan, time.GetTimestamp(), time.GetElapsedTime(started));
        return plan;
    }

    private string? WhyNotByItself(ClusterMember primary, ClusterNames names, ClusterState state, GlobalSwitch global)
    {
        var now = time.GetUtcNow();
        // The gate looks at downtimes itself, and says until when.
        var finding = new Finding
        {
            ClusterId = cluster.Id,
            Instance = primary.Key,
            Code = AnalysisCode.DeadPrimary,
            Description = "",
            Counts = new ReplicaCounts(),
        };
        if (
            AutoRecoveryPolicy.WhyNot(finding, RecoveryKind.DeadPrimary, options, names.Name, names.Alias) is { } reason
        )
        {
            return reason;
        }
        var request = new RecoveryRequest
        {
            ClusterId = cluster.Id,
            Primary = primary.Key,
            Kind = RecoveryKind.DeadPrimary,
            Code = AnalysisCode.DeadPrimary,
        };
        return RecoveryGate.Refuse(
            state with
            {
                ActiveRecovery = null,
            },
            request,
            global,
            TimeSpan.FromSeconds(options.RecoveryPeriodBlockSeconds),
            now
        ) switch
        {
            null => null,
            // By the clock and not by what is left of the time: it is written down, and would be another sentence each second.
            { Until: { } until, BlockingUid.Length: > 0 } block =>
                $"Until {until:u} another dead primary is not replaced automatically, unless recovery {block.BlockingUid} is acknowledged.",
            { Until: { } until } => $"Until {until:u} {primary.Key} is downtimed or under maintenance.",
            var block => block.Reason,
        };
    }
}
