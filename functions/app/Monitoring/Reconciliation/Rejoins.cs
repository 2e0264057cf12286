using Ham4Db.Core.Gtid;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Reconciliation;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Decisions;

namespace Ham4Db.Functions.Monitoring;

/// <summary>The repairs that complete a change of the primary: for former primaries, and for replicas that missed it.</summary>
public sealed class Rejoins(
    MonitoredCluster cluster,
    StartThrottle starts,
    EngineRegistry engines,
    ReturnedReplicas returned
)
{
    // What kept a replica from following may have gone, and commits may be waiting for it.
    private static readonly TimeSpan FirstReplicaPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestReplicaPause = TimeSpan.FromSeconds(20);

    // Each search writes WAL itself, which would prompt the next one forever.
    private static readonly TimeSpan LateCommitSearch = TimeSpan.FromMinutes(10);

    // The recovery under which each member was last tried, and how often.
    private readonly Dictionary<InstanceKey, (string Uid, int Count)> _attempts = [];

    /// <summary>Starts the rejoin of a member, unless it is running or waits for an operator.</summary>
    public async Task StartAsync(
        Difference difference,
        ClusterTopology topology,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        var member = topology.Members[difference.Instance];
        var isReplica = difference.Kind == DifferenceKind.LeftBehind;
        var uid = isReplica ? cluster.State.LastRecovery?.Uid : FindDemotion(member, topology.Primary!)?.RecoveryUid;
        // While a promotion is in doubt, its candidate only looks like the primary.
        if (uid is null || member.IsRebuilding || cluster.State.FindUnsettled() is not null)
        {
            return;
        }

        var ticket = new EpochTicket(cluster.Id, uid, cluster.State.Epoch);
        var attempts = _attempts.TryGetValue(member.Key, out var last) && last.Uid == uid ? last.Count : 0;
        var isStarted = await starts.StartAsync(
            RejoinInstance.InstanceId(cluster.Id, member.Key, cluster.State.Generation),
            DurableNames.RejoinInstance,
            new RejoinRequest(ticket, member.Key, topology.Primary!.Key)
            {
                IsReplica = isReplica,
                Generation = cluster.State.Generation,
            },
            client,
            cancellationToken,
            isReplica && attempts > 0 ? BackOff.After(attempts, FirstReplicaPause, LongestReplicaPause) : null
        );
        if (isStarted)
        {
            _attempts[member.Key] = (uid, attempts + 1);
        }
    }

    /// <summary>Ends the demotion of a server that an operator or another manager has made a replica and then the primary.</summary>
    public async Task AcceptPromotedAsync(
        ClusterTopology topology,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        var state = cluster.State;
        returned.Note(topology, state);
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

    private DemotedInstance? FindDemotion(ClusterMember member, ClusterMember primary) =>
        cluster.State.Demoted.FirstOrDefault(demoted =>
            demoted.Matches(member.Snapshot)
            && !demoted.IsReplacedBy(member.Snapshot)
            && MayRejoin(demoted, member, primary)
        );

    // Clients can still commit on a primary that a switchover left running. The rejoin finds and reports their commits.
    private bool MayHaveLateCommits(DemotedInstance demoted, InstanceSnapshot old) =>
        cluster.State.LastRecovery is { Plan: { Loss.Correction: null } plan } recovery
        && recovery.Uid == demoted.RecoveryUid
        && old.SeenAt - demoted.At < LateCommitSearch
        && SwitchoverRules.BlocksCommits(plan)
        && old is { IsReplica: false, GtidKind: GtidKind.Wal }
        && demoted is { AwaitsDecision: false, ErrantGtidSet: { Length: > 0 } examined }
        && WalSet.Parse(old.ExecutedGtidSet).End > WalSet.Parse(examined).End;

    private bool MayRejoin(DemotedInstance demoted, ClusterMember member, ClusterMember primary)
    {
        // What it alone has does not stand in the way of one that is set back: that is counted there.
        var setBack = engines.For(member.Key).SetBack;
        if (setBack is not null && setBack.WhyNot(member.Key) is null)
        {
            // A candidate that died while it was promoted was last seen as a replica, and may be a primary on its disk.
            var follows = member is { IsLastCheckValid: true, Snapshot.Replication.IsRunning: true };
            if (!follows && !demoted.AwaitsDecision)
            {
                return true;
            }

            // An operator may start a fenced server to inspect its data. It runs in recovery and accepts no writes.
            if (member.Snapshot is { IsSuperReadOnly: true, IsReplica: false })
            {
                return false;
            }
        }
        // Another restart would hide that it has skipped transactions, so only its rebuild ends this.
        if (demoted is { AwaitsDecision: true, WasProtected: true, Key.Engine: DatabaseEngine.MySql })
        {
            return false;
        }

        // It is left as it is until an operator has decided.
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
        // An operator may have dealt with its errant transactions.
        return member.IsLastCheckValid
            && (
                !demoted.IsInvalidated
                || MayHaveLateCommits(demoted, member.Snapshot)
                || ErrantTransactions.AreDealtWith(member.Snapshot, primary.Snapshot, demoted.PromotedAt)
            );
    }
}
