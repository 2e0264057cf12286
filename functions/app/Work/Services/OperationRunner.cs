using Ham4Db.Core.Planning;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>
/// Starts operations and recoveries, and says what became of them. What is accepted is written before it is started, and the cluster's entity opens it once: a caller
/// that does not know whether a start has come through starts it again with the same id, and changes nothing.
/// </summary>
internal sealed class OperationRunner(FleetStore store, Audit audit, RequestLimit requests, TimeProvider time)
{
    // Longer than it takes to start an orchestration; after that it was not started.
    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan LettingGo = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan RepairTime = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan Recheck = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>Accepts and starts something.</summary>
    /// <param name="wanted">What is to be done.</param>
    /// <param name="message">It in words, for the audit.</param>
    /// <param name="caller">Who asks.</param>
    /// <param name="describeRunning">Says what runs in its place.</param>
    /// <param name="cancellationToken">Gives up; it may have been started.</param>
    /// <exception cref="OperationException">Another one runs in the cluster.</exception>
    public async Task<AcceptedOperation> StartAsync(
        AcceptedOperation wanted,
        string message,
        Caller caller,
        Func<Task<string>> describeRunning,
        CancellationToken cancellationToken
    )
    {
        var state = await store.States.GetAsync(wanted.ClusterId, cancellationToken);
        var accepted = await store.Accepted.AddAsync(
            wanted with
            {
                AcceptedAt = time.GetUtcNow(),
                Generation = state.Generation,
            },
            cancellationToken
        );
        if (accepted is not { OpenedAt: null, RefusedAt: null })
        {
            return accepted;
        }
        if (await TryStartAsync(accepted, caller.Client, cancellationToken))
        {
            await audit.WriteAsync(accepted.Kind, accepted.ClusterId, accepted.Instance, caller, message);
            return accepted;
        }

        if (await FindOwnAsync(accepted, caller.Client, cancellationToken) is not null)
        {
            return accepted;
        }
        var reason = await describeRunning();
        await store.Accepted.ChangeAsync(
            accepted.Uid,
            a => a is { OpenedAt: null } ? a with { RefusedAt = time.GetUtcNow(), Refusal = reason } : a,
            CancellationToken.None
        );
        throw new OperationException(OperationError.Conflict, reason);
    }

    /// <summary>Starts what was accepted and perhaps never started.</summary>
    /// <exception cref="OperationException">Another one runs in the cluster.</exception>
    public Task ResumeAsync(AcceptedOperation accepted, Caller caller, CancellationToken cancellationToken) =>
        StartAsync(
            accepted,
            $"{accepted.Kind} of {accepted.Instance} was requested.",
            caller,
            () =>
                Task.FromResult(
                    $"{accepted.Kind} was not started. Another operation is running on the cluster; one at a time per cluster."
                ),
            cancellationToken
        );

    /// <summary>What became of something; null when there is nothing with this id.</summary>
    public async Task<OperationRun?> FindAsync(
        string uid,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        if (await store.Accepted.FindAsync(uid, cancellationToken) is not { } accepted)
        {
            return await FindUnacceptedAsync(uid, cancellationToken);
        }
        if (await DescribeAsync(accepted, cancellationToken) is { } known)
        {
            return known;
        }
        var own = await FindOwnAsync(accepted, client, cancellationToken);
        // It may have begun and ended since it was looked at.
        accepted = await store.Accepted.FindAsync(uid, cancellationToken) ?? accepted;
        if (await DescribeAsync(accepted, cancellationToken) is { } begun)
        {
            return begun;
        }
        if (own is { IsCompleted: true })
        {
            return new OperationRun(
                accepted,
                OperationState.Failed,
                [own.FailureDetails?.ErrorMessage ?? $"The operation ended as {own.RuntimeStatus}."]
            );
        }
        return own is null && time.GetUtcNow() - accepted.AcceptedAt > StartTime
            ? new OperationRun(accepted, OperationState.Failed, ["Not started: the manager stopped. Submit it again."])
            : new OperationRun(accepted, OperationState.Accepted, []);
    }

    /// <summary>Waits until something has ended, or for a while.</summary>
    /// <param name="uid">Its id.</param>
    /// <param name="limit">How long; null until it has ended. The host may set a shorter limit.</param>
    /// <param name="client">The durable client.</param>
    /// <param name="cancellationToken">Gives up; it goes on.</param>
    public async Task<OperationRun?> WaitAsync(
        string uid,
        TimeSpan? limit,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        var start = time.GetTimestamp();
        if (limit is null || limit > requests.Longest)
        {
            limit = requests.Longest;
        }

        while (true)
        {
            var run = await FindAsync(uid, client, cancellationToken);
            if (run is null or { HasEnded: true })
            {
                return run;
            }
            var left = limit - time.GetElapsedTime(start);
            if (left <= TimeSpan.Zero)
            {
                return run;
            }
            await WaitForEndAsync(run.Accepted, left, client, cancellationToken);
        }
    }

    /// <summary>Waits for the result, for callers that have no way to answer "still running".</summary>
    /// <exception cref="OperationException">The host is about to end the request.</exception>
    public async Task<OperationRun?> WaitForResultAsync(
        string uid,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        var run = await WaitAsync(uid, limit: null, client, cancellationToken);
        return run is { HasEnded: false }
            ? throw new OperationException(
                OperationError.Conflict,
                $"The operation is still running. Do not repeat it: /api/v2/operations/{uid} shows its result."
            )
            : run;
    }

    // Who was told that an operation has ended may ask for the next before its orchestration has let go of the id.
    private async Task<bool> TryStartAsync(
        AcceptedOperation accepted,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        var start = time.GetTimestamp();
        if (accepted.Recovery?.Kind == RecoveryKind.PlannedTakeover)
        {
            await WaitForRepairAsync(accepted.ClusterId, start, cancellationToken);
        }

        var lettingGo = time.GetTimestamp();
        while (
            !await DurableStart.TryAsync(
                client,
                NameOf(accepted),
                (object?)accepted.Order ?? accepted.Recovery!,
                InstanceOf(accepted),
                cancellationToken
            )
        )
        {
            var state = await store.States.GetAsync(accepted.ClusterId, cancellationToken);
            var runs = accepted.Order is not null
                ? state.ActiveOperation is not null
                : state.ActiveRecovery is not null;
            if (accepted.Order is not null && MayWaitForRepair(state, start))
            {
                lettingGo = time.GetTimestamp();
            }
            else if (runs || time.GetElapsedTime(lettingGo) > LettingGo)
            {
                return false;
            }
            await Task.Delay(Pause, time, cancellationToken);
        }

        return true;
    }

    // A takeover supersedes a repair that outlasts this wait.
    private async Task WaitForRepairAsync(string clusterId, long start, CancellationToken cancellationToken)
    {
        while (MayWaitForRepair(await store.States.GetAsync(clusterId, cancellationToken), start))
        {
            await Task.Delay(Pause, time, cancellationToken);
        }
    }

    private bool MayWaitForRepair(ClusterState state, long start) =>
        OperationGate.IsRepair(state.ActiveOperation) && time.GetElapsedTime(start) < RepairTime;

    private static string NameOf(AcceptedOperation accepted) =>
        accepted.Order is not null ? DurableNames.OperateCluster : DurableNames.RecoverCluster;

    private static string InstanceOf(AcceptedOperation accepted) =>
        accepted.Order is not null
            ? OperateCluster.InstanceId(accepted.ClusterId, accepted.Generation)
            : RecoverCluster.InstanceId(accepted.ClusterId, accepted.Generation);

    private async Task WaitForEndAsync(
        AcceptedOperation accepted,
        TimeSpan? left,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        // Another orchestration may finish the work of one that has stalled.
        using var limit = new Deadline(left < Recheck ? left.Value : Recheck, time, cancellationToken);
        try
        {
            // Another one may run under this id by now: then there is nothing to wait for.
            if (await FindOwnAsync(accepted, client, limit.Token) is { IsCompleted: false })
            {
                await DurableWait.ForEndAsync(client, InstanceOf(accepted), time, limit.Token);
            }
            else
            {
                await Task.Delay(Pause, time, limit.Token);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The time is over.
        }
    }

    // One orchestration of a cluster follows the other under the same id: this is about the one that was started for this.
    private static async Task<OrchestrationMetadata?> FindOwnAsync(
        AcceptedOperation accepted,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        var found = await DurableWait.ReadAsync(client, InstanceOf(accepted), cancellationToken);
        var uid = accepted.Order is not null
            ? found?.ReadInputAs<OperationOrder>()?.Uid
            : found?.ReadInputAs<RecoveryRequest>()?.Uid;
        return uid == accepted.Uid ? found : null;
    }

    private async Task<OperationRun?> DescribeAsync(AcceptedOperation accepted, CancellationToken cancellationToken)
    {
        if (accepted.Refusal.Length > 0)
        {
            return new OperationRun(accepted, OperationState.Refused, [accepted.Refusal]);
        }
        if (accepted.OpenedAt is not { } openedAt)
        {
            return null;
        }
        var steps = await store.Steps.ListAsync(accepted.Uid, cancellationToken);
        if (accepted.Order is not null)
        {
            return await store.Operations.FindAsync(accepted.Uid, openedAt, cancellationToken) is { } operation
                ? OperationRun.Of(accepted, operation, steps)
                : null;
        }
        if (await store.Recoveries.FindAsync(accepted.Uid, openedAt, cancellationToken) is not { } recovery)
        {
            return null;
        }
        var active = recovery.EndedAt is null
            ? (await store.States.GetAsync(accepted.ClusterId, cancellationToken)).ActiveRecovery
            : null;
        return OperationRun.Of(accepted, active?.Uid == accepted.Uid ? active : recovery, steps);
    }

    private async Task<OperationRun?> FindUnacceptedAsync(string uid, CancellationToken cancellationToken)
    {
        if (
            await store
                .Operations.ListAsync(cancellationToken)
                .FirstOrDefaultAsync(o => o.Uid == uid, cancellationToken) is
            { } operation
        )
        {
            return OperationRun.Of(
                OperationRun.AcceptanceOf(operation),
                operation,
                await store.Steps.ListAsync(uid, cancellationToken)
            );
        }
        return await store.Recoveries.FindAsync(uid, cancellationToken) is { } recovery
            ? OperationRun.Of(
                OperationRun.AcceptanceOf(recovery),
                recovery,
                await store.Steps.ListAsync(uid, cancellationToken)
            )
            : null;
    }
}
