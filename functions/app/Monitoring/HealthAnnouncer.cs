using Ham4Db.Core.Health;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Events;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Tells the webhooks that ask for it when a cluster's verdict changes.</summary>
public sealed class HealthAnnouncer(
    MonitoredCluster cluster,
    OwnerPrecedence precedence,
    HookEvents hooks,
    GlobalSwitchCache globalSwitch,
    Ham4DbOptions options,
    TimeProvider time
)
{
    // The reconciler pauses during a recovery, and needs this long for what remains, such as listing a new standby.
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(5);

    private DateTimeOffset? _plannedAt;

    /// <summary>Whether a risk may be only the remainder of a recovery or of planned work, which is not worth an alert yet.</summary>
    public static bool IsSettling(HealthState health, DateTimeOffset? recoveredAt, DateTimeOffset now) =>
        health == HealthState.AtRisk && now >= recoveredAt && now < recoveredAt + Settling;

    /// <summary>Runs after each evaluation of the cluster.</summary>
    public async Task RunAsync(
        ClusterRecord record,
        ClusterTopology topology,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        // A recovery has events of its own.
        var state = cluster.State;
        if (state.ActiveRecovery is not null || !hooks.AreWanted(HookPoint.HealthChanged, record.Name, record.Alias))
        {
            return;
        }

        if (precedence.LeavesAlerts || cluster.Instances.Values.Any(instance => instance.HasTimedOutOnce))
        {
            return;
        }

        var now = time.GetUtcNow();
        var view = new ClusterView(record, topology, state, new Heartbeat(now, "", 0), options, now);
        var health = StoredHealth.Of(view, await globalSwitch.ReadAsync(cancellationToken));
        _plannedAt = PlannedWork.IsRunning(topology, options) ? now : _plannedAt;
        var isExpected =
            IsSettling(health.State, state.LastRecovery?.EndedAt, now)
            || IsSettling(health.State, _plannedAt, now)
            || (health.State == HealthState.Degraded && PlannedWork.IsResuming(topology, options));
        if (health.State != state.AnnouncedHealth && !isExpected)
        {
            var announcement = new HealthAnnouncement(health.State, HookEvents.Of(record, health, now));
            await cluster.SignalAsync(client, ClusterOperations.AnnounceHealth, announcement, cancellationToken);
        }
    }
}
