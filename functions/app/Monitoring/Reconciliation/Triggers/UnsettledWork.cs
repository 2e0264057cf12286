using Ham4Db.Core.Planning;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Resumes a change of the primary that ended in doubt, until it is completed, undone or obsolete.</summary>
public sealed class UnsettledWork(
    MonitoredCluster cluster,
    StartThrottle starts,
    FleetStore store,
    GlobalSwitchCache globalSwitch,
    Ham4DbOptions options,
    TimeProvider time
)
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(10);

    private Attempts _attempts = new("", Count: 0, LastAt: 0);

    /// <summary>Starts the recovery again if it can now get further than before.</summary>
    /// <returns>Whether it was started.</returns>
    public async Task<bool> TryResumeAsync(
        ClusterTopology topology,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        if (cluster.State.ActiveRecovery is not null || cluster.State.FindUnsettled() is not { } unsettled)
        {
            return false;
        }

        var recovery = unsettled.Recovery;
        if (!IsDue(recovery.Uid, topology) || !await IsAllowedAsync(topology, cancellationToken))
        {
            return false;
        }

        var steps = await store.Steps.ListAsync(recovery.Uid, cancellationToken);
        var interrupted = PromotionOutcomes.Describe(cluster.State, topology, recovery.Plan!, steps);

        // Without the shared store, the timeline has only the steps that this host wrote.
        var isKnown = store.DetachedSince is null || interrupted.Promoted.Count > 0 || !recovery.IsAbandoned;
        var course = isKnown ? interrupted.Judge() : PromotionCourse.Wait;

        // OrphanedWork gives the role back without running a recovery that has outlived its managers.
        var isLeftToOrphanedWork =
            recovery.IsAbandoned
            && course == PromotionCourse.Undo
            && OrphanedWork.MayReturnRole(cluster.State, topology);
        if (course == PromotionCourse.Wait || isLeftToOrphanedWork)
        {
            return false;
        }

        var request = unsettled.Request with
        {
            Uid = recovery.Uid,
            IsResumed = true,
            IsUndone = course == PromotionCourse.Undo,
            TakesOverFrom = "",
            SeenBy = "",
        };
        var id = RecoverCluster.InstanceId(cluster.Id, cluster.State.Generation);
        var isStarted = await starts.StartAsync(
            id,
            DurableNames.RecoverCluster,
            request,
            client,
            cancellationToken,
            every: TimeSpan.Zero
        );
        if (isStarted)
        {
            _attempts = _attempts with { Count = _attempts.Count + 1, LastAt = time.GetTimestamp() };
            var message = $"Recovery {recovery.Uid} left the cluster without a primary, and is resumed.";
            await cluster.AuditAsync("resume-recovery", recovery.Failed, message, cancellationToken);
        }

        return isStarted;
    }

    // The backoff starts again when a member comes or goes, because that can change the outcome.
    private bool IsDue(string uid, ClusterTopology topology)
    {
        var responding = topology.Members.Values.Where(member => member.IsLastCheckValid).Select(member => member.Key);
        var situation = $"{uid} {string.Join(' ', responding)}";
        if (_attempts.Situation != situation)
        {
            _attempts = new Attempts(situation, Count: 0, LastAt: 0);
        }

        return _attempts.Count == 0
            || time.GetElapsedTime(_attempts.LastAt) >= BackOff.After(_attempts.Count, FirstPause, LongestPause);
    }

    private async Task<bool> IsAllowedAsync(ClusterTopology topology, CancellationToken cancellationToken)
    {
        var everywhere = await globalSwitch.ReadAsync(cancellationToken);
        return !everywhere.AreRecoveriesDisabled
            && !cluster.State.AreRecoveriesDisabled
            && !ObserveOnly.Applies(options, topology);
    }

    private sealed record Attempts(string Situation, int Count, long LastAt);
}
