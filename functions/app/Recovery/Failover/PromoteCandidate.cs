using Ham4Db.Core.Analysis;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.History;
using Ham4Db.Functions.Inventory;
using Ham4Db.Functions.Recovery.Fencing;
using Ham4Db.Functions.Recovery.Replicas;
using Ham4Db.Functions.Routing;
using Ham4Db.Functions.Sessions;
using Ham4Db.Functions.State.Recovery;
using Ham4Db.Functions.Store;

namespace Ham4Db.Functions.Recovery.Failover;

/// <summary>Makes the candidate of a failover the primary, and points the replicas at it.</summary>
public sealed class PromoteCandidate(
    RepointReplicas replicas,
    BackgroundTasks background,
    EngineRegistry engines,
    PrimaryLock primaryLock,
    EpochSessionFactory sessions,
    WriteFence fence,
    PrimaryAnnouncer announcer,
    TopologyReader reader,
    RecoveryTimeline timeline,
    CandidateCatchUp catchUp,
    OldPrimaryReturn oldPrimary,
    ReplayCheck replay,
    LateArrivals late,
    CommitLockRelease commitLock,
    PromotionOutcomes promotions,
    SilentCandidates silent,
    FleetStore store,
    TimeProvider time
)
{
    // After a lost connection, a second try finds out whether the first one took effect.
    private const int Tries = 2;

    /// <summary>Runs the activity. A second run finds the candidate promoted and changes nothing.</summary>
    [Function(DurableNames.PromoteCandidate)]
    public async Task<PromotionResult> RunAsync([ActivityTrigger] RecoveryStepInput input, FunctionContext context)
    {
        var cancellationToken = context.CancellationToken;
        InstanceKey[] doubtful = [input.Plan!.OldPrimary, .. input.Plan.LostReplicas.Select(v => v.Instance)];
        await promotions.PresumeLostStepsAsync(input, cancellationToken);
        for (var attempt = 1; ; attempt++)
        {
            await using var claim = primaryLock.Begin(
                input.Ticket,
                doubtful,
                cancellationToken,
                input.Request.LockQuorum
            );
            try
            {
                if (await silent.TryCompleteAsync(input, claim, cancellationToken) is { } completed)
                {
                    return completed;
                }

                var xid = await PromoteAsync(input, claim, cancellationToken);
                var repointed = await TryRepointAsync(input, context);
                if (repointed is not { Errors: [] } && await promotions.IsLostAloneAsync(input, cancellationToken))
                {
                    return PromotionResult.Of(
                        StepResult.Unknown($"{input.Plan.Candidate} failed before any replica could follow it.")
                    );
                }
                await commitLock.RunAsync(input.Ticket, input.Plan.Candidate!.Value, cancellationToken);
                var doubt = await replay.FindDoubtAsync(input, cancellationToken)
                    ?? await oldPrimary.FindDoubtAsync(input, cancellationToken);
                return PromotionResult.Promoted with
                {
                    Repointed = repointed,
                    PossibleLoss = doubt,
                    PromotedAtXid = xid,
                };
            }
            catch (RecoveryStoppedException exception)
            {
                return PromotionResult.Of(StepResult.NotDone(exception.Message));
            }
            catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
            {
                var isSilent = await IsStillSilentAsync(input, exception, cancellationToken);
                if (attempt == Tries || isSilent)
                {
                    return await ReportFailureAsync(input, exception.Message, isSilent, cancellationToken);
                }
            }
        }
    }

    // A second try would only wait for every timeout again.
    private async Task<bool> IsStillSilentAsync(
        RecoveryStepInput input,
        Exception failure,
        CancellationToken cancellationToken
    )
    {
        var key = input.Plan!.Candidate!.Value;
        return failure is InstanceUnreachableException { Failure.Kind: ProbeFailureKind.Timeout }
            && await engines.For(key).PingAsync(key, ProbeTimeouts.Patient, cancellationToken)
                is { Failure.Kind: ProbeFailureKind.Timeout };
    }

    // Another candidate may be tried only if this one cannot accept writes beside it.
    private async Task<PromotionResult> ReportFailureAsync(
        RecoveryStepInput input,
        string reason,
        bool isSilent,
        CancellationToken cancellationToken
    )
    {
        var candidate = input.Plan!.Candidate!.Value;
        var begun = await timeline.BegunAsync(input.Ticket, RecoveryTimeline.Promote, cancellationToken);
        var isHarmless =
            !begun.Contains(candidate)
            || (!isSilent && await promotions.AcceptsNoWritesAsync(input, candidate, cancellationToken));
        var result = isHarmless
            ? StepResult.NotDone(reason)
            : StepResult.Unknown($"{reason} The promotion of {candidate} may still complete, so no other is tried.");
        return PromotionResult.Of(result, mayTryAnother: true);
    }

    // The first commit waits for a replica to acknowledge it, so the replicas move within this activity. If that fails,
    // the candidate stays the primary and an activity of its own moves them.
    private async Task<RepointResult?> TryRepointAsync(RecoveryStepInput input, FunctionContext context)
    {
        try
        {
            return await replicas.RunAsync(await late.LeaveBehindAsync(input, context.CancellationToken), context);
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            return null;
        }
    }

    /// <returns>The value of <see cref="PromotionResult.PromotedAtXid"/>.</returns>
    private async Task<long?> PromoteAsync(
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
            await GetReadyAsync(input, candidate, claim, wasBegun, cancellationToken);
            var returned = await CheckOldPrimaryAsync(input, wasBegun, cancellationToken);
            xid = await CheckReplayAsync(input, candidate, returned, cancellationToken);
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

        await announcer.PromotedAsync(input.Ticket, plan, cancellationToken);
        await fence.ResumeEventsAsync(input.Ticket, candidate, cancellationToken);
        return xid;
    }

    private async Task<long?> CheckReplayAsync(
        RecoveryStepInput input,
        EpochSession candidate,
        ReturnedState returned,
        CancellationToken cancellationToken
    )
    {
        if (candidate.Key.Engine != DatabaseEngine.PostgreSql)
        {
            return null;
        }

        var snapshot = await candidate.Session.ProbeAsync(cancellationToken);
        if (returned == ReturnedState.Outdated || input.Request.Code == AnalysisCode.OutdatedPrimary)
        {
            await replay.RunAsync(input, snapshot, cancellationToken);
        }

        return snapshot.IsReplica ? snapshot.XidMark?.Next : null;
    }

    private async Task GetReadyAsync(
        RecoveryStepInput input,
        EpochSession candidate,
        PrimaryClaim claim,
        bool wasBegun,
        CancellationToken cancellationToken
    )
    {
        var checking = EnsureNobodyElseAsync(input, claim, wasBegun, cancellationToken);
        var snapshot = await candidate.Session.ProbeAsync(cancellationToken);
        await checking;

        // A restart can discard what the candidate had received, and with it the proof on which the plan rests.
        if (!wasBegun && input.Plan!.HasRestarted(snapshot))
        {
            throw new InstanceOperationException($"{candidate.Key} has restarted since the plan was made.");
        }

        // A candidate without a source has caught up already, in a run whose process died while it promoted.
        if (snapshot.IsReplica)
        {
            await CatchUpAsync(input, candidate, snapshot, cancellationToken);
        }
        else if (!wasBegun)
        {
            throw new RecoverySupersededException(
                $"{candidate.Key} no longer has a source: another operator reset its replication. Nothing was promoted."
            );
        }
    }

    private async Task CatchUpAsync(
        RecoveryStepInput input,
        EpochSession candidate,
        InstanceSnapshot snapshot,
        CancellationToken cancellationToken
    )
    {
        using var caughtUp = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var returning = input.Request.ReplacesLiving ? null : oldPrimary.WaitAsync(input, caughtUp.Token);
        try
        {
            var watch = new SilenceWatch(engines.For(candidate.Key), candidate.Key, time);
            await watch.RunAsync(
                token => catchUp.RunAsync(input, candidate, snapshot, ThrowIfReturned, token),
                cancellationToken
            );
            ThrowIfReturned();
        }
        finally
        {
            await caughtUp.CancelAsync();
        }

        void ThrowIfReturned()
        {
            if (returning is { IsCompletedSuccessfully: true })
            {
                throw KeepsRole(input.Plan!.OldPrimary);
            }
        }
    }

    // Another manager may have held the locks since the plan was made.
    private async Task EnsureNobodyElseAsync(
        RecoveryStepInput input,
        PrimaryClaim claim,
        bool wasBegun,
        CancellationToken cancellationToken
    )
    {
        var plan = input.Plan!;
        IReadOnlyList<InstanceKey> own = wasBegun
            ? [plan.Candidate!.Value, .. input.FailedCandidates]
            : input.FailedCandidates;

        // A resumed promotion may follow a long pause, in which replicas that were silent have returned.
        var asked = wasBegun ? claim.Living.Union(input.Request.Replicas) : claim.Living;
        var topology = await reader.LookAsync(input.Ticket.ClusterId, asked, FailoverTimeouts.Probe, cancellationToken);
        if (ForeignPromotion.Find(topology, plan, input.Request.Replicas, own) is { } succession)
        {
            throw new RecoverySupersededException($"{succession.Reason} {plan.Candidate} was not promoted.");
        }

        if (wasBegun)
        {
            await late.EnsureHarmlessAsync(input, topology, cancellationToken);
        }
    }

    // The old primary may have returned since it was found dead, especially before a second run.
    private async Task<ReturnedState> CheckOldPrimaryAsync(
        RecoveryStepInput input,
        bool wasBegun,
        CancellationToken cancellationToken
    )
    {
        var old = input.Plan!.OldPrimary;
        var answer = await oldPrimary.PingAsync(input.Request, input.PreparedBy, cancellationToken);
        var state =
            answer.IsWritable is null || input.Request.ReplacesLiving
                ? ReturnedState.Unknown
                : await oldPrimary.ExamineAsync(input, cancellationToken);
        if (state == ReturnedState.Intact && answer.IsWritable == false && !wasBegun)
        {
            throw KeepsRole(old);
        }

        if (answer is { IsAlive: true, IsWritable: null } && !input.Request.ReplacesLiving)
        {
            throw new PromotionUnsafeException(
                $"{old} responds again and may accept writes ({answer.Failure?.Message}); no replica was promoted."
            );
        }

        if (answer.IsWritable != true)
        {
            return state;
        }

        if (!input.Request.ReplacesLiving && state != ReturnedState.Outdated)
        {
            throw new PromotionUnsafeException($"{old} responds again and accepts writes; no replica was promoted.");
        }

        await using var returned = await sessions.OpenAsync(input.Ticket, old, cancellationToken);
        await fence.CloseGivenUpAsync(
            input.Ticket,
            returned,
            $"{old} is back and writable: make it read-only before another is promoted.",
            cancellationToken
        );
        return state;
    }

    private static PromotionUnsafeException KeepsRole(InstanceKey old) =>
        new($"{old} responds again and has every transaction, so it keeps its role; no replica was promoted.");
}
