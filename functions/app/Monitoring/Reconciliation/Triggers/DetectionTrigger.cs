using Ham4Db.Core.Analysis;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Tells a cluster's entity what is to be announced, and which lost replicas are well again.</summary>
public sealed class DetectionTrigger(
    MonitoredCluster cluster,
    StartThrottle starts,
    OwnerPrecedence precedence,
    Ham4DbOptions options,
    TimeProvider time,
    ILogger<DetectionTrigger> logger
)
{
    // A PostgreSQL standby tries every 5 s by default.
    private static readonly TimeSpan ReconnectTime = TimeSpan.FromSeconds(7);

    /// <summary>Tells it, where it is news.</summary>
    public async Task SignalAsync(
        ClusterRecord record,
        ClusterTopology topology,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        if (!precedence.LeavesAlerts)
        {
            await DetectAsync(record, topology, client, cancellationToken);
        }

        await SettleLostAsync(topology, client, cancellationToken);
    }

    private async Task DetectAsync(
        ClusterRecord record,
        ClusterTopology topology,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        var now = time.GetUtcNow();
        var seen = record
            .Findings.Where(f =>
                f.Action != FindingAction.None
                && !f.IsSkippable
                && !IsExpected(f, topology)
                && !cluster.RestsOnOneTimeout(f)
            )
            .Select(f => new Detection(f.Instance, f.Code, f.Description, now)
            {
                ClusterName = record.Name,
                ClusterAlias = record.Alias,
                Replicas = [.. topology.ReplicasOf(f.Instance).Select(r => r.Key)],
            })
            .ToList();
        var period = TimeSpan.FromMinutes(options.FailureDetectionPeriodBlockMinutes);
        var isKnown = DetectionTransitions
            .WithRecovering(cluster.State, seen)
            .Select(d => (d.Instance, d.Code))
            .ToHashSet()
            .SetEquals(cluster.State.Detections.Select(d => (d.Instance, d.Code)));
        if (isKnown && !seen.Any(d => Detection.IsToBeAnnounced(cluster.State, d, period, now)))
        {
            return;
        }

        // A failover can end within the throttle's interval, so an earlier finding must not hold back its cause.
        if (!starts.May($"detect:{string.Join(' ', seen.Select(d => d.Code).Distinct())}"))
        {
            return;
        }
        foreach (var detection in seen)
        {
            Log.Found(logger, detection.Code.ToString(), detection.Instance, detection.Description);
        }
        await cluster.SignalAsync(client, ClusterOperations.Detect, seen, cancellationToken);
    }

    // An alert must mean that something is wrong with a database, not that Ham4Db is at work or lacks an agent.
    private bool IsExpected(Finding finding, ClusterTopology topology) =>
        RecoveryTrigger.IsOwnDoing(finding, topology, cluster.State)
        || topology.RunsWithoutAgent(topology.Members[finding.Instance])
        || finding.Code switch
        {
            // Between two primaries there is a moment without one, and then one without replicas.
            AnalysisCode.NoWriteablePrimary => cluster.State.ActiveRecovery is not null,
            AnalysisCode.LockedSemiSyncPrimary or AnalysisCode.NoSynchronousStandby =>
                cluster.State.ActiveRecovery?.Kind.ChangesPrimary() == true,

            // The last probe of the old primary can be older than the promotion, as after a change of the store.
            AnalysisCode.DuplicatePrimary => cluster.State.ActiveRecovery is { Kind: RecoveryKind.PlannedTakeover }
                || topology.Members.Values.Any(member => member is { IsLastCheckValid: true, PredatesTerm: true }),
            AnalysisCode.AllPrimaryReplicasNotReplicating
            or AnalysisCode.AllIntermediatePrimaryReplicasFailingToConnectOrDead
            or AnalysisCode.AllIntermediatePrimaryReplicasNotReplicating => AwaitsReconnect(
                topology.Members[finding.Instance],
                topology
            ),
            // This manager learns of an agent that has registered with another one a few seconds later.
            AnalysisCode.DeadStandby => cluster.Instances.GetValueOrDefault(finding.Instance)
                is { Failures: 1, Member.IsKnownDown: false },
            _ => false,
        };

    private static bool AwaitsReconnect(ClusterMember source, ClusterTopology topology) =>
        source.Restarts > 0
        && topology
            .ReplicasOf(source.Key)
            .Any(replica =>
                replica.IsLastCheckValid && replica.LastChecked < source.Snapshot.FindStart() + ReconnectTime
            );

    private async Task SettleLostAsync(
        ClusterTopology topology,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        var (well, now) = (LostInstances.Well(cluster.State, topology), time.GetUtcNow());
        if (!LostInstances.IsUnsettled(cluster.State, well, options, now) || !starts.May("settle"))
        {
            return;
        }
        await cluster.SignalAsync(client, ClusterOperations.SettleLost, well, cancellationToken);
    }
}
