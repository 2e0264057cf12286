using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Publishing;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Changes;

/// <summary>Carries out a switchover: catch-up, write stop, promotion. A failure before the promotion is undone.</summary>
public sealed class SwitchPrimary(
    EngineRegistry engines,
    PrimaryLock primaryLock,
    EpochSessionFactory sessions,
    SupersededSessions superseded,
    RepointReplicas replicas,
    SwitchoverCatchUp catchUp,
    WriteStop writeStop,
    SwitchoverUndo undo,
    SwitchoverPromotion promotion,
    PromotionOutcomes promotions,
    OldPrimaryFence oldPrimaries,
    AbsentReplicas absent,
    RejoinOldPrimary rejoin,
    RecoveryTimeline timeline,
    RouterHolds routers,
    FleetStore store,
    TimeProvider time
)
{
    private static readonly TimeSpan SiblingPatience = TimeSpan.FromMilliseconds(250);

    /// <summary>Runs the activity. A second run continues where the first one stopped, or undoes it.</summary>
    [Function(DurableNames.SwitchPrimary)]
    public async Task<PromotionResult> RunAsync([ActivityTrigger] RecoveryStepInput input, FunctionContext context)
    {
        var cancellationToken = context.CancellationToken;
        await promotions.PresumeLostStepsAsync(input, cancellationToken);
        try
        {
            if (input.Request.IsUndone)
            {
                throw new InstanceOperationException(
                    "The switchover was interrupted before its candidate was promoted."
                );
            }

            await using var claim = primaryLock.Begin(input.Ticket, doubtful: [], cancellationToken);
            await using var candidate = await sessions.OpenAsync(
                input.Ticket,
                input.Plan!.Candidate!.Value,
                cancellationToken
            );
            return await SwitchAsync(input, candidate, claim, cancellationToken);
        }
        catch (RecoveryStoppedException exception)
        {
            var demoted = await timeline.BegunAsync(input.Ticket, RecoveryTimeline.Demote, CancellationToken.None);
            var problems = await undo.RestartReceiversAsync(input);
            return new PromotionResult(
                string.Join(' ', [exception.Message, .. problems]),
                MayTryAnother: false,
                MayBeWritable: demoted.Count > 0
            );
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            // If the candidate has died, commits wait for these replicas.
            var restarting = undo.RestartReceiversAsync(input);
            var undone = await undo.RunAsync(input, exception.Message);
            return undone with { Error = string.Join(' ', [undone.Error, .. await restarting]) };
        }
        finally
        {
            await routers.ReleaseAsync(input.Ticket);
        }
    }

    private async Task<PromotionResult> SwitchAsync(
        RecoveryStepInput input,
        EpochSession candidate,
        PrimaryClaim claim,
        CancellationToken cancellationToken
    )
    {
        var steps = await store.Steps.ListAsync(input.Ticket.Uid, cancellationToken);
        var begun = steps.Select(step => step.Step).ToHashSet();
        if (begun.Contains(RecoveryTimeline.UndoDemotion))
        {
            throw new InstanceOperationException("The switchover was interrupted while it was being undone.");
        }

        var isPromoting = begun.Contains(RecoveryTimeline.Promote);

        // A successor that has restarted since is read-only, and gets its writes back like any restarted primary.
        var isPromoted =
            steps.Exists(step => step.Step == RecoveryTimeline.Promote && step.HasSucceeded())
            || (
                isPromoting
                && await PromotionSequence.IsDoneAsync(engines.For(candidate.Key), candidate.Key, cancellationToken)
            );
        if (isPromoted)
        {
            // The promotion has happened, even if another recovery is in charge by now.
            candidate.AuthorizeByLocks();
            await promotion.AnnounceAsync(input, candidate, cancellationToken);
            await absent.TurnAwayAsync(input.Ticket, input.Plan!, cancellationToken);
            return PromotionResult.Promoted;
        }

        await claim.TakenAsync();
        var siblings = new SiblingMoves(replicas, input.Ticket, input.Plan!, time, cancellationToken);
        using var hostedStore = new HostedStore(store, input, time);
        var switchover = new Switchover(input, candidate, siblings, claim, hostedStore);
        var result = PromotionResult.Promoted;
        RepointResult moved;
        try
        {
            var foreign = await undo.FindForeignPromotionAsync(
                input,
                claim,
                isPromoting ? candidate.Key : null,
                cancellationToken
            );
            if (foreign is not null)
            {
                throw new RecoverySupersededException($"{foreign.Reason} {candidate.Key} was not promoted.");
            }

            // While the candidate has its source, an earlier run may have reopened the old primary without a record.
            if (isPromoting && await HasLeftSourceAsync(candidate, cancellationToken))
            {
                await promotion.RunAsync(switchover, left: null, cancellationToken);
            }
            else
            {
                result = await HandOverAsync(switchover, begun.Contains(RecoveryTimeline.Demote), cancellationToken);
            }

            result = result with { Rejoined = await RejoinEarlyAsync(switchover, cancellationToken) };
        }
        finally
        {
            // No replica may still be moving when the moves are undone.
            moved = await siblings.EndAsync();
            timeline.EndHurry(input.Ticket);
        }

        var problems = await absent.TurnAwayAsync(input.Ticket, input.Plan!, cancellationToken);
        return result with { Repointed = moved with { Errors = [.. moved.Errors, .. problems] } };
    }

    /// <summary>Rejoins the old primary while a slow sibling still moves, because commits may be waiting for either.</summary>
    /// <returns>Null if the rejoin is left to its own activity, which follows the hooks.</returns>
    private async Task<RejoinReport?> RejoinEarlyAsync(Switchover switchover, CancellationToken cancellationToken)
    {
        var plan = switchover.Plan;
        var canAcknowledge =
            plan.Commits is { Outcome: CommitOutcome.Acknowledged }
            && plan.Steps.Any(step => step.Kind == PlanStepKind.RejoinOldPrimary)
            && (switchover.ShutsDown || plan.OldPrimary.Engine == DatabaseEngine.MySql);
        if (!canAcknowledge)
        {
            return null;
        }

        var moving = switchover.Siblings.EndAsync();
        await Task.WhenAny(moving, Task.Delay(SiblingPatience, time, cancellationToken));
        try
        {
            // The merge into a store on this cluster is a commit too, and would hold up a later rejoin.
            var canWait = moving.IsCompleted && !switchover.Store.IsLeft;
            return canWait ? null : await rejoin.AfterSwitchoverAsync(switchover.Input, cancellationToken);
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            // The promotion stands and must not be undone. The activity tries again, and reports the failure.
            return null;
        }
    }

    private async Task<PromotionResult> HandOverAsync(
        Switchover switchover,
        bool areWritesStopped,
        CancellationToken cancellationToken
    )
    {
        if (areWritesStopped && switchover.ShutsDown)
        {
            throw new InstanceOperationException(
                "The switchover was interrupted while the old primary was shutting down."
            );
        }

        await using var old = await sessions.OpenAsync(
            switchover.Ticket,
            switchover.Plan.OldPrimary,
            cancellationToken
        );
        await oldPrimaries.FenceFormerAsync(switchover.Ticket, switchover.Plan, cancellationToken);
        await switchover.Store.LocateAsync(old, cancellationToken);
        if (areWritesStopped)
        {
            await TakeOverWriteStopAsync(switchover, old, cancellationToken);
        }
        else
        {
            await catchUp.RunAsync(switchover, old, cancellationToken);
        }

        await switchover.Claim.EnsureAsync(cancellationToken);
        InstanceSnapshot final;
        InstanceSnapshot? replayed;
        try
        {
            var started = time.GetTimestamp();
            final = await writeStop.RunAsync(switchover, old, cancellationToken);
            replayed = SwitchoverRules.BlocksCommits(switchover.Plan)
                ? await switchover.Candidate.Session.ProbeAsync(cancellationToken)
                : null;
            await promotion.RunAsync(switchover, switchover.Budget - time.GetElapsedTime(started), cancellationToken);
        }
        catch (Exception exception)
            when (!switchover.Siblings.IsPromoting
                && exception is InstanceOperationException or InstanceUnreachableException or StoreUnavailableException
            )
        {
            await old.DisposeAsync();
            await undo.ReopenAtOnceAsync(switchover.Input, switchover.Claim);
            throw;
        }

        // openGauss restarts the old primary as part of the promotion.
        var keepsRunning = !switchover.ShutsDown && !engines.For(old.Key).FenceStops;
        var xid = replayed?.XidMark?.Next;
        var doubt = keepsRunning
            ? await CompareAgainAsync(old.Session, final, switchover.Candidate.Key, xid, cancellationToken)
            : null;
        return PromotionResult.Promoted with
        {
            PossibleLoss = doubt,
            PromotedAtXid = xid,
            FinalGtidSet = final.ExecutedGtidSet,
        };
    }

    // The manager that stopped the writes may live, and undoes that for as long as it holds its lock on the old primary.
    // Its record of the undo can arrive at any time, so no promotion may follow one.
    private async Task TakeOverWriteStopAsync(
        Switchover switchover,
        EpochSession old,
        CancellationToken cancellationToken
    )
    {
        var state = await old.EnsureInChargeAsync(cancellationToken);
        if (state.Work is not ({ Handovers: > 0 } or { Request.IsResumed: true }))
        {
            return;
        }

        await superseded.EndAsync(old.Session, switchover.Ticket, cancellationToken);
        if (await old.Session.ProbeAsync(cancellationToken) is { IsReadOnly: false })
        {
            throw new InstanceOperationException($"{old.Key} was made writable again during the switchover.");
        }
    }

    /// <returns>Why commits may have been lost; null if the old primary has none after its final position.</returns>
    private static async Task<string?> CompareAgainAsync(
        IUncheckedSession old,
        InstanceSnapshot final,
        InstanceKey successor,
        long? firstOwnXid,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await WriteStop.EnsureUnchangedAsync(old, final, cancellationToken);
            var hasCommits = firstOwnXid is { } xid && await old.HasOwnCommitsAsync(successor, xid, cancellationToken);
            return hasCommits ? SwitchoverRules.DescribeLateCommits(old.Key) : null;
        }
        catch (Exception exception) when (exception is InstanceOperationException or InstanceUnreachableException)
        {
            return $"{old.Key} may have commits that the new primary lacks: {exception.Message.TrimEnd('.')}.";
        }
    }

    private static async Task<bool> HasLeftSourceAsync(EpochSession candidate, CancellationToken cancellationToken) =>
        candidate.Key.Engine == DatabaseEngine.OpenGauss
        || InterruptedPromotion.MayHaveTakenEffect(await candidate.Session.ProbeAsync(cancellationToken));
}
