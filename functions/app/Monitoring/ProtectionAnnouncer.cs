using Ham4Db.Core.Planning;
using Ham4Db.Core.Protection;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Events;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Tells webhooks once that a cluster has lost its protection, and once that it has it back.</summary>
public sealed class ProtectionAnnouncer(
    MonitoredCluster cluster,
    OwnerPrecedence precedence,
    HookEvents hooks,
    GlobalSwitchCache globalSwitch,
    Ham4DbOptions options,
    TimeProvider time
)
{
    private long? _lostAt;

    /// <summary>Runs after each evaluation of the cluster.</summary>
    public async Task RunAsync(
        ClusterRecord record,
        ClusterTopology topology,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        var state = cluster.State;
        var wasProtected = state.TermRevision > 0 || options.Stored.DataLossOf(topology) == DataLossPolicy.Require;
        if (
            !wasProtected
            || precedence.IsDeputy
            || !hooks.AreWanted(HookPoint.ProtectionLost, record.Name, record.Alias)
        )
        {
            return;
        }

        var now = time.GetUtcNow();
        var view = new ClusterView(record, topology, state, new Heartbeat(now, "", 0), options, now);
        var protection = StoredProtection.Of(view, await globalSwitch.ReadAsync(cancellationToken));
        var isPlanned = record.Pause is { } pause ? !pause.IsOverdue : IsPlanned(protection, topology);
        _lostAt = protection.IsProtected || isPlanned ? null : _lostAt ?? time.GetTimestamp();
        var isNews = state.IsUnprotectedAnnounced
            ? protection.IsProtected
            : _lostAt is { } since
                && time.GetElapsedTime(since) > StoredProtection.TimeToReturn
                && state.ActiveRecovery is null;
        if (isNews)
        {
            var hook = HookEvents.Of(record, protection, now);
            await cluster.SignalAsync(client, ClusterOperations.AnnounceProtection, hook, cancellationToken);
        }
    }

    private bool IsPlanned(ClusterProtection protection, ClusterTopology topology) =>
        PlannedWork.IsSettingUp(topology, options)
        || (protection.IsOnlyImpaired() && PlannedWork.HasTakenMemberOut(topology));
}
