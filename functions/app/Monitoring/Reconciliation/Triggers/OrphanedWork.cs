using Ham4Db.Core.Planning;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Recoveries and operations whose manager is gone.</summary>
public sealed class OrphanedWork(
    MonitoredCluster cluster,
    StartThrottle starts,
    FleetStore store,
    ManagerHeartbeats managers,
    AbandonedChange abandoned,
    ILogger<OrphanedWork> logger
)
{
    private static readonly TimeSpan TimeToDiscover = TimeSpan.FromSeconds(15);

    private string? _checkedUid;

    /// <summary>Goes on with them, or closes them.</summary>
    public async Task ResumeAsync(
        ClusterRecord record,
        ClusterTopology topology,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        await GoOnAsync(record, topology, client, cancellationToken);
        await CloseOrphanedRecoveryAsync(client, cancellationToken);
        await ReturnRoleAsync(topology, client, cancellationToken);
        await EndReplacedRecoveriesAsync(cancellationToken);
    }

    // What a manager had begun that is gone would keep the cluster from everything else. A recovery is gone on with from where it stood; who asked for an operation can ask again.
    private async Task GoOnAsync(
        ClusterRecord record,
        ClusterTopology topology,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        var isAbandoned = await abandoned.IsSwitchoverLeftAsync(topology, cancellationToken);
        if (cluster.State.Work is not { } work || !(isAbandoned || managers.IsGone(work.Manager)))
        {
            return;
        }
        if (cluster.State.ActiveRecovery?.Uid == work.Uid && work.Request is { } request)
        {
            var rest = request with { Uid = work.Uid, TakesOverFrom = work.Manager, SeenBy = "" };
            if (
                await starts.StartAsync(
                    RecoverCluster.InstanceId(cluster.Id, cluster.State.Generation),
                    DurableNames.RecoverCluster,
                    rest,
                    client,
                    cancellationToken
                )
            )
            {
                ManagerLog.GoesOn(logger, work.Manager, work.Uid, record.Name);
            }
        }
        else if (cluster.State.ActiveOperation?.Uid == work.Uid && starts.May("operation:" + work.Uid))
        {
            await cluster.SignalAsync(client, ClusterOperations.AbandonOperation, work.Uid, cancellationToken);
        }
    }

    // An orchestration that could not go on, as after an upgrade to one that takes other steps, leaves its recovery open, and that would keep the cluster from everything else.
    private async Task CloseOrphanedRecoveryAsync(DurableTaskClient client, CancellationToken cancellationToken)
    {
        if (cluster.State.ActiveRecovery is not { } active || !starts.May("look:" + active.Uid))
        {
            return;
        }
        var id = RecoverCluster.InstanceId(cluster.Id, cluster.State.Generation);
        var orchestration = await client.GetInstanceAsync(id, cancellation: cancellationToken);

        // A store that was restored without its runtime names a recovery of which no orchestration exists.
        if (!(orchestration?.IsCompleted ?? store.IsPrivate))
        {
            return;
        }
        if ((await store.States.GetAsync(cluster.Id, cancellationToken)).ActiveRecovery?.Uid != active.Uid)
        {
            return;
        }
        await cluster.SignalAsync(client, ClusterOperations.AbandonRecovery, active.Uid, cancellationToken);
    }

    // A manager without the store can open a recovery without knowing of one whose manager has died.
    private async Task EndReplacedRecoveriesAsync(CancellationToken cancellationToken)
    {
        if (store.DetachedSince is not null)
        {
            _checkedUid = null;
        }
        else if (
            cluster.State is { ActiveRecovery: null, LastRecovery: { } last }
            && last.Uid != _checkedUid
            && !store.IsPrivate
        )
        {
            await store.Recoveries.EndReplacedAsync(last, cancellationToken);
            _checkedUid = last.Uid;
        }
    }

    /// <summary>Whether the primary that an abandoned recovery demoted provably has no successor.</summary>
    internal static bool MayReturnRole(ClusterState state, ClusterTopology topology)
    {
        if (
            state is not { ActiveRecovery: null, LastRecovery: { IsAbandoned: true, EndedAt: { } end } left }
            || state.HoldsElections()
            || topology.Primary is not { IsDemoted: true } primary
        )
        {
            return false;
        }

        // A switchover has also moved replicas and changed its candidate, which only its own undo reverts.
        if (state.FindUnsettled()?.Recovery.Kind == RecoveryKind.PlannedTakeover)
        {
            return false;
        }

        var demoted = state.Demoted.Where(d => d.RecoveryUid == left.Uid).Select(d => d.Key).ToList();

        // A new store discovers the candidate a moment after it has taken the recovery from the agents.
        var isCandidateAccountedFor =
            left.Plan?.Candidate is not { } candidate
            || topology.Members.ContainsKey(candidate)
            || primary.LastChecked > end + TimeToDiscover;
        return demoted.Contains(primary.Key)
            && isCandidateAccountedFor
            && topology
                .Members.Values.Where(m => m.Key != primary.Key)
                .All(m =>
                    m.IsLastCheckValid
                        ? !topology.IsRival(m) && m.LastChecked > end
                        : m.Key != left.Plan?.Candidate && !demoted.Contains(m.Key)
                );
    }

    // A demoted primary is not recovered, so the cluster would stay without any.
    private async Task ReturnRoleAsync(
        ClusterTopology topology,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        var uid = cluster.State.LastRecovery?.Uid;
        if (MayReturnRole(cluster.State, topology) && starts.May("return:" + uid))
        {
            await cluster.SignalAsync(client, ClusterOperations.ReturnRole, uid!, cancellationToken);
        }
    }
}
