using Ham4Db.Core.Analysis;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>
/// Replaces a cluster's entity and orchestrations when they stop advancing. It writes the store directly and terminates
/// nothing, because a message to them could be stuck too.
/// </summary>
public sealed class StalledWork(
    MonitoredCluster cluster,
    FleetStore store,
    ManagerHeartbeats managers,
    StallLimits limits,
    TimeProvider time,
    ILogger<StalledWork> logger
)
{
    private long _checkedAt = time.GetTimestamp();
    private Progress? _progress;
    private TimeSpan _stalledFor;

    /// <summary>Checks for progress, if that is due.</summary>
    public async Task CheckAsync(ClusterRecord record, DurableTaskClient client, CancellationToken cancellationToken)
    {
        var isBusy =
            _progress is not null
            || cluster.State is not { ActiveRecovery: null, ActiveOperation: null, Demoted: [] }
            || record.Findings.Any(finding => finding.Action != FindingAction.None);
        var elapsed = time.GetElapsedTime(_checkedAt);
        if (elapsed < (isBusy ? limits.BusyCheck : limits.IdleCheck))
        {
            return;
        }

        _checkedAt = time.GetTimestamp();
        var (state, version) = await store.States.GetVersionedAsync(cluster.Id, cancellationToken);
        var progress = store.DetachedSince is null ? await ReadProgressAsync(state, client, cancellationToken) : null;

        // Whatever kept this monitor from checking, such as an outage of the store, has also held up the work.
        var observed = elapsed < limits.BusyCheck * 2 ? elapsed : limits.BusyCheck * 2;
        _stalledFor = progress == _progress ? _stalledFor + observed : TimeSpan.Zero;
        _progress = progress;
        if (progress is not null && _stalledFor >= progress.Limit)
        {
            await ReplaceAsync(state, version, client, cancellationToken);
        }
    }

    private async Task<Progress?> ReadProgressAsync(
        ClusterState state,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        if (state.ActiveRecovery is { } recovery)
        {
            var limit = recovery.Kind == RecoveryKind.DeadPrimary ? limits.FailoverStep : limits.OtherStep;
            return await OfStepsAsync(recovery.Uid, limit);
        }

        var unopened = await OfInstanceAsync(RecoverCluster.InstanceId(cluster.Id, state.Generation));
        if (unopened is not null)
        {
            return unopened;
        }

        if (state.ActiveOperation is { } operation)
        {
            return await OfStepsAsync(operation.Uid, limits.OtherStep);
        }

        return await OfInstanceAsync(OperateCluster.InstanceId(cluster.Id, state.Generation)) ?? await OfRejoinAsync();

        async Task<Progress?> OfRejoinAsync()
        {
            foreach (var demoted in state.Demoted)
            {
                var rejoin = await OfInstanceAsync(
                    RejoinInstance.InstanceId(cluster.Id, demoted.Key, state.Generation)
                );
                if (rejoin is not null)
                {
                    var steps = await OfStepsAsync(demoted.RecoveryUid, limits.OtherStep);
                    return steps with { Mark = $"{rejoin.Mark} {steps.Mark}" };
                }
            }
            return null;
        }

        async Task<Progress> OfStepsAsync(string uid, TimeSpan stepLimit)
        {
            var steps = await store.Steps.ListAsync(uid, cancellationToken);
            var running = steps.Count(step => step.EndedAt is null);
            return new($"{uid} {state.Epoch} {steps.Count} {running}", running > 0 ? stepLimit : limits.BetweenSteps);
        }

        async Task<Progress?> OfInstanceAsync(string id)
        {
            var instance = await client.GetInstanceAsync(id, cancellation: cancellationToken);
            return instance is { IsCompleted: false } ? new($"{id} {instance.CreatedAt:O}", limits.Unopened) : null;
        }
    }

    private async Task ReplaceAsync(
        ClusterState stalled,
        string? version,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        var now = time.GetUtcNow();
        var next = GenerationTransitions.Advance(stalled, managers.Name, now);
        var isSaved = await store.States.TrySaveAsync(cluster.Id, next, version, cancellationToken);
        if (!isSaved)
        {
            return;
        }

        ManagerLog.Stalled(logger, cluster.Id, (int)_stalledFor.TotalSeconds);
        if ((stalled.ActiveRecovery?.Uid ?? stalled.ActiveOperation?.Uid) is { } uid)
        {
            await store.Steps.EndInterruptedAsync(uid, now, cancellationToken);
        }

        // If this process dies before the start, the recovery stalls again and is resumed then.
        if (next is { ActiveRecovery: { } active, Work.Request: { } request })
        {
            var rest = request with { Uid = active.Uid, SeenBy = "" };
            var id = RecoverCluster.InstanceId(cluster.Id, next.Generation);
            await DurableStart.TryAsync(client, DurableNames.RecoverCluster, rest, id, cancellationToken);
        }
        else if (stalled.ActiveRecovery is not null)
        {
            await store.Recoveries.SaveAsync(next.LastRecovery!, cancellationToken);
        }
        else if (stalled.ActiveOperation is not null)
        {
            await store.Operations.SaveAsync(next.LastOperation!, cancellationToken);
        }
    }

    /// <param name="Mark">Changes whenever the work advances.</param>
    /// <param name="Limit">How long it may stay the same.</param>
    private sealed record Progress(string Mark, TimeSpan Limit);
}
