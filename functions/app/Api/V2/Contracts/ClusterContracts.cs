using Ham4Db.Core.Analysis;
using Ham4Db.Core.Health;
using Ham4Db.Core.Protection;
using Ham4Db.Functions.Decisions;

namespace Ham4Db.Functions.Api;

/// <summary>A cluster in a list.</summary>
/// <param name="ClusterId">Durable id.</param>
/// <param name="Name">Address of its primary.</param>
/// <param name="Alias">Alias; the name when there is none.</param>
/// <param name="Domain">Name by which clients find its primary; may be empty.</param>
/// <param name="Primary">Its primary; null when it has none.</param>
/// <param name="Durability">What its replication promises.</param>
/// <param name="Instances">How many instances it has.</param>
/// <param name="InstancesWithProblems">How many of them have a problem and no downtime.</param>
/// <param name="LagSeconds">The most that any of them lags that answers and has no downtime, less what it is delayed on purpose; null where nothing is known.</param>
/// <param name="Findings">What is wrong, its worst first.</param>
/// <param name="Answers">What is being done about those of them that call for a recovery.</param>
/// <param name="Outlook">What would happen if its primary died now; null while it has none that is well.</param>
/// <param name="IsRecovering">A recovery runs.</param>
/// <param name="ProbedAt">When the latest round of probes ended (UTC); null before the first.</param>
/// <param name="IsStale">No manager has probed it for several polling periods, so all of this may be outdated.</param>
/// <param name="FailoverHold">What would keep a failover from starting automatically now; null for nothing.</param>
/// <param name="Health">The verdict on the cluster, with its reasons.</param>
/// <param name="Protection">Whether it is protected, and what it lacks.</param>
/// <param name="Pause">Its pause; null if it is not paused.</param>
internal sealed record ClusterSummary(
    string ClusterId,
    string Name,
    string Alias,
    string Domain,
    InstanceKey? Primary,
    DurabilityClass Durability,
    int Instances,
    int InstancesWithProblems,
    long? LagSeconds,
    IReadOnlyList<Finding> Findings,
    IReadOnlyList<AnswerView> Answers,
    FailoverOutlook? Outlook,
    bool IsRecovering,
    DateTimeOffset? ProbedAt,
    bool IsStale,
    HoldView? FailoverHold,
    ClusterHealth Health,
    ClusterProtection Protection,
    PauseNotice? Pause
)
{
    public static ClusterSummary Of(ClusterView view, GlobalSwitch global) =>
        new(
            view.Record.ClusterId,
            view.Record.Name,
            view.Record.Alias,
            view.Record.Domain,
            view.Record.Primary,
            view.Topology.Durability,
            view.Topology.Members.Count,
            view.Instances.Count(i => i.Member.Downtime is null && i.Problems.Count > 0),
            view.Instances.Where(i => i.Member.Downtime is null && i.Freshness.IsLastCheckValid).Max(LagOf),
            view.Findings,
            [.. AnswerView.Of(view, global)],
            view.Record.Outlook,
            view.State.ActiveRecovery is not null,
            view.Heartbeat?.At,
            view.IsStale,
            HoldView.OfFailover(view, global),
            StoredHealth.Of(view, global),
            StoredProtection.Of(view, global),
            view.Record.Pause
        );

    private static long? LagOf(KnownInstance instance) =>
        instance.Member.Snapshot is { LagSeconds: { } lag } snapshot
            ? Math.Max(0, lag - (snapshot.Replication?.DelaySeconds ?? 0))
            : null;
}

/// <summary>A cluster with everything that is known of it.</summary>
/// <param name="Cluster">The cluster as a whole.</param>
/// <param name="Members">Its instances, by address.</param>
/// <param name="State">The decisions about it.</param>
internal sealed record ClusterDetail(ClusterSummary Cluster, IReadOnlyList<InstanceView> Members, StateView State)
{
    public static ClusterDetail Of(ClusterView view, GlobalSwitch global) =>
        new(ClusterSummary.Of(view, global), [.. view.Instances.Select(InstanceView.Of)], StateView.Of(view, global));
}

/// <summary>The decisions about a cluster.</summary>
/// <param name="Epoch">Epoch of the latest recovery.</param>
/// <param name="ActiveRecovery">The recovery that runs; null for none.</param>
/// <param name="LastRecovery">The latest that ended; null for none.</param>
/// <param name="Block">The recovery that is wanted and refused; null for none.</param>
/// <param name="Demoted">Demoted primaries that have not rejoined, with the transactions that only they have.</param>
/// <param name="Downtimes">Downtimes that run.</param>
/// <param name="Detections">Findings that are registered.</param>
/// <param name="AreRecoveriesDisabled">Automatic recoveries of this cluster are switched off.</param>
/// <param name="AreRecoveriesDisabledGlobally">Automatic recoveries are switched off everywhere.</param>
internal sealed record StateView(
    long Epoch,
    RecoveryRecordView? ActiveRecovery,
    RecoveryRecordView? LastRecovery,
    BlockView? Block,
    IReadOnlyList<DemotedInstanceView> Demoted,
    IReadOnlyList<DowntimeView> Downtimes,
    IReadOnlyList<Detection> Detections,
    bool AreRecoveriesDisabled,
    bool AreRecoveriesDisabledGlobally
)
{
    public static StateView Of(ClusterView view, GlobalSwitch global) =>
        new(
            view.State.Epoch,
            view.State.ActiveRecovery is { } active ? RecoveryRecordView.Of(active) : null,
            view.State.LastRecovery is { } last ? RecoveryRecordView.Of(last) : null,
            BlockView.Of(view.State.Block, view.Now),
            [.. view.State.Demoted.Select(DemotedInstanceView.Of)],
            [
                .. view
                    .Topology.Members.Values.Where(m => m.Downtime is not null)
                    .Select(m => DowntimeView.Of(m.Key, m.Downtime!, view.Now)),
            ],
            view.State.Detections,
            view.State.AreRecoveriesDisabled,
            global.AreRecoveriesDisabled
        );
}
