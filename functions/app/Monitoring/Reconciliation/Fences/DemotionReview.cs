using Ham4Db.Core.Planning;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Checks stored demotions against fresh probes, so that a stale record never stops a working cluster.</summary>
public sealed class DemotionReview(
    MonitoredCluster cluster,
    BackgroundTasks background,
    EngineRegistry engines,
    TopologyReader reader,
    FleetStore store,
    WriteFence fence,
    StartThrottle starts,
    Ham4DbOptions options,
    ILogger<DemotionReview> logger
)
{
    private static readonly TimeSpan PingTimeout = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan SignalEvery = TimeSpan.FromSeconds(1);

    /// <summary>Reviews the demoted servers that the regular probes show to be acting as the primary.</summary>
    public async Task ReviewAsync(
        ClusterTopology topology,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        var state = cluster.State;
        if (state.ActiveRecovery is not null)
        {
            return;
        }

        HoldAbsent(topology, state);

        // The undo of a switchover also restores its candidate and the replicas that it has moved.
        if (
            state.FindUnsettled()?.Recovery.Kind == RecoveryKind.PlannedTakeover
            && topology.Primary is { Snapshot.IsReadOnly: true }
        )
        {
            return;
        }

        foreach (var demoted in state.Demoted.Where(d => Judge(topology, state, d) == DemotionVerdict.IsPrimary))
        {
            await ValidateAsync(demoted, client, cancellationToken);
        }
    }

    /// <summary>Ends the demotion of a server if fresh probes show that it is the primary.</summary>
    public async Task<DemotionVerdict> ValidateAsync(
        DemotedInstance demoted,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        var state = cluster.State;

        // With two writers every millisecond counts, and one ping settles the usual case.
        var hasWriter = await HasOtherWriterAsync(demoted.Key, cancellationToken);
        if (hasWriter)
        {
            return DemotionVerdict.Stands;
        }

        var topology = await reader.ProbeAsync(cluster.Id, FailoverTimeouts.Probe, dead: null, cancellationToken);
        var verdict = Judge(topology, state, demoted);
        if (verdict != DemotionVerdict.IsPrimary)
        {
            return verdict;
        }

        if (
            state is { ActiveRecovery: null, ActiveOperation: null }
            && starts.May($"accept:{demoted.Key}", SignalEvery)
        )
        {
            await fence.WithdrawAsync(demoted.Key, cancellationToken);
            Log.AcceptedAsPrimary(logger, demoted.Key);
            var accept = AcceptPrimary.Of(topology, demoted.Key, state.Epoch);
            await cluster.SignalAsync(client, ClusterOperations.AcceptPrimary, accept, cancellationToken);
            await cluster.AuditAsync(
                "accept-primary",
                demoted.Key,
                $"{demoted.Key} is accepted as the primary: the other members replicate from it, and none accepts writes.",
                cancellationToken
            );
        }

        return verdict;
    }

    /// <summary>Reports that a demoted server accepts no writes, if its fence is still unconfirmed.</summary>
    public async Task ConfirmFenceAsync(
        InstanceSnapshot snapshot,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        var demoted = cluster.State.Demoted.FirstOrDefault(d => d.IsUnfenced && d.Matches(snapshot));
        if (demoted is not null && starts.May($"confirm:{demoted.Key}", SignalEvery))
        {
            await cluster.SignalAsync(client, ClusterOperations.ConfirmFence, demoted.Key, cancellationToken);
        }
    }

    private static DemotionVerdict Judge(ClusterTopology topology, ClusterState state, DemotedInstance demoted)
    {
        var successor = demoted.Successor ?? state.Term?.Key;
        return ActingPrimary.Judge(topology, demoted.Key, successor, demoted.Moved);
    }

    // A server that answers is fenced through SQL. The agents are not awaited, because their hosts may be dead.
    private void HoldAbsent(ClusterTopology topology, ClusterState state)
    {
        if (
            state.Demoted.Count == 0
            || topology.Primary is not { IsLastCheckValid: true, IsDemoted: false }
            || ObserveOnly.Applies(options, topology)
        )
        {
            return;
        }

        foreach (var demoted in state.Demoted)
        {
            if (topology.Members.GetValueOrDefault(demoted.Key) is not { IsLastCheckValid: false } member)
            {
                continue;
            }

            var isDue = starts.May($"hold:{demoted.Key}");
            if (isDue)
            {
                background.Observe(
                    RestartFence.EnsureAsync(engines, member.Snapshot, demoted.RecoveryUid, state.Epoch)
                );
            }
        }
    }

    private async Task<bool> HasOtherWriterAsync(InstanceKey demoted, CancellationToken cancellationToken)
    {
        var primary = cluster.Topology.Primary is { IsLastCheckValid: true } seen ? seen.Key : demoted;
        if (primary == demoted && cluster.State.ActiveRecovery is not null)
        {
            // A recovery publishes its promotion before the next regular probe shows it.
            var published = await store.Clusters.FindAsync(cluster.Id, cancellationToken);
            primary = published?.Primary ?? demoted;
        }

        if (primary == demoted)
        {
            return false;
        }

        var answer = await engines.For(primary).PingAsync(primary, PingTimeout, cancellationToken);
        return answer.IsWritable == true;
    }
}
