using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>
/// Without the shared store, every manager monitors every cluster. The one that had the cluster before goes first, or
/// each of them would open the same recovery and run its hooks. The locks on the servers keep such a race safe.
/// </summary>
public sealed class OwnerPrecedence(
    MonitoredCluster cluster,
    FleetStore store,
    AlertPrecedence alerts,
    Ham4DbOptions options,
    TimeProvider time
)
{
    private static readonly TimeSpan HeadStart = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan SameOccasion = TimeSpan.FromSeconds(30);

    // Longer than the failover of a silent primary with the default tolerance.
    private static readonly TimeSpan AlertDelay = TimeSpan.FromSeconds(20);

    private readonly DateTimeOffset? _takenWithoutStore = store.DetachedSince;
    private readonly long _takenAt = time.GetTimestamp();
    private DateTimeOffset _dueSince;
    private bool _hasActed;

    /// <summary>Whether the other manager is expected to raise the alerts, so that one failure pages once.</summary>
    public bool LeavesAlerts =>
        IsDeputy
        && (
            (HasReceivers && alerts.IsLeftToAnother(cluster.Id))
            || (!_hasActed && time.GetElapsedTime(_takenAt) < AlertDelay)
        );

    /// <summary>Whether this manager monitors the cluster only because it cannot reach the shared store.</summary>
    public bool IsDeputy => _takenWithoutStore is not null && _takenWithoutStore == store.DetachedSince;

    private bool HasReceivers => options.Webhooks.Count > 0 || options.RunProcessHooks;

    /// <summary>Notes that this manager has started a recovery, and so has to report its cause.</summary>
    public void NoteRecovery() => _hasActed = true;

    /// <summary>Whether a recovery must wait for the end of the other manager's head start.</summary>
    public bool Yields(RecoveryRequest request)
    {
        // This manager has noticed an outage later, so its tolerance ends later anyway.
        if (!IsDeputy || request.Outage is not null)
        {
            return false;
        }

        var now = time.GetSteadyNow();
        if (now - _dueSince > SameOccasion)
        {
            _dueSince = now;
        }

        if (now - _dueSince >= HeadStart)
        {
            return false;
        }

        cluster.Instances.GetValueOrDefault(request.Primary)?.LookAgain(now);
        return true;
    }
}
