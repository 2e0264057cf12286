using Ham4Db.Core.Ports;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Publishing;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// The steps of a failover, in order. They form two activities, and each can run twice. <see cref="FailoverFlow"/> calls
/// them durably, and calls <see cref="UndoFailover"/> if no server was promoted.
/// </summary>
public sealed class FailoverProtocol(
    PrimaryLock primaryLock,
    FailureCheck failure,
    PrimaryIsolation isolation,
    RouterReach routers,
    FailoverPlanning planning,
    PromotionChecks checks,
    PromotionOutcomes promotions,
    PrimaryAnnouncer announcer,
    WriteFence fence,
    RepointReplicas replicas,
    CommitLockRelease commitLock,
    EngineRegistry engines,
    EpochSessionFactory sessions,
    RecoveryTimeline timeline,
    FleetStore store,
    BackgroundTasks background
)
{
    // A second try takes much less time than an undo and a new recovery.
    private const int Tries = 2;

    /// <summary>Ends the old primary's commits, and chooses its successor. All of this can be undone.</summary>
    [Function(DurableNames.PrepareFailover)]
    public async Task<PreparedRecovery> PrepareAsync([ActivityTrigger] RecoveryStepInput input, FunctionContext context)
    {
        var cancellationToken = context.CancellationToken;

        // 1. Lock a majority of the servers, so that no other manager changes the primary.
        await using var claim = primaryLock.Begin(
            input.Ticket,
            [input.Request.Primary],
            cancellationToken,
            input.Request.LockQuorum,
            isFirstStep: true
        );

        // 2. Confirm the failure, because the monitor's evidence is older than the lock.
        (input, var seen, var refusal) = await failure.RunAsync(input, claim, context);
        if (refusal is not null)
        {
            return refusal;
        }

        try
        {
            for (var attempt = 1; ; attempt++)
            {
                var unreached = routers.FindUnreachedAsync(
                    seen.Topology,
                    FailoverTimeouts.RouterReach,
                    cancellationToken
                );

                // 3. Isolate the old primary, so that the replicas' positions are final.
                var isolated = await isolation.RunAsync(input, seen, cancellationToken);
                if (isolated.Fence.Outcome == StepOutcome.NotDone)
                {
                    return seen.Refuse(isolated.Fence.Reason);
                }

                // 4. Choose the candidate. The orchestration stores this plan together with the old primary's demotion.
                var (prepared, canIsolateMore) = await planning.FinishAsync(
                    input,
                    seen,
                    isolated,
                    unreached,
                    cancellationToken
                );
                if (!canIsolateMore || attempt == Tries)
                {
                    return prepared;
                }

                seen = seen with { HasIsolated = true };
            }
        }
        catch (RecoveryStoppedException exception)
        {
            return seen.Refuse(exception.Message);
        }
    }

    /// <summary>Executes the stored plan. After a lost connection, a second try finds out what the first one did.</summary>
    [Function(DurableNames.PromoteCandidate)]
    public async Task<PromotionResult> PromoteAsync([ActivityTrigger] RecoveryStepInput input, FunctionContext context)
    {
        var cancellationToken = context.CancellationToken;
        InstanceKey[] doubtful = [input.Plan!.OldPrimary, .. input.Plan.LostReplicas.Select(v => v.Instance)];
        await promotions.PresumeLostStepsAsync(input, cancellationToken);
        for (var attempt = 1; ; attempt++)
        {
            // 5. Lock the servers again, because another manager may be continuing this recovery.
            await using var claim = primaryLock.Begin(
                input.Ticket,
                doubtful,
                cancellationToken,
                input.Request.LockQuorum
            );
            try
            {
                var xid = await MakePrimaryAsync(input, claim, cancellationToken);
                return await RestoreCommitsAsync(input, xid, context);
            }
            catch (RecoveryStoppedException exception)
            {
                return PromotionResult.Of(StepResult.NotDone(exception.Message));
            }
            catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
            {
                var isSilent = await promotions.IsStillSilentAsync(input, exception, cancellationToken);
                if (attempt == Tries || isSilent)
                {
                    return await promotions.ReportFailureAsync(input, exception.Message, isSilent, cancellationToken);
                }
            }
        }
    }

    /// <returns>The value of <see cref="PromotionResult.PromotedAtXid"/>.</returns>
    private async Task<long?> MakePrimaryAsync(
        RecoveryStepInput input,
        PrimaryClaim claim,
        CancellationToken cancellationToken
    )
    {
        var plan = input.Plan!;
        var key = plan.Candidate!.Value;
        var begun = await timeline.BegunAsync(input.Ticket, RecoveryTimeline.Promote, cancellationToken);
        var wasBegun = begun.Contains(key);
        var isDone = wasBegun && await PromotionSequence.IsDoneAsync(engines.For(key), key, cancellationToken);

        // A ping starts the watch that tells a restart of the new primary from a kill.
        var watching = engines.For(key).PingAsync(key, FailoverTimeouts.Probe, cancellationToken);

        // The primary lock comes before the candidate's, or two managers could each wait for the other's.
        // Without the store, only that lock shows whether another manager has undone the promotion.
        await (isDone && store.DetachedSince is null ? Task.CompletedTask : claim.TakenAsync());
        await using var candidate = await sessions.OpenAsync(input.Ticket, key, cancellationToken);
        await watching;
        long? xid = null;
        if (isDone)
        {
            await candidate.EnsureInChargeAsync(cancellationToken);
        }
        else
        {
            // 6. Let the candidate catch up, so that it has every acknowledged commit.
            await checks.GetReadyAsync(input, candidate, claim, wasBegun, cancellationToken);

            // 7. Look at the old primary once more, because it keeps its role if it has returned intact.
            var returned = await checks.CheckOldPrimaryAsync(input, wasBegun, cancellationToken);
            xid = await checks.CheckReplayAsync(input, candidate, returned, cancellationToken);

            // 8. Grant writes. From here on, an undo needs proof that the candidate has committed nothing.
            RestartFence.Begin(engines, background, timeline, input);
            await candidate.ChangeAsync(
                RecoveryTimeline.Promote,
                $"Promote {candidate.Key}: reset replication and make it writable.",
                session =>
                    promotions.CompleteAsync(
                        session.Key,
                        PromotionSequence.RunAsync(candidate, plan, claim, cancellationToken),
                        cancellationToken
                    ),
                cancellationToken
            );
        }

        // 9. Send the applications to the new primary.
        await announcer.PromotedAsync(input.Ticket, plan, cancellationToken);
        await fence.ResumeEventsAsync(input.Ticket, candidate, cancellationToken);
        return xid;
    }

    private async Task<PromotionResult> RestoreCommitsAsync(RecoveryStepInput input, long? xid, FunctionContext context)
    {
        var candidate = input.Plan!.Candidate!.Value;

        // 10. Repoint the replicas in this activity, because the first commit waits for one of them.
        var repointed = await TryRepointAsync(input, context);

        // 11. Release any lock that blocks commits. The orchestration then verifies a commit, and stores the new term.
        await commitLock.RunAsync(input.Ticket, candidate, context.CancellationToken);
        return PromotionResult.Promoted with
        {
            Repointed = repointed,
            PossibleLoss = await checks.FindDoubtAsync(input, context.CancellationToken),
            PromotedAtXid = xid,
        };
    }

    // If this fails, the candidate stays the primary, and an activity of its own moves the replicas.
    private async Task<RepointResult?> TryRepointAsync(RecoveryStepInput input, FunctionContext context)
    {
        try
        {
            return await replicas.RunAsync(input, context);
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            return null;
        }
    }
}
