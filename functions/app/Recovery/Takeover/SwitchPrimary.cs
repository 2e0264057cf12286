using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Inventory;
using Ham4Db.Functions.Recovery.Failover;
using Ham4Db.Functions.Recovery.Fencing;
using Ham4Db.Functions.Recovery.Replicas;
using Ham4Db.Functions.Store;

namespace Ham4Db.Functions.Recovery.Takeover;

/// <summary>The moment of a planned takeover: stops writes on the old primary, waits for the candidate, opens it for writes. What fails leaves the old primary writable.</summary>
public sealed class SwitchPrimary(
    EngineRegistry engines,
    PrimaryLock primaryLock,
    FencedSessionFactory guard,
    TopologyReader reader,
    RepointReplicas replicas,
    ReplicationRestarter restarter,
    PromotionOutcomes promotions,
    WriteFence fence,
    OldPrimaryFence oldPrimaries,
    AbsentReplicas absent,
    RecoveryTimeline timeline,
    BinlogPositionMap place,
    FleetStore store,
    Ham4DbOptions options,
    TimeProvider time
)
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan HeadStart = TimeSpan.FromSeconds(2);

    /// <summary>Runs the activity. Run twice, it goes on where it stopped.</summary>
    [Function(DurableNames.SwitchPrimary)]
    public async Task<PromotionResult> RunAsync([ActivityTrigger] RecoveryStepInput input, FunctionContext context)
    {
        var cancellationToken = context.CancellationToken;
        FencedSession? candidate = null;
        try
        {
            await using var claim = primaryLock.Begin(input.Ticket, doubtful: [], cancellationToken);
            candidate = await guard.OpenAsync(input.Ticket, input.Plan!.Candidate!.Value, cancellationToken);
            return await SwitchAsync(input, candidate, claim, cancellationToken);
        }
        catch (RecoverySupersededException exception)
        {
            var isDemoted =
                (await timeline.BegunAsync(input.Ticket, RecoveryTimeline.Demote, CancellationToken.None)).Count > 0;
            return new PromotionResult(
                string.Join(' ', [exception.Message, .. await RestartReceiversAsync(input)]),
                MayTryAnother: false,
                MayBeWritable: isDemoted
            );
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            // Not after the rest: where the candidate has died, commits wait for these.
            var restarting = RestartReceiversAsync(input);

            // The undo takes the candidate's lock again, to prove that nothing of this session can still take effect.
            if (candidate is not null)
            {
                await candidate.DisposeAsync();
                candidate = null;
            }

            var undone = await UndoAsync(input, exception.Message);
            return undone with { Error = string.Join(' ', [undone.Error, .. await restarting]) };
        }
        finally
        {
            if (candidate is not null)
            {
                await candidate.DisposeAsync();
            }
        }
    }

    private async Task<PromotionResult> SwitchAsync(
        RecoveryStepInput input,
        FencedSession candidate,
        PrimaryClaim claim,
        CancellationToken cancellationToken
    )
    {
        var wasBegun = (await timeline.BegunAsync(input.Ticket, RecoveryTimeline.Promote, cancellationToken)).Contains(
            candidate.Key
        );
        if (
            wasBegun
            && await PromotionSequence.IsDoneAsync(engines.For(candidate.Key), candidate.Key, cancellationToken)
        )
        {
            await PromotionSequence.PublishAsync(store, input.Plan!, cancellationToken);
            await fence.ResumeEventsAsync(input.Ticket, candidate, cancellationToken);
            await absent.TurnAwayAsync(input.Ticket, input.Plan!, cancellationToken);
            return PromotionResult.Promoted;
        }

        await claim.TakenAsync();
        var siblings = new SiblingMoves(replicas, input.Ticket, input.Plan!, time, cancellationToken);
        RepointResult moved;
        try
        {
            if (
                await FindOtherAsync(input, claim, wasBegun ? candidate.Key : null, cancellationToken) is { } succession
            )
            {
                throw new RecoverySupersededException($"{succession.Reason} {candidate.Key} was not promoted.");
            }
            // Once its promotion has begun it has everything that the old primary has; that was in a run whose process died.
            if (!wasBegun)
            {
                await DemoteAsync(input, candidate, siblings, claim, cancellationToken);
            }
            siblings.MoveRest();
            await candidate.ChangeAsync(
                RecoveryTimeline.Promote,
                $"Promote {candidate.Key}: reset replication and make it writable.",
                session => PromotionSequence.RunAsync(session, input.Plan!, claim, cancellationToken),
                cancellationToken
            );
            await PromotionSequence.PublishAsync(store, input.Plan!, cancellationToken);
            await fence.ResumeEventsAsync(input.Ticket, candidate, cancellationToken);
        }
        finally
        {
            // None may still be moving when this is undone.
            moved = await siblings.EndAsync();
        }

        await absent.TurnAwayAsync(input.Ticket, input.Plan!, cancellationToken);
        return PromotionResult.Promoted with { Repointed = moved };
    }

    private async Task DemoteAsync(
        RecoveryStepInput input,
        FencedSession candidate,
        SiblingMoves siblings,
        PrimaryClaim claim,
        CancellationToken cancellationToken
    )
    {
        await using var old = await guard.OpenAsync(input.Ticket, input.Plan!.OldPrimary, cancellationToken);
        await oldPrimaries.FenceFormerAsync(input.Ticket, input.Plan, cancellationToken);
        // Clients need not wait for what the candidate catches up on now, nor for a session's first probe. Where commits are stuck that probe would be too.
        if ((await engines.For(old.Key).ProbeAsync(old.Key, AnswerTimeout, cancellationToken)).Succeeded)
        {
            await siblings.MoveAheadAsync(async () =>
                await ReachesAsync(
                    candidate.Session,
                    await old.Session.ProbeAsync(cancellationToken),
                    input.Plan,
                    HeadStart,
                    cancellationToken
                )
            );
        }
        await claim.EnsureAsync(cancellationToken);
        await fence.CloseAsync(
            input.Ticket,
            old,
            RecoveryTimeline.Demote,
            $"Stop writes on {old.Key}: read-only, client connections ended.",
            cancellationToken
        );
        await WaitAsync(input, old, candidate, cancellationToken);
    }

    private static Task<bool> ReachesAsync(
        IInstanceSession candidate,
        InstanceSnapshot old,
        RecoveryPlan plan,
        TimeSpan within,
        CancellationToken cancellationToken
    ) =>
        plan.UsesPositions
            ? candidate.WaitForPositionAsync(old.BinlogPosition, within, cancellationToken)
            : candidate.WaitForGtidSetAsync(old.ExecutedGtidSet, within, cancellationToken);

    // Since it was planned another manager may have had the locks.
    private async Task<ForeignPromotion?> FindOtherAsync(
        RecoveryStepInput input,
        PrimaryClaim claim,
        InstanceKey? begun,
        CancellationToken cancellationToken
    )
    {
        var topology = await reader.LookAsync(input.Ticket.ClusterId, claim.Living, AnswerTimeout, cancellationToken);
        return ForeignPromotion.Find(topology, input.Plan!, input.Request.Replicas, begun is { } own ? [own] : []);
    }

    private async Task WaitAsync(
        RecoveryStepInput input,
        FencedSession old,
        FencedSession candidate,
        CancellationToken cancellationToken
    )
    {
        var limit = TimeSpan.FromSeconds(options.ReasonableMaintenanceReplicationLagSeconds);
        var snapshot = await old.Session.ProbeAsync(cancellationToken);
        if (snapshot.IsReplica)
        {
            // In a circle the old primary itself receives: what it has received is handed on too.
            if (!await old.Session.WaitForRelayLogAppliedAsync(limit, cancellationToken))
            {
                throw new InstanceOperationException(
                    $"{old.Key} did not apply everything that it received within {limit.TotalSeconds:F0} s; the takeover was undone."
                );
            }
            snapshot = await old.Session.ProbeAsync(cancellationToken);
        }

        var usesPositions = input.Plan!.UsesPositions;
        await candidate.ChangeAsync(
            "wait-for-apply",
            $"Wait until {candidate.Key} has executed everything that {old.Key} has.",
            async session =>
            {
                var isReached = await ApplierWait.ForTakeoverAsync(
                    session,
                    within => ReachesAsync(session, snapshot, input.Plan, within, cancellationToken),
                    limit,
                    cancellationToken
                );
                if (!isReached)
                {
                    throw new InstanceOperationException(
                        $"{candidate.Key} did not execute everything that {old.Key} has within {limit.TotalSeconds:F0} s; the takeover was undone."
                    );
                }
                if (usesPositions)
                {
                    await session.StopReplicationAsync(cancellationToken);
                }
            },
            cancellationToken
        );
        if (usesPositions)
        {
            await place.FixAsync(input.Ticket, old.Key, candidate, fetched: null, cancellationToken);
        }
    }

    // What was done is read from the steps, which tell also what a process did that died.
    private async Task<PromotionResult> UndoAsync(RecoveryStepInput input, string cause)
    {
        var (key, oldKey) = (input.Plan!.Candidate!.Value, input.Plan.OldPrimary);
        var demoted = await timeline.BegunAsync(input.Ticket, RecoveryTimeline.Demote, CancellationToken.None);
        if (!demoted.Contains(oldKey))
        {
            return new PromotionResult(await MoveBackAsync(input, cause), MayTryAnother: false);
        }
        try
        {
            // If the candidate may have become writable, the old primary stays read-only: one writable primary too few is better than one too many.
            var promotion = await promotions.ResolveAsync(input.Ticket, key, CancellationToken.None);
            if (promotion != StepOutcome.NotDone)
            {
                return PromotionResult.Of(
                    StepResult.Unknown(
                        $"{cause} {key} is writable, or cannot be checked, or its promotion may still complete: {oldKey} stays read-only."
                    )
                );
            }

            await using var claim = primaryLock.Begin(input.Ticket, doubtful: [], CancellationToken.None);
            await claim.TakenAsync();
            if (await FindOtherAsync(input, claim, begun: null, CancellationToken.None) is { } succession)
            {
                return new PromotionResult(
                    $"{cause} {succession.Reason} {oldKey} stays read-only.",
                    MayTryAnother: false,
                    MayBeWritable: true
                );
            }
            await using var old = await guard.OpenAsync(input.Ticket, oldKey, CancellationToken.None);
            // Its commits may need their acknowledgements, whatever has become of the candidate.
            var movingBack = MoveBackAsync(input, cause);
            await Task.WhenAll(
                movingBack,
                old.ChangeAsync(
                    "undo-demotion",
                    $"The takeover failed: make {oldKey} writable again.",
                    session => session.SetReadOnlyAsync(readOnly: false, CancellationToken.None),
                    CancellationToken.None
                )
            );
            await fence.ResumeEventsAsync(input.Ticket, old, CancellationToken.None);
            var problems = await ResumeCandidateAsync(input.Ticket, key);
            return PromotionResult.Of(StepResult.NotDone(string.Join(' ', [await movingBack, .. problems])));
        }
        catch (Exception exception)
            when (exception is InstanceUnreachableException or InstanceOperationException or RecoverySupersededException
            )
        {
            return new PromotionResult($"{cause} This could not be undone: {exception.Message}", MayTryAnother: false);
        }
    }

    private async Task<IReadOnlyList<string>> ResumeCandidateAsync(FencingToken ticket, InstanceKey key)
    {
        try
        {
            await using var candidate = await guard.OpenAsync(ticket, key, CancellationToken.None);
            var snapshot = await candidate.Session.ProbeAsync(CancellationToken.None);
            if (snapshot.IsReplica)
            {
                await candidate.Session.StartReplicationAsync(CancellationToken.None);
            }

            return [];
        }
        catch (Exception exception)
            when (exception is InstanceUnreachableException or InstanceOperationException or RecoverySupersededException
            )
        {
            return [$"Replication on {key} could not be restarted: {exception.Message}"];
        }
    }

    // The other replicas may have moved already, in this run or in one whose process died.
    private async Task<string> MoveBackAsync(RecoveryStepInput input, string cause)
    {
        var (plan, old) = (input.Plan!, input.Plan!.OldPrimary);
        var moved = await timeline.BegunAsync(input.Ticket, RecoveryTimeline.Repoint, CancellationToken.None);
        var back = plan with
        {
            Steps =
            [
                .. plan
                    .Steps.Where(s => s.Kind == PlanStepKind.Repoint && moved.Contains(s.Target))
                    .Select(s =>
                        s with
                        {
                            Source = old,
                            Description = $"The takeover failed: point {s.Target} at {old} again.",
                        }
                    ),
            ],
        };
        var result = await replicas.RepointAsync(input.Ticket, back, CancellationToken.None);
        return string.Join(' ', [cause, .. result.Errors]);
    }

    // Those that were cut off to move ahead, and have not moved.
    private async Task<IReadOnlyList<string>> RestartReceiversAsync(RecoveryStepInput input)
    {
        var stopped = await timeline.BegunAsync(input.Ticket, RecoveryTimeline.StopReceiver, CancellationToken.None);
        var moved = await timeline.BegunAsync(input.Ticket, RecoveryTimeline.Repoint, CancellationToken.None);
        return await restarter.RestartAsync(input.Ticket, stopped.Except(moved), CancellationToken.None);
    }
}
