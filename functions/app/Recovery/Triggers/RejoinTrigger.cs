using Ham4Db.Core.Gtid;
using Ham4Db.Functions.Clusters;
using Ham4Db.Functions.Monitoring;
using Ham4Db.Functions.Recovery.Fencing;
using Ham4Db.Functions.Recovery.Rejoin;

namespace Ham4Db.Functions.Recovery.Triggers;

/// <summary>Brings back whom a change of the primary left behind: former primaries, and replicas that were away and still call for one.</summary>
public sealed class RejoinTrigger(
    MonitoredCluster cluster,
    StartThrottle starts,
    EngineRegistry engines,
    ReturnedReplicas returned
)
{
    // One that cannot follow is asked again now and then: what stood in its way may have gone.
    private static readonly TimeSpan ReplicaAgain = TimeSpan.FromSeconds(20);

    /// <summary>Starts the rejoin of everybody who can.</summary>
    public async Task StartAsync(
        ClusterTopology topology,
        ClusterState state,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        returned.Note(topology, state);
        await AcceptPromotedAsync(topology, state, client, cancellationToken);
        if (
            state.ActiveRecovery is not null
            || topology.Primary is not { IsLastCheckValid: true, IsDemoted: false } primary
        )
        {
            return;
        }
        foreach (var demoted in state.Demoted.Where(d => d.Key != primary.Key))
        {
            var member = topology.Members.Values.FirstOrDefault(m => demoted.Matches(m.Snapshot));
            if (member is null || demoted.IsReplacedBy(member.Snapshot) || !MayRejoin(demoted, member, primary))
            {
                continue;
            }
            var request = new RejoinRequest(
                new FencingToken(cluster.Id, demoted.RecoveryUid, state.Epoch),
                member.Key,
                primary.Key
            );
            await starts.StartAsync(
                RejoinInstance.InstanceId(cluster.Id, member.Key),
                DurableNames.RejoinInstance,
                request,
                client,
                cancellationToken
            );
        }

        if (state.LastRecovery is not { } last || primary.Snapshot.IsReadOnly)
        {
            return;
        }
        foreach (var replica in topology.Members.Values.Where(m => IsLeftBehind(m, topology, primary)))
        {
            var request = new RejoinRequest(
                new FencingToken(cluster.Id, last.Uid, state.Epoch),
                replica.Key,
                primary.Key
            )
            {
                IsReplica = true,
            };
            await starts.StartAsync(
                RejoinInstance.InstanceId(cluster.Id, replica.Key),
                DurableNames.RejoinInstance,
                request,
                client,
                cancellationToken,
                ReplicaAgain
            );
        }
    }

    /// <summary>Whether a replica still belongs to a primary that has lost its role. One that was detached, or is under maintenance, is so on purpose.</summary>
    internal static bool IsLeftBehind(ClusterMember member, ClusterTopology topology, ClusterMember primary)
    {
        if (
            member
            is not {
                IsLastCheckValid: true,
                IsDemoted: false,
                InMaintenance: false,
                Snapshot: { IsMultiSource: false, GroupName.Length: 0, Replication: { IsDetached: false } channel }
            }
        )
        {
            return false;
        }
        if (member.Key == primary.Key || topology.IsDescendantOf(member.Key, primary.Key))
        {
            return false;
        }
        return topology.SourceOf(member.Key) is { } source
            ? source.IsDemoted
            : !channel.IsConnected && member.Downtime?.Reason == Downtime.LostInRecovery;
    }

    // Somebody else has made it a replica and then the primary: no rejoin would ever end its demotion.
    private async Task AcceptPromotedAsync(
        ClusterTopology topology,
        ClusterState state,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        foreach (var demoted in state.Demoted.Where(returned.Contains))
        {
            if (
                topology.Members.GetValueOrDefault(demoted.Key)
                    is { IsLastCheckValid: true, Snapshot: { IsReplica: false, IsReadOnly: false } }
                && starts.May($"promoted:{demoted.Key}")
            )
            {
                await cluster.SignalAsync(
                    client,
                    ClusterOperations.ReportRejoin,
                    new RejoinReport(demoted.Key, "", ""),
                    cancellationToken
                );
            }
        }
    }

    private bool MayRejoin(DemotedInstance demoted, ClusterMember member, ClusterMember primary)
    {
        // What it alone has does not stand in the way of one that is set back: that is counted there.
        var setBack = engines.For(member.Key).SetBack;
        // A candidate that died while it was promoted was last seen as a replica, and may be a primary on its disk.
        var mayBePrimary = !member.Snapshot.IsReplica || !member.IsLastCheckValid;
        if (
            mayBePrimary
            && !demoted.AwaitsDecision
            && setBack is not null
            && setBack.WhyNot(member.Key) is null
            && (
                member.IsLastCheckValid
                || demoted.IsBegun
                || demoted.ApprovalUid.Length > 0
                || setBack.BringsBackWhatIsDown
            )
        )
        {
            return true;
        }
        // It is seen, and kept as it is until somebody has decided.
        if (
            demoted.AwaitsDecision
            && (demoted.FilteredBy is not null || member.Snapshot.Condition?.State == ServerState.Fenced)
        )
        {
            return false;
        }
        if (demoted is { FilteredBy: not null, ApprovalUid.Length: > 0 })
        {
            return member.IsLastCheckValid;
        }
        // Somebody may have dealt with the transactions that it had alone.
        return member.IsLastCheckValid
            && (
                !demoted.IsInvalidated
                || ErrantTransactions.AreDealtWith(member.Snapshot, primary.Snapshot, demoted.PromotedAt)
            );
    }
}
