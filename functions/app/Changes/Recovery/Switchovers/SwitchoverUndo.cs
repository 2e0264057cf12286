using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Publishing;

namespace Ham4Db.Functions.Changes;

/// <summary>Undoes a switchover. It reads what was done from the timeline, which also covers a process that has died.</summary>
public sealed class SwitchoverUndo(
    EngineRegistry engines,
    BackgroundTasks background,
    PrimaryLock primaryLock,
    EpochSessionFactory sessions,
    TopologyReader reader,
    RepointReplicas replicas,
    ReplicationRestarter restarter,
    ReplicaStart start,
    PromotionOutcomes promotions,
    WriteFence fence,
    RouterHolds routers,
    RecoveryTimeline timeline,
    FleetStore store,
    TimeProvider time
)
{
    private static readonly TimeSpan StorePatience = TimeSpan.FromMilliseconds(250);

    /// <summary>Finds a promotion by another manager, which may have held the locks since the switchover was planned.</summary>
    public async Task<ForeignPromotion?> FindForeignPromotionAsync(
        RecoveryStepInput input,
        PrimaryClaim claim,
        InstanceKey? begun,
        CancellationToken cancellationToken
    )
    {
        var plan = input.Plan!;

        // The locks do not cover the site to which the primary moves.
        var asked = plan.Site is null ? claim.Living : claim.Living.Append(plan.Candidate!.Value);
        var topology = await reader.LookAsync(input.Ticket.ClusterId, asked, FailoverTimeouts.Probe, cancellationToken);
        return ForeignPromotion.Find(topology, plan, input.Request.Replicas, begun is { } own ? [own] : []);
    }

    /// <summary>
    /// Lets the old primary serve again before any promotion has begun. While the locks are held, it need not wait for
    /// the other servers or the store, one of which may be the reason for the undo.
    /// </summary>
    public async Task ReopenAtOnceAsync(RecoveryStepInput input, PrimaryClaim claim)
    {
        var (key, startedAt) = (input.Plan!.OldPrimary, time.GetUtcNow());
        try
        {
            // A lock that was never lost also proves that the server has not restarted, and still has its durability.
            var isSameProcess = await claim.IsHeldOnAsync(key);
            if (!isSameProcess && input.Plan.Switchover is not { ShutsDown: true })
            {
                await claim.EnsureAsync(CancellationToken.None);
                await ReopenAsync(input, claim);
                return;
            }

            await (isSameProcess ? Task.CompletedTask : claim.EnsureAsync(CancellationToken.None));
            await using var old = await ResumeAsync(input);
            old.AuthorizeByLocks();

            // The session may have waited for a manager that took over, which ends this lock before it promotes.
            if (input.Plan.Switchover is not { ShutsDown: true } && !await claim.IsHeldOnAsync(key))
            {
                return;
            }

            await GrantAsync(input, old, new WriteGrant(CommitSettings.Unchanged, EnsureLocksAsync: null));
            var recording = timeline.RecordAsync(
                input.Ticket,
                RecoveryTimeline.UndoDemotion,
                key,
                Describe(key),
                error: "",
                startedAt
            );
            await recording.EndsWithinAsync(StorePatience, time);

            // The rest of the undo needs the store, and commits may be waiting for the candidate.
            if (!recording.IsCompletedSuccessfully)
            {
                await ResumeCandidateAsync(input);
            }

            await recording;
        }
        catch (Exception exception) when (IsExpected(exception))
        {
            // RunAsync tries again under new locks, and reports the outcome.
        }
    }

    /// <summary>Undoes everything that can be undone. The switchover must have closed its sessions.</summary>
    public async Task<PromotionResult> RunAsync(RecoveryStepInput input, string cause)
    {
        var old = input.Plan!.OldPrimary;
        var steps = await store.Steps.ListAsync(input.Ticket.Uid, CancellationToken.None);
        if (!steps.Exists(step => step.Step == RecoveryTimeline.Demote))
        {
            return PromotionResult.Of(StepResult.NotDone(await MoveBackAsync(input, cause)));
        }

        // Managers without the store take a free lock for an abandoned switchover, so it is held until the undo ends.
        var isReopened = steps.Exists(step => step.Step == RecoveryTimeline.UndoDemotion && step.HasSucceeded());
        await using var claim = isReopened
            ? null
            : primaryLock.Begin(input.Ticket, doubtful: [], CancellationToken.None);
        try
        {
            var doubt = claim is null ? null : await ReopenIfSafeAsync(input, claim);
            if (doubt is not null)
            {
                return PromotionResult.Of(StepResult.Unknown($"{cause} {doubt}"));
            }

            cause = $"{cause} The switchover was undone, and {old} accepts writes again.";
        }
        catch (RecoverySupersededException exception)
        {
            // The replicas are in another recovery's hands, which may have stopped them on purpose.
            return PromotionResult.Of(StepResult.Unknown($"{cause} This could not be undone: {exception.Message}"));
        }
        catch (Exception exception) when (IsExpected(exception))
        {
            cause = $"{cause} This could not be undone: {exception.Message}";
        }

        // The old primary's commits may need the acknowledgments of any of them.
        var waking = WakeStandbysAsync(input, steps);
        var movingBack = MoveBackAsync(input, cause);
        var (isStranded, problems) = await ResumeCandidateAsync(input);
        await waking;
        var undone = PromotionResult.Of(StepResult.NotDone(string.Join(' ', [await movingBack, .. problems])));
        return undone with { IsStranded = isStranded };
    }

    private static bool IsExpected(Exception exception) =>
        exception is InstanceUnreachableException or InstanceOperationException or RecoveryStoppedException;

    /// <returns>Why the old primary stays read-only; null if it was reopened.</returns>
    private async Task<string?> ReopenIfSafeAsync(RecoveryStepInput input, PrimaryClaim claim)
    {
        var (key, old) = (input.Plan!.Candidate!.Value, input.Plan.OldPrimary);
        var hasKeptRole = await promotions.HasKeptRoleAsync(input, CancellationToken.None);
        var promotion = hasKeptRole
            ? StepOutcome.NotDone
            : await promotions.ResolveAsync(input, key, CancellationToken.None);
        if (promotion != StepOutcome.NotDone)
        {
            return $"{key} is writable, or cannot be checked, or its promotion may still complete: {old} stays read-only.";
        }

        await claim.TakenAsync();
        var foreign = await FindForeignPromotionAsync(input, claim, begun: null, CancellationToken.None);
        if (foreign is not null)
        {
            return $"{foreign.Reason} {old} stays read-only.";
        }

        // If the switchover's manager is gone, only a replica can renew the write lease that the old primary needs.
        background.Track(ResumeCandidateAsync(input));
        await ReopenAsync(input, claim, mayStepDown: hasKeptRole);
        return null;
    }

    private static string Describe(InstanceKey old) => $"The switchover failed: make {old} writable again.";

    private Task ReopenAsync(RecoveryStepInput input, PrimaryClaim claim, bool mayStepDown = false)
    {
        var (ticket, key) = (input.Ticket, input.Plan!.OldPrimary);
        return timeline.StepAsync(
            ticket,
            RecoveryTimeline.UndoDemotion,
            key,
            Describe(key),
            ChangeAsync,
            CancellationToken.None
        );

        async Task ChangeAsync()
        {
            await EpochSession.EnsureInChargeAsync(store, ticket, CancellationToken.None);
            await EnsureSpaceAsync(ticket, key);
            await using var old = await ResumeAsync(input);
            var commits = await old.ReadReopeningAsync(CancellationToken.None);
            await GrantAsync(input, old, new WriteGrant(commits, claim.EnsureAsync) { MayStepDown = mayStepDown });
        }
    }

    // Each statement would run into its timeout, and the failover has to wait for this undo.
    private async Task EnsureSpaceAsync(EpochTicket ticket, InstanceKey key)
    {
        var members = await store.Members.ListAsync(ticket.ClusterId, CancellationToken.None);
        if (members.Any(member => member.Key == key && member is { HasFullDisk: true, IsLastCheckPartial: true }))
        {
            throw new InstanceOperationException($"The disk of {key} is full.");
        }
    }

    /// <summary>Starts the old primary if the switchover shut it down, and opens a session there.</summary>
    private async Task<EpochSession> ResumeAsync(RecoveryStepInput input)
    {
        var key = input.Plan!.OldPrimary;
        if (input.Plan.Switchover is { ShutsDown: true })
        {
            await engines.For(key).CleanShutdown!.ResumeAsync(key, Switchover.OrderOf(input), CancellationToken.None);
        }

        return await sessions.ReplaceAsync(input.Ticket, key, CancellationToken.None);
    }

    private async Task GrantAsync(RecoveryStepInput input, EpochSession old, WriteGrant grant)
    {
        await WriteAccess.GrantAsync(old, grant, CancellationToken.None);
        background.Track(routers.ReleaseAsync(input.Ticket));
        await fence.ResumeEventsAsync(input.Ticket, old, CancellationToken.None);
    }

    private async Task<(bool IsStranded, IReadOnlyList<string> Problems)> ResumeCandidateAsync(RecoveryStepInput input)
    {
        var key = input.Plan!.Candidate!.Value;
        try
        {
            await using var candidate = await sessions.ReplaceAsync(input.Ticket, key, CancellationToken.None);
            await candidate.EnsureInChargeAsync(CancellationToken.None);
            var snapshot = await candidate.Session.ProbeAsync(CancellationToken.None);
            if (snapshot.IsReplica)
            {
                await candidate.FollowUpAsync(
                    session => start.RunAsync(session, input.Plan.OldPrimary, CancellationToken.None),
                    CancellationToken.None
                );
            }

            return (!snapshot.IsReplica, []);
        }
        catch (Exception exception) when (IsExpected(exception))
        {
            return (false, [$"Replication on {key} could not be restarted: {exception.Message}"]);
        }
    }

    // A standby whose source was shut down sleeps for wal_retrieve_retry_interval, and a reload wakes it. Those that
    // were stopped or moved are restarted anyway.
    private Task WakeStandbysAsync(RecoveryStepInput input, List<RecoveryStepRecord> steps)
    {
        if (input.Plan is not { Switchover.ShutsDown: true } plan)
        {
            return Task.CompletedTask;
        }

        var changed = steps.FindAll(step => step.Step is RecoveryTimeline.StopReceiver or RecoveryTimeline.Repoint);
        var sleeping = plan
            .Steps.Where(step => step.Kind == PlanStepKind.Repoint)
            .Select(step => step.Target)
            .Union(plan.LostReplicas.Select(lost => lost.Instance))
            .Where(key => key != plan.OldPrimary && !changed.Exists(step => step.Target == key));
        return Task.WhenAll(sleeping.Select(key => WakeAsync(input.Ticket, key)));
    }

    private async Task WakeAsync(EpochTicket ticket, InstanceKey key)
    {
        try
        {
            await using var standby = await sessions.OpenAsync(ticket, key, CancellationToken.None);
            await standby.EnsureInChargeAsync(CancellationToken.None);
            await standby.Session.ProveReloadAsync(CancellationToken.None);
        }
        catch (Exception exception) when (IsExpected(exception))
        {
            // The standby reconnects automatically after its interval.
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
                            Acknowledges = s.AcknowledgesOldPrimary,
                            Description = $"The switchover failed: point {s.Target} at {old} again.",
                        }
                    ),
            ],
        };
        var result = await replicas.RepointAsync(input.Ticket, back, CancellationToken.None);
        return string.Join(' ', [cause, .. result.Errors]);
    }

    /// <summary>Restarts the replicas that were stopped for a move that did not happen.</summary>
    public async Task<IReadOnlyList<string>> RestartReceiversAsync(RecoveryStepInput input)
    {
        var stopped = await timeline.BegunAsync(input.Ticket, RecoveryTimeline.StopReceiver, CancellationToken.None);
        var moved = await timeline.BegunAsync(input.Ticket, RecoveryTimeline.Repoint, CancellationToken.None);
        return await restarter.RestartAsync(input, stopped.Except(moved), CancellationToken.None);
    }
}
