using Ham4Db.Core;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>Points one replica at its new source.</summary>
public sealed class ReplicaMover(
    EpochSessionFactory guard,
    EngineRegistry engines,
    BinlogPositionMap place,
    AcknowledgerRescue rescue,
    ReplicaStart start,
    RecoveryTimeline timeline,
    TimeProvider time
)
{
    // The cluster can have no other recovery meanwhile, and its new primary may be the next to die.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    /// <summary>Carries a step out. A second run leaves a replica alone that follows the new source.</summary>
    /// <param name="ticket">The right to change the cluster.</param>
    /// <param name="step">The step; its source is the new one.</param>
    /// <param name="whyNotMove">Returns why the replica must not be moved, or null if it may.</param>
    /// <param name="mayComeLater">One that does not stop soon, because a report has locked its tables or it has much to apply, is left to <see cref="RejoinReplica"/>.</param>
    /// <param name="cancellationToken">Stops the move.</param>
    /// <param name="go">Gets the open session, and says whether and when to move; null for at once.</param>
    public async Task<MoveResult> MoveAsync(
        EpochTicket ticket,
        PlanStep step,
        Func<IUncheckedSession, Task<string?>>? whyNotMove,
        bool mayComeLater,
        CancellationToken cancellationToken,
        Func<EpochSession, Task<bool>>? go = null
    )
    {
        Invariant.Assert(step.Source != step.Target, "A replica is never pointed at itself.");
        using var patience = new Deadline(mayComeLater ? Patience : Timeout.InfiniteTimeSpan, time, cancellationToken);
        try
        {
            await using var replica = await guard.OpenAsync(ticket, step.Target, cancellationToken);
            var begun = await timeline.BegunAsync(ticket, RecoveryTimeline.Repoint, cancellationToken);
            if (go is not null && !await go(replica))
            {
                return new MoveResult($"{step.Target} was not moved.", IsLost: false);
            }
            if (whyNotMove is not null && await whyNotMove(replica.Session) is { } reason)
            {
                return new MoveResult(reason, IsLost: false);
            }
            try
            {
                var moving = replica.ChangeAsync(
                    RecoveryTimeline.Repoint,
                    step.Description,
                    session =>
                        MoveAsync(
                            ticket,
                            session,
                            step,
                            isRepeated: begun.Contains(step.Target),
                            patience.Token,
                            cancellationToken
                        ),
                    cancellationToken
                );
                await Task.WhenAll(moving, rescue.WatchAsync(moving, replica, ticket, step, cancellationToken));
                return MoveResult.Moved;
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                return new MoveResult(
                    $"{step.Target} does not follow {step.Source} yet: its applier did not stop within {Patience.TotalSeconds:F0} s, because of a lock or an apply backlog. It will be repointed as soon as possible.",
                    IsLost: false
                );
            }
            catch (InstanceOperationException exception) when (exception.MayStillHappen)
            {
                return new MoveResult(Explain(step, exception), IsLost: false);
            }
            catch (InstanceOperationException exception)
            {
                return new MoveResult(
                    Explain(step, exception),
                    IsLost: !await WaitsForSourceAsync(replica.Session, step, cancellationToken)
                );
            }
        }
        catch (Exception exception)
            when (exception is InstanceUnreachableException or InstanceOperationException or RecoveryStoppedException)
        {
            var isRequestLost =
                mayComeLater && exception is InstanceUnreachableException { Failure.Kind: ProbeFailureKind.Timeout };
            return isRequestLost && await TryAgainAsync(ticket, step, whyNotMove, cancellationToken)
                ? MoveResult.Moved
                : new MoveResult(Explain(step, exception), IsLost: true);
        }
    }

    // Commits may be waiting for this replica, and the reconciler runs only after the recovery.
    private async Task<bool> TryAgainAsync(
        EpochTicket ticket,
        PlanStep step,
        Func<IUncheckedSession, Task<string?>>? whyNotMove,
        CancellationToken cancellationToken
    )
    {
        var outcome = await engines.For(step.Target).ProbeAsync(step.Target, FailoverTimeouts.Probe, cancellationToken);
        if (outcome.Snapshot?.Replication is null)
        {
            return false;
        }

        using var patience = new Deadline(ProbeTimeouts.Patient, time, cancellationToken);
        try
        {
            await using var replica = await guard.ReplaceAsync(ticket, step.Target, cancellationToken);
            if (whyNotMove is not null && await whyNotMove(replica.Session) is not null)
            {
                return false;
            }

            await replica.ChangeAsync(
                RecoveryTimeline.Repoint,
                step.Description,
                session => MoveAsync(ticket, session, step, isRepeated: true, patience.Token, cancellationToken),
                cancellationToken
            );
            return true;
        }
        catch (Exception exception)
            when (!cancellationToken.IsCancellationRequested
                && exception
                    is InstanceUnreachableException
                        or InstanceOperationException
                        or RecoveryStoppedException
                        or OperationCanceledException
            )
        {
            return false;
        }
    }

    private async Task MoveAsync(
        EpochTicket ticket,
        IInstanceSession session,
        PlanStep step,
        bool isRepeated,
        CancellationToken untilItStands,
        CancellationToken cancellationToken
    )
    {
        // A second change of the source would discard commits that the replica has acknowledged since the first.
        if (isRepeated && (await session.ProbeAsync(cancellationToken)).Replication?.Source == step.Source)
        {
            await SetReplicaSideAsync(session, step, cancellationToken);
            await start.RunAsync(session, step.Source!.Value, cancellationToken);
            return;
        }

        if (step.Positioning != Positioning.Gtid)
        {
            await SetReplicaSideAsync(session, step, cancellationToken);
            await place.MoveAsync(ticket, session, step.Source!.Value, untilItStands, cancellationToken);
            return;
        }

        var change = new SourceChange(step.Source!.Value)
        {
            Acknowledges = step.Acknowledges,
            StopDeadline = untilItStands,
        };
        await Repointing.RunAsync(session, change, cancellationToken);
        await start.RunAsync(session, step.Source.Value, cancellationToken);
    }

    // One that follows a source which died an instant ago lacks nothing but that source: it is a candidate like any other when that is recovered.
    private async Task<bool> WaitsForSourceAsync(
        IUncheckedSession session,
        PlanStep step,
        CancellationToken cancellationToken
    )
    {
        var source = step.Source!.Value;
        var status = (await session.ProbeAsync(cancellationToken)).Replication;
        if (status is not { Applier: ReplicationThreadState.Running } || status.Source != source)
        {
            return false;
        }
        if (status.IsRunning)
        {
            return true;
        }
        return (status.Receiver == ReplicationThreadState.Other || status.IsFailingToConnect)
            && !(await engines.For(source).PingAsync(source, ProbeTimeouts.Patient, cancellationToken)).IsAlive;
    }

    private static Task SetReplicaSideAsync(
        IInstanceSession session,
        PlanStep step,
        CancellationToken cancellationToken
    ) =>
        step.Acknowledges is { } acknowledges
            ? session.SetSemiSyncReplicaAsync(acknowledges, cancellationToken)
            : Task.CompletedTask;

    private static string Explain(PlanStep step, Exception exception) =>
        $"{step.Target} does not follow {step.Source}: {exception.Message}";
}
