using Ham4Db.Core.Analysis;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Clusters;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Monitoring;
using Ham4Db.Functions.Recovery.Failover;

namespace Ham4Db.Functions.Recovery.Triggers;

/// <summary>Starts the recovery that a cluster's findings call for, where one may begin by itself.</summary>
public sealed class RecoveryTrigger(
    MonitoredCluster cluster,
    StartThrottle starts,
    Ham4DbOptions options,
    TimeProvider time,
    ILogger<RecoveryTrigger> logger
)
{
    /// <summary>Starts at most one; <paramref name="silent"/> are the replicas whose overdue heartbeats the findings rest on.</summary>
    public async Task StartAsync(
        ClusterRecord record,
        ClusterTopology topology,
        IReadOnlyList<ReceiverProgress> silent,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        if (cluster.State.ActiveRecovery is not null)
        {
            return;
        }
        var now = time.GetUtcNow();
        var requests = AutoRecoveryPolicy
            .Automatic(record.Findings, options, record.Name, record.Alias)
            .Where(c =>
                cluster.State.Demoted.All(d => d.Key != c.Finding.Instance)
                && !IsOwnDoing(c.Finding, topology, cluster.State)
            )
            .Select(c => Request(c.Kind, c.Finding, record, topology) with { SilentReplicas = silent })
            .ToList();
        // One that is held back must not keep another from its turn.
        if ((requests.FirstOrDefault(r => !IsHeldBack(r, now)) ?? requests.FirstOrDefault()) is not { } request)
        {
            return;
        }
        var isAboutALoss = request.Kind == RecoveryKind.DeadPrimary || request.Kind.ReplacesSource();
        if (isAboutALoss && !request.ReplacesLiving && !HasWitness(topology.ReplicasOf(request.Primary)))
        {
            await RefuseAsync(record.Findings.First(f => f.Instance == request.Primary), client, cancellationToken);
            return;
        }

        if (
            await starts.StartAsync(
                RecoverCluster.InstanceId(cluster.Id),
                DurableNames.RecoverCluster,
                request,
                client,
                cancellationToken
            ) && !IsHeldBack(request, now)
        )
        {
            Log.Recovering(logger, request.Primary, cluster.Id);
        }
    }

    // openGauss restarts whoever hands a role over. A recovery of that would take the epoch from the work that causes it; a primary that dies during an operation still counts.
    internal static bool IsOwnDoing(Finding finding, ClusterTopology topology, ClusterState state) =>
        topology.Members.GetValueOrDefault(finding.Instance)?.Snapshot is { Condition: not null } snapshot
        && (
            state.ActiveRecovery is { Kind: RecoveryKind.PlannedTakeover }
            || (state.ActiveOperation is not null && snapshot.IsReplica)
        );

    private bool IsHeldBack(RecoveryRequest request, DateTimeOffset now)
    {
        var isOn = new GlobalSwitch(AreRecoveriesDisabled: false, "", now);
        return RecoveryGate.Refuse(
            cluster.State,
            request,
            isOn,
            TimeSpan.FromSeconds(options.RecoveryPeriodBlockSeconds),
            now
        )
            is not null;
    }

    private RecoveryRequest Request(
        RecoveryKind kind,
        Finding finding,
        ClusterRecord record,
        ClusterTopology topology
    ) =>
        new()
        {
            ClusterId = cluster.Id,
            ClusterName = record.Name,
            ClusterAlias = record.Alias,
            Kind = kind,
            Code = finding.Code,
            Primary = finding.Instance,
            Replicas = [.. topology.ReplicasOf(finding.Instance).Select(r => r.Key)],
            SeenBy = Evidence.ThisProcess,
            NoticedAt = cluster.Instances.TryGetValue(finding.Instance, out var watch) ? watch.TroubleSince : null,
        };

    // A stopped receiver says nothing of its source: at least one replica must have tried to reach it and failed.
    private static bool HasWitness(IReadOnlyList<ClusterMember> replicas) =>
        replicas.Any(r =>
            r.IsLastCheckValid
            && r.Snapshot.Replication is { Receiver: ReplicationThreadState.Other } or { IsFailingToConnect: true }
        );

    private async Task RefuseAsync(Finding finding, DurableTaskClient client, CancellationToken cancellationToken)
    {
        var reason =
            $"{finding.Instance} does not answer us, but none of its replicas says that it cannot reach it: their receivers are stopped. Start replication on one of them, or force a failover.";
        var now = time.GetUtcNow();
        if (cluster.State.Block?.Reason == reason || !starts.May("refuse"))
        {
            return;
        }
        await cluster.SignalAsync(
            client,
            ClusterOperations.Refuse,
            new BlockedRecovery(finding.Instance, finding.Code, reason, "", now, Until: null),
            cancellationToken
        );
    }
}
