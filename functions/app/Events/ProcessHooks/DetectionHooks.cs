using System.Collections.Concurrent;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Events;

/// <summary>Runs <c>OnFailureDetectionProcesses</c>. A detection has no timeline, so the output goes to the audit log.</summary>
public sealed class DetectionHooks(
    HookSequence sequence,
    BackgroundTasks background,
    HookShell shell,
    HookEvents events,
    FleetStore store,
    Ham4DbOptions options,
    TimeProvider time
)
{
    // Notifications should precede a recovery's own hooks, but one that hangs must not prolong the outage.
    private static readonly TimeSpan HeadStart = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    private readonly ConcurrentDictionary<string, (IReadOnlyList<Detection> Seen, Task Running)> _clusters = new(
        StringComparer.Ordinal
    );

    private bool AreConfigured => HookCatalog.Of(options, HookPoint.Detection).Count > 0;

    /// <summary>Starts the hooks of new detections, and does not wait for them.</summary>
    internal void Start(string clusterId, ClusterState state, IReadOnlyList<Detection> announced)
    {
        if (!AreConfigured)
        {
            return;
        }

        var running = announced
            .Where(detection => !ObserveOnly.Applies(options, detection.ClusterName, detection.ClusterAlias))
            .Select(detection => ObserveAsync(RunAsync(clusterId, state, detection)));
        var earlier = _clusters.GetValueOrDefault(clusterId).Running ?? Task.CompletedTask;
        _clusters[clusterId] = (state.Detections, Task.WhenAll(running.Append(earlier)));
    }

    /// <summary>Waits briefly for the hooks of the detection that an automatic recovery answers.</summary>
    internal async Task WaitAsync(RecoveryRecord recovery, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        while (AreConfigured && IsPending(recovery) && time.GetElapsedTime(started) < HeadStart)
        {
            await Task.Delay(Pause, time, cancellationToken);
        }
    }

    private async Task ObserveAsync(Task hooks)
    {
        background.Observe(hooks, HookPoint.Detection);
        await hooks.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // The monitor starts the recovery first, and registers the detection a moment later.
    private bool IsPending(RecoveryRecord recovery)
    {
        var hasRun =
            _clusters.TryGetValue(recovery.ClusterId, out var known)
            && known.Running.IsCompleted
            && known.Seen.Any(detection => detection.Instance == recovery.Failed);
        return !hasRun && recovery is { IsForced: false, NoticedAt: not null };
    }

    private async Task RunAsync(string clusterId, ClusterState state, Detection detection)
    {
        var hook = await events.OfAsync(
            HookPoint.Detection,
            clusterId,
            detection,
            detection.At,
            state,
            CancellationToken.None
        );
        await sequence.RunAsync(
            hook,
            (command, token) => Task.FromResult(AuditAsync(command, token)),
            CancellationToken.None
        );

        async Task<HookResult> AuditAsync(HookCommand command, CancellationToken cancellationToken)
        {
            var result = await shell.RunAsync(command, hook, cancellationToken);
            var type = result.IsSuccessful ? "hook" : "hook-failed";
            var record = new AuditRecord(
                time.GetUtcNow(),
                type,
                clusterId,
                detection.Instance,
                RecoveryRequest.AutomaticActor,
                result.Description
            );
            await store.Audit.AddAsync(record, cancellationToken);
            return result;
        }
    }
}
