using Ham4Db.Core.Planning;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Events;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Decisions;

/// <summary>The transactional outbox of webhook events: an event is saved in one write with the change that it reports, and queued afterwards.</summary>
public sealed class ClusterOutbox(
    FleetStore store,
    HookEvents hooks,
    WebhookQueue webhooks,
    ManagerHeartbeats managers,
    AlertPrecedence precedence,
    Ham4DbOptions options,
    TimeProvider time
)
{
    private static readonly TimeSpan OutboxPatience = TimeSpan.FromSeconds(10);

    /// <summary>Whether a webhook must approve a recovery.</summary>
    public bool RequiresApproval(RecoveryRecord recovery) =>
        recovery.ClusterId != RecoveryRequest.SelfTestClusterId
        && hooks.AreWanted(HookEvents.Before(recovery.Kind), recovery.ClusterName, recovery.ClusterAlias);

    /// <summary>Whether a webhook must approve an operation.</summary>
    public async Task<bool> RequiresApprovalAsync(OperationRecord operation) =>
        await IsWantedAsync(HookPoint.PreTakePrimary, operation);

    /// <summary>The outbox with the end of a recovery.</summary>
    public async Task<IReadOnlyList<HookEvent>> AppendAsync(ClusterState state, RecoveryRecord closed)
    {
        if (
            closed.ClusterId == RecoveryRequest.SelfTestClusterId
            || IsRepeat(state.LastRecovery, closed)
            || !hooks.AreWanted(HookEvents.After(closed), closed.ClusterName, closed.ClusterAlias)
        )
        {
            return state.Outbox;
        }

        var hook = await hooks.AfterAsync(closed, state, CancellationToken.None);
        return [.. state.Outbox, hook with { IsFurtherAttempt = IsFurtherAttempt(state.LastRecovery, closed) }];
    }

    /// <summary>The outbox with the end of an operation.</summary>
    public async Task<IReadOnlyList<HookEvent>> AppendAsync(ClusterState state, OperationRecord ended) =>
        ended.Status is OperationStatus.Succeeded or OperationStatus.PartlySucceeded
        && await IsWantedAsync(HookPoint.PostTakePrimary, ended)
            ? [.. state.Outbox, await hooks.OfAsync(HookPoint.PostTakePrimary, ended, state, CancellationToken.None)]
            : state.Outbox;

    /// <summary>The outbox with failures that began or ended.</summary>
    public async Task<(IReadOnlyList<HookEvent> Outbox, IReadOnlyList<Detection> Kept)> AppendAsync(
        string clusterId,
        ClusterState state,
        IReadOnlyList<Detection> kept,
        IReadOnlyList<Detection> announced
    )
    {
        if (options.Webhooks.Count == 0)
        {
            return (state.Outbox, kept);
        }
        List<HookEvent> outbox = [.. state.Outbox];
        foreach (var detection in announced)
        {
            await AddAsync(HookPoint.Detection, kept.First(detection.IsOf), detection.At, isQuiet: false);
        }

        var now = time.GetUtcNow();
        foreach (var returned in kept.Where(d => !announced.Any(d.IsOf) && !state.Detections.Any(d.IsOf)))
        {
            await AddAsync(HookPoint.Detection, returned, now, isQuiet: true);
        }

        // A worse finding takes the place of a milder one: the instance is well only when there is none.
        var ended = state
            .Detections.Where(d => kept.All(k => k.Instance != d.Instance))
            .OrderByDescending(d => d.WasTold)
            .DistinctBy(d => d.Instance);
        foreach (var over in ended)
        {
            await AddAsync(HookPoint.DetectionEnded, over, now, isQuiet: !over.WasTold);
        }

        return (outbox, [.. kept.Select(d => announced.Any(d.IsOf) ? d with { WasTold = true } : d)]);

        async Task AddAsync(string point, Detection seen, DateTimeOffset at, bool isQuiet)
        {
            var hook = await hooks.OfAsync(
                point,
                clusterId,
                seen with
                {
                    At = at,
                },
                seen.At,
                state,
                CancellationToken.None
            );
            hook = hook with { IsQuiet = isQuiet };
            if (hooks.EndpointsOf(hook).Count > 0)
            {
                outbox.Add(hook);
            }
        }
    }

    /// <summary>Queues the events of a saved state, then takes them out of it.</summary>
    public async Task DispatchAsync(string clusterId, ClusterState decided, ClusterState before)
    {
        if (Pending(decided, before) is not { Count: > 0 } pending)
        {
            return;
        }
        foreach (var hook in pending)
        {
            await webhooks.QueueAsync(hook, CancellationToken.None);
        }
        while (true)
        {
            var (state, version) = await store.States.GetVersionedAsync(clusterId, CancellationToken.None);
            var emptied = state with { Outbox = [.. state.Outbox.Where(hook => pending.All(t => t.Id != hook.Id))] };
            if (
                emptied.Outbox.Count == state.Outbox.Count
                || await store.States.TrySaveAsync(clusterId, emptied, version, CancellationToken.None)
            )
            {
                return;
            }
        }
    }

    private async Task<bool> IsWantedAsync(string point, OperationRecord operation) =>
        options.Webhooks.Count > 0
        && operation.Request.Kind == HookEvents.TakePrimary
        && hooks.AreWanted(
            point,
            operation.ClusterName,
            (await store.Clusters.FindAsync(operation.ClusterId, CancellationToken.None))?.Alias ?? ""
        );

    // One manager reports one failed attempt for each outage of a server. An all-clear may have preceded a later outage.
    private bool IsFurtherAttempt(RecoveryRecord? before, RecoveryRecord closed)
    {
        if (closed is not { IsForced: false, IncidentId: not null })
        {
            return false;
        }

        // Several managers can complete one repair. The one that has sent the alert also sends the all-clear.
        if (closed.Status == RecoveryStatus.Succeeded)
        {
            return closed.Successor == closed.Failed && precedence.IsLeftToAnother(closed.ClusterId);
        }

        // Without the store, a recovery that seems abandoned may be running elsewhere.
        var isForOthers =
            closed.HasLostToRival()
            || (closed.IsAbandoned && store.DetachedSince is not null)
            || precedence.IsLeftToAnother(closed.ClusterId);
        var wasTold =
            before is { Status: RecoveryStatus.Failed, IsForced: false, Acknowledgement: null, IsAbandoned: false }
            && !before.HasLostToRival()
            && (before.IncidentId, before.Failed, before.NoticedAt)
                == (closed.IncidentId, closed.Failed, closed.NoticedAt);
        return isForOthers || wasTold;
    }

    // What cannot go on is tried again every now and then, as long as the trouble lasts: whoever was told why need not be told again.
    private static bool IsRepeat(RecoveryRecord? before, RecoveryRecord closed) =>
        closed
            is {
                Status: RecoveryStatus.Failed,
                IsForced: false,
                NoticedAt: not null,
                Kind: not RecoveryKind.PlannedTakeover
            }
        && before is { Status: RecoveryStatus.Failed, IsForced: false, Acknowledgement: null }
        && (before.Kind, before.Failed, before.NoticedAt) == (closed.Kind, closed.Failed, closed.NoticedAt)
        && before.Errors.SequenceEqual(closed.Errors);

    // Another manager puts on its way what it has decided, unless it was lost in between; two at once would tell it twice.
    private List<HookEvent> Pending(ClusterState decided, ClusterState before) =>
        managers.IsShared
            ?
            [
                .. decided.Outbox.Where(hook =>
                    before.Outbox.All(other => other.Id != hook.Id) || time.GetUtcNow() - hook.At > OutboxPatience
                ),
            ]
            : [.. decided.Outbox];
}
