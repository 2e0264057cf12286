using Ham4Db.Core.Gtid;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>
/// Starts a server that its agent has stopped, when a protected cluster needs its evidence to get a primary. The server
/// runs behind its fence, and accepts no writes.
/// </summary>
public sealed class FencedStarts(
    MonitoredCluster cluster,
    BackgroundTasks background,
    EngineRegistry engines,
    StartThrottle starts,
    GlobalSwitchCache globalSwitch,
    Ham4DbOptions options
)
{
    /// <summary>Runs after each evaluation of the cluster, unless a recovery is running.</summary>
    public async Task RunAsync(ClusterTopology topology, CancellationToken cancellationToken)
    {
        var state = cluster.State;
        if (state is not { Term.IsProtected: true, AreRecoveriesDisabled: false })
        {
            return;
        }

        foreach (var (key, recoveryUid) in FindNeeded(topology, state))
        {
            if (
                topology.Members.GetValueOrDefault(key)
                    is { InMaintenance: false, Downtime: null or { Reason: Downtime.LostInRecovery } } member
                && MayStart(member, topology.Members.GetValueOrDefault(state.Term.Key), topology)
                && !ObserveOnly.Applies(options, topology)
                && !(await globalSwitch.ReadAsync(cancellationToken)).AreRecoveriesDisabled
                && starts.May($"start:{key}")
            )
            {
                background.Observe(RestartFence.StartFencedAsync(engines, member.Snapshot, recoveryUid, state.Epoch));
            }
        }
    }

    private static IEnumerable<(InstanceKey Key, string RecoveryUid)> FindNeeded(
        ClusterTopology topology,
        ClusterState state
    )
    {
        // A candidate that started from a backup looks as if it had never been promoted, unless its replicas contradict that.
        if (state.FindUnsettled()?.Recovery is { Plan.Candidate: { } candidate } change)
        {
            var replicas = topology.Members.Values.Where(member =>
                member.Key != candidate && member.Key != change.Failed
            );
            return replicas.All(replica => replica.IsLastCheckValid) ? [(candidate, change.Uid)] : [];
        }

        // A former primary that was stopped for its rejoin can neither vote nor show that it has no commit of its successor.
        return
            topology.Members.GetValueOrDefault(state.Term!.Key) is { IsDemoted: false } primary
            && (!primary.IsLastCheckValid || IsFencedAsStale(topology, primary))
            ? state.Demoted.Select(demoted => (demoted.Key, demoted.RecoveryUid))
            : [];
    }

    // An openGauss standby connects to any primary that runs, so it is started only while the primary is kept down too.
    private static bool MayStart(ClusterMember member, ClusterMember? primary, ClusterTopology topology) =>
        member.Key.Engine == DatabaseEngine.OpenGauss
            ? member.IsDemoted
                && member.IsKeptDown()
                && primary?.IsKeptDown() == true
                && IsFencedAsStale(topology, primary)
            : member.RefusesConnections;

    private static bool IsFencedAsStale(ClusterTopology topology, ClusterMember primary) =>
        primary.Snapshot.IsReadOnly && OlderState.HasLostTransactions(topology, primary);
}
