using Ham4Db.Core.Rebuilding;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Continues abandoned rebuilds, and starts those that the policy requires.</summary>
public sealed class Rebuilds(
    MonitoredCluster cluster,
    StartThrottle starts,
    GlobalSwitchCache globalSwitch,
    Ham4DbOptions options,
    TimeProvider time
)
{
    private static readonly TimeSpan PlanAgain = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PlanWhileBlocked = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan PlanAfterChange = TimeSpan.FromSeconds(1);

    // The reconciler first tries to move a refused replica, which is much cheaper than a copy.
    private static readonly TimeSpan RefusalPatience = TimeSpan.FromSeconds(10);

    // A standby that cannot connect stays a suspect for as long as that lasts.
    private static readonly TimeSpan SuspectAgain = TimeSpan.FromMinutes(1);

    private Dictionary<InstanceKey, long> _dueSince = [];
    private string _plannedFor = "";

    /// <summary>Runs after each evaluation of the cluster.</summary>
    public async Task RunAsync(ClusterTopology topology, DurableTaskClient client, CancellationToken cancellationToken)
    {
        var state = cluster.State;
        foreach (var rebuild in state.Rebuilds.Where(rebuild => rebuild.Phase != RebuildPhase.Ended))
        {
            var id = new RebuildId(cluster.Id, rebuild.Uid, state.Generation);
            await starts.StartAsync(
                RebuildInstance.InstanceId(id),
                DurableNames.RebuildInstance,
                id,
                client,
                cancellationToken
            );
        }
        var due = FindDue(topology);
        if (due.Count == 0)
        {
            return;
        }
        var everywhere = await globalSwitch.ReadAsync(cancellationToken);
        if (!everywhere.AreRecoveriesDisabled && !ObserveOnly.Applies(options, topology))
        {
            // What refused the last plan may have ended with another rebuild or a recovery, and commits may be waiting.
            var situation = $"{state.Epoch} {state.Demoted.Count} {string.Join(' ', due.Select(m => m.Key))}";
            var again = due.Exists(member => member.IsDemoted) ? PlanAgain : SuspectAgain;
            if (topology.Primary is { IsLastCheckValid: true } && RebuildRules.LacksAcknowledger(topology))
            {
                // Commits wait for this rebuild, so it must not wait for the next regular probe.
                cluster.Instances.GetValueOrDefault(topology.Primary.Key)?.LookAgain(time.GetSteadyNow());
                again = PlanWhileBlocked;
            }

            var isStarted = await starts.StartAsync(
                $"auto-rebuild:{new DurableKey(cluster.Id, state.Generation)}",
                DurableNames.AutoRebuild,
                cluster.Id,
                client,
                cancellationToken,
                situation == _plannedFor ? again : PlanAfterChange
            );
            _plannedFor = isStarted ? situation : _plannedFor;
        }
    }

    private List<ClusterMember> FindDue(ClusterTopology topology)
    {
        var due = AutoRebuild.FindDue(cluster.State, topology, options, time.GetUtcNow()).ToList();
        if (due.Count + _dueSince.Count > 0)
        {
            _dueSince = due.DistinctBy(m => m.Key)
                .ToDictionary(m => m.Key, m => _dueSince.GetValueOrDefault(m.Key, time.GetTimestamp()));
        }

        return due.FindAll(member => member.IsDemoted || time.GetElapsedTime(_dueSince[member.Key]) >= RefusalPatience);
    }
}
