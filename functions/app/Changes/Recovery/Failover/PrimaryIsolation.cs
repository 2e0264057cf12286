using Ham4Db.Core.Analysis;
using Ham4Db.Core.Gtid;
using Ham4Db.Core.Operations;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>Keeps the old primary from acknowledging commits: by its fence, its replicas and its write lease.</summary>
public sealed class PrimaryIsolation(
    EngineRegistry engines,
    EpochSessionFactory sessions,
    OldPrimaryFence fence,
    SelfFencingWait selfFencing,
    TimeProvider time
)
{
    /// <summary>Fences the old primary and stops the receivers. If it is silent, its agent gets time to suspend it.</summary>
    internal async Task<Isolation> RunAsync(
        RecoveryStepInput input,
        FailureObservation seen,
        CancellationToken cancellationToken
    )
    {
        var receivers = new StoppedReceivers();
        var started = time.GetTimestamp();
        var fenced = await IsolateAsync(input, seen, receivers, cancellationToken);
        var wasFencedAtOnce = fenced.IsDone;
        if (fenced.Outcome != StepOutcome.NotDone && !seen.Ping.IsAlive)
        {
            fenced = await AwaitFenceAsync(input, seen, fenced, receivers, started, cancellationToken);
        }

        return new(fenced, wasFencedAtOnce, receivers);
    }

    /// <summary>Fences the old primary and stops the replicas' receivers.</summary>
    /// <returns>The result of the fence. "Not done" means that the old primary lives and refuses it.</returns>
    private async Task<StepResult> IsolateAsync(
        RecoveryStepInput input,
        FailureObservation seen,
        StoppedReceivers receivers,
        CancellationToken cancellationToken
    )
    {
        // A primary with an older state can corrupt its replicas at any moment, so they do not wait for its fence.
        var stopsFirst = !seen.Ping.IsAlive || input.Request.Code == AnalysisCode.OutdatedPrimary;
        var stopping = stopsFirst ? StopReceiversAsync(input, seen, receivers, cancellationToken) : Task.CompletedTask;
        var fencing = FenceAsync(input, seen, cancellationToken);
        var fencingFormer = fence.FenceFormerAsync(input.Ticket, seen.Plan, cancellationToken);
        await Task.WhenAll(stopping, fencing, fencingFormer);

        var fenced = await fencing;
        if (!stopsFirst && fenced.Outcome != StepOutcome.NotDone)
        {
            await StopReceiversAsync(input, seen, receivers, cancellationToken);
        }

        return fenced;
    }

    private Task<StepResult> FenceAsync(
        RecoveryStepInput input,
        FailureObservation seen,
        CancellationToken cancellationToken
    )
    {
        // A fence kills clients. Killing one that waits for disk space crashes MySQL, and damages MariaDB's binary log.
        if (input.Request.ReplacesStuck())
        {
            return Task.FromResult(StepResult.Unknown(RecoveryRecord.Unfenced(input.Request.Primary)));
        }

        return seen.Ping.IsAlive
            ? FenceLivingAsync(input, cancellationToken)
            : fence.FenceSilentAsync(input.Ticket, FenceStep(seen.Plan), seen.IsDown(input.Request), cancellationToken);
    }

    /// <summary>Waits for the agent of an unreachable primary to stop it. After any long wait the primary may be back.</summary>
    private async Task<StepResult> AwaitFenceAsync(
        RecoveryStepInput input,
        FailureObservation seen,
        StepResult fenced,
        StoppedReceivers receivers,
        long started,
        CancellationToken cancellationToken
    )
    {
        var failed = input.Request.Primary;
        var wasConfirmed = fenced.IsDone;
        fenced = await selfFencing.RunAsync(input, seen.Topology, fenced, receivers.AreAllStopped, cancellationToken);
        var hasFencedItself = fenced.IsDone && !wasConfirmed;
        if (fenced.Outcome == StepOutcome.NotDone || time.GetElapsedTime(started) < ProbeTimeouts.Patient)
        {
            return fenced;
        }

        // The wait for the agent has pinged the primary all along.
        var timeout = hasFencedItself ? FailoverTimeouts.DeadPrimary : ProbeTimeouts.Patient;
        var answer = await engines.For(failed).PingAsync(failed, timeout, cancellationToken);
        if (!answer.IsAlive)
        {
            return fenced;
        }

        return input.Request.ReplacesLiving && !input.Request.ReplacesStuck()
            ? await FenceLivingAsync(input, cancellationToken)
            : StepResult.NotDone($"{failed} responds again; no replica was promoted.");
    }

    private Task<StepResult> FenceLivingAsync(RecoveryStepInput input, CancellationToken cancellationToken)
    {
        var key = input.Request.Primary;

        // A running openGauss primary can only hand its role to a standby that streams from it, which a stale one has not.
        if (input.Request.Code == AnalysisCode.OutdatedPrimary && engines.For(key).FenceStops)
        {
            return fence.StopLivingAsync(input.Ticket, key, cancellationToken);
        }

        return fence.FenceLivingAsync(input.Ticket, key, EngineOperations.DescribeFence(key), cancellationToken);
    }

    private static PlanStep FenceStep(RecoveryPlan plan) =>
        plan.Steps.First(s => s.Kind == PlanStepKind.FenceOldPrimary && s.Target == plan.OldPrimary);

    // A receiver that is stopped already, perhaps on purpose, must not be started when the failover is undone.
    private Task StopReceiversAsync(
        RecoveryStepInput input,
        FailureObservation seen,
        StoppedReceivers receivers,
        CancellationToken cancellationToken
    )
    {
        var replicas = seen
            .Plan.Steps.Where(s => s.Kind == PlanStepKind.StopReceiver)
            .Select(s => seen.Topology.Members[s.Target])
            .Where(m => m.Snapshot.Replication?.Receiver != ReplicationThreadState.Stopped);
        return Task.WhenAll(
            replicas.Select(m => StopReceiverAsync(input, m.Key, LimitFor(m), seen, receivers, cancellationToken))
        );

        // A failover does not need a standby site, and must not wait long for one that has just failed.
        TimeSpan LimitFor(ClusterMember replica) =>
            input.Request.Site is null && !replica.SharesSiteWith(seen.Topology.Members[seen.Plan.OldPrimary])
                ? replica.Allow(ProbeTimeouts.Patient)
                : Timeout.InfiniteTimeSpan;
    }

    private async Task StopReceiverAsync(
        RecoveryStepInput input,
        InstanceKey key,
        TimeSpan limit,
        FailureObservation seen,
        StoppedReceivers receivers,
        CancellationToken cancellationToken
    )
    {
        using var deadline = new Deadline(limit, time, cancellationToken);
        try
        {
            // A session that timed out in a partition still holds its lock there.
            await using var replica = seen.HasIsolated
                ? await sessions.ReplaceAsync(input.Ticket, key, deadline.Token)
                : await sessions.OpenAsync(input.Ticket, key, deadline.Token);

            // Overwritten WAL cannot be detected after the receiver has stopped.
            if (input.Request is { Code: AnalysisCode.OutdatedPrimary, IsReverted: false })
            {
                var snapshot = await replica.Session.ProbeAsync(deadline.Token);
                if (OlderState.IsOverwritten(snapshot))
                {
                    receivers.MarkOverwritten(key);

                    // The next attempt must see that too.
                    if (!seen.Plan.IsExecutable)
                    {
                        receivers.MarkFailed(key);
                        return;
                    }
                }
            }

            await replica.ChangeAsync(
                RecoveryTimeline.StopReceiver,
                $"Stop receiving on {key}, so that its position is final.",
                session => session.StopReceiverAsync(deadline.Token),
                deadline.Token
            );
        }
        catch (Exception exception)
            when (!cancellationToken.IsCancellationRequested
                && exception is InstanceUnreachableException or InstanceOperationException or OperationCanceledException
            )
        {
            // The next probe sees the replica as it is, and the final plan is made from that.
            receivers.MarkFailed(key);
        }
    }
}

/// <summary>The result of a <see cref="PrimaryIsolation"/>.</summary>
/// <param name="Fence">The result of the fence. "Not done" forbids a promotion.</param>
/// <param name="WasFencedAtOnce">The fence did not need the write lease to expire.</param>
/// <param name="Receivers">What the replicas showed when their receivers were stopped.</param>
internal sealed record Isolation(StepResult Fence, bool WasFencedAtOnce, StoppedReceivers Receivers);
