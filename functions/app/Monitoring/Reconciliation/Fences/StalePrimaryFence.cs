using Ham4Db.Core.Analysis;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>
/// Fences a protected primary that has restarted with stale data. Any replica that is as old as it is would acknowledge
/// its commits, so the fence waits neither for a successor nor for a recovery that is already running.
/// </summary>
public sealed class StalePrimaryFence(
    MonitoredCluster cluster,
    EngineRegistry engines,
    GlobalSwitchCache globalSwitch,
    DetachedTerm detached,
    Ham4DbOptions options
)
{
    // An operator who makes the same process writable again has accepted the loss.
    private (InstanceKey Key, DateTimeOffset? StartedAt) _fenced;

    /// <summary>Runs after each analysis, until the server has confirmed its fence.</summary>
    public async Task RunAsync(
        ClusterTopology topology,
        IReadOnlyList<Finding> findings,
        CancellationToken cancellationToken
    )
    {
        if (
            topology.Primary is not { HoldsProtectedTerm: true, IsLastCheckValid: true, Snapshot: var primary } member
            || primary.IsReadOnly
            || _fenced == (primary.Key, primary.StartedAt)
            || !findings.Any(finding => IsStale(finding, member))
            || ObserveOnly.Applies(options, topology)
        )
        {
            return;
        }

        // Downtimes and disabled recoveries show that an operator is at work, as during a planned restore.
        var everywhere = await globalSwitch.ReadAsync(cancellationToken);
        if (everywhere.AreRecoveriesDisabled || cluster.State.AreRecoveriesDisabled)
        {
            return;
        }

        // The agents' answers also show a pause that this manager has not heard of.
        if (await detached.HasMissedRestoreAsync() || ObserveOnly.Applies(options, topology))
        {
            return;
        }

        var engine = engines.For(primary.Key);
        var isFenced = await engine.TryFenceAsync(primary.Key, FailoverTimeouts.Probe, cancellationToken);
        if (!isFenced)
        {
            return;
        }

        _fenced = (primary.Key, primary.StartedAt);
        var message = $"{primary.Key} restarted with stale data and was made read-only.";
        await cluster.AuditAsync("fence-stale-primary", primary.Key, message, cancellationToken);
    }

    // A step of the server's clock can cause the finding too, but then no restart was seen and the standbys stream.
    private static bool IsStale(Finding finding, ClusterMember primary) =>
        finding is { Code: AnalysisCode.OutdatedPrimary, IsSkippable: false }
        && finding.Instance == primary.Key
        && (primary.LostAtRestart.Length > 0 || finding.Action == FindingAction.RecoverPrimary);
}
