using Ham4Db.Core.Gtid;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// Finds out what became of a promotion that did not report success. Only after <see cref="StepOutcome.NotDone"/> may
/// the old primary be reopened. The answer comes from the timeline and the server, so any manager gets the same one.
/// </summary>
public sealed class PromotionOutcomes(
    EngineRegistry engines,
    EpochSessionFactory sessions,
    FleetStore store,
    RecoveryTimeline timeline,
    ThisProcess process,
    TimeProvider time
)
{
    private static readonly TimeSpan LongestPromotion = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Awaits a promotion. PostgreSQL first replays its whole archive and cannot be called back, so after a timeout the
    /// candidate's role decides, for as long as the candidate answers.
    /// </summary>
    public async Task CompleteAsync(InstanceKey candidate, Task promoting, CancellationToken cancellationToken)
    {
        try
        {
            await promoting;
        }
        catch (InstanceOperationException exception)
            when (exception.MayStillHappen && candidate.Engine == DatabaseEngine.PostgreSql)
        {
            var isPromoted = await BecomesWritableAsync(candidate, cancellationToken);
            if (!isPromoted)
            {
                throw;
            }
        }
    }

    /// <summary>What a recovery's timeline and a look at the cluster show about its promotions.</summary>
    public static InterruptedPromotion Describe(
        ClusterState state,
        ClusterTopology topology,
        RecoveryPlan plan,
        IReadOnlyList<RecoveryStepRecord> steps
    )
    {
        var promoted = steps.Where(step => step.Step == RecoveryTimeline.Promote).Select(step => step.Target);
        return new InterruptedPromotion(topology, plan, [.. promoted.OfType<InstanceKey>()])
        {
            HasMovedReplicas = steps.Any(step =>
                step.Step
                    is RecoveryTimeline.Repoint
                        or RecoveryTimeline.RejoinReplica
                        or RecoveryTimeline.RejoinOldPrimary
            ),
            Process = state.Unsettled?.Request.Process,
        };
    }

    /// <summary>
    /// A manager's local copy of the store has only the steps that this process wrote. A process that continues another's
    /// recovery therefore writes them again, because the store may fail at any moment. If it has failed already, the
    /// process must assume that the promotion has begun.
    /// </summary>
    public async Task PresumeLostStepsAsync(RecoveryStepInput input, CancellationToken cancellationToken)
    {
        if (input.Plan is not { } plan || input.PreparedBy == process.Id || store.Shared is null)
        {
            return;
        }

        var steps = await store.Steps.ListAsync(input.Ticket.Uid, cancellationToken);
        // A failover isolates the old primary before it has a plan, so a store without those steps has lost them.
        var areLost =
            plan.Kind == RecoveryKind.DeadPrimary
            && !steps.Exists(step => step.Step is RecoveryTimeline.Fence or RecoveryTimeline.StopReceiver);
        if (store.DetachedSince is null)
        {
            await store.Steps.SaveAllAsync(steps.Where(step => !step.IsDelivery), cancellationToken);
            if (!areLost)
            {
                return;
            }
        }

        var isCopied =
            input.PreparedBy is ""
            && steps.Exists(step => step.Step is RecoveryTimeline.Fence or RecoveryTimeline.Demote);
        if (isCopied || steps.Exists(step => step.Step == RecoveryTimeline.Promote && step.Target == plan.Candidate))
        {
            return;
        }

        foreach (var step in AdoptionTransitions.PresumeSteps(input.Ticket.Uid, plan, time.GetUtcNow()))
        {
            await store.Steps.SaveAsync(step, cancellationToken);
        }
    }

    /// <summary>The outcome of the promotion of one candidate.</summary>
    public async Task<StepOutcome> ResolveAsync(
        RecoveryStepInput input,
        InstanceKey candidate,
        CancellationToken cancellationToken
    )
    {
        var steps = await store.Steps.ListAsync(input.Ticket.Uid, cancellationToken);
        var attempts = steps.FindAll(s => s.Step == RecoveryTimeline.Promote && s.Target == candidate);
        var answer = await engines.For(candidate).PingAsync(candidate, ProbeTimeouts.Patient, cancellationToken);
        if (answer.IsWritable == true || attempts.Exists(step => step.HasSucceeded()))
        {
            return StepOutcome.Done;
        }

        if (attempts.TrueForAll(WasRefused))
        {
            return StepOutcome.NotDone;
        }

        return answer.IsWritable is null
            ? StepOutcome.Unknown
            : await ResolveUnderLockAsync(input, candidate, cancellationToken);
    }

    /// <summary>Whether a second try would only wait for every timeout again.</summary>
    internal async Task<bool> IsStillSilentAsync(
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

    /// <summary>Allows another candidate only if this one cannot accept writes beside it.</summary>
    internal async Task<PromotionResult> ReportFailureAsync(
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
            || (!isSilent && await AcceptsNoWritesAsync(input, candidate, cancellationToken));
        var result = isHarmless
            ? StepResult.NotDone(reason)
            : StepResult.Unknown($"{reason} The promotion of {candidate} may still complete, so no other is tried.");
        return PromotionResult.Of(result, mayTryAnother: true);
    }

    /// <summary>Whether a candidate was not promoted, or its process is gone whatever became of its promotion.</summary>
    private async Task<bool> AcceptsNoWritesAsync(
        RecoveryStepInput input,
        InstanceKey candidate,
        CancellationToken cancellationToken
    )
    {
        if (await ResolveAsync(input, candidate, cancellationToken) == StepOutcome.NotDone)
        {
            return true;
        }

        var answer = await engines.For(candidate).PingAsync(candidate, ProbeTimeouts.Patient, cancellationToken);
        return answer.Failure is { } failure && (failure.IsDown || failure.IsRefusedByServer());
    }

    /// <inheritdoc cref="InterruptedPromotion.HasKeptRole"/>
    public async Task<bool> HasKeptRoleAsync(RecoveryStepInput input, CancellationToken cancellationToken)
    {
        if (input.Plan is not { Kind: RecoveryKind.PlannedTakeover, OldPrimary.Engine: DatabaseEngine.OpenGauss } plan)
        {
            return false;
        }
        var outcome = await engines
            .For(plan.OldPrimary)
            .ProbeAsync(plan.OldPrimary, ProbeTimeouts.Patient, cancellationToken);
        return outcome.Snapshot is { } old && InterruptedPromotion.HasKeptRole(old, plan, input.Request.Process);
    }

    // A candidate that was restored from a backup looks as if it had never been promoted, but its replicas know better.
    private async Task<bool> IsRevertedAsync(
        RecoveryStepInput input,
        InstanceSnapshot candidate,
        CancellationToken cancellationToken
    )
    {
        if (input.Plan is not { } plan || !plan.HasRestarted(candidate))
        {
            return false;
        }
        var moved = plan.Steps.Where(step => step.Kind == PlanStepKind.Repoint).Select(step => step.Target);
        var outcomes = await Task.WhenAll(
            moved.Select(key => engines.For(key).ProbeAsync(key, FailoverTimeouts.Probe, cancellationToken))
        );
        return outcomes.Any(outcome =>
            outcome.Snapshot is { } replica && OlderState.HasForgottenPromotion(candidate, replica)
        );
    }

    private async Task<bool> BecomesWritableAsync(InstanceKey candidate, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        while (true)
        {
            var answer = await engines.For(candidate).PingAsync(candidate, ProbeTimeouts.Patient, cancellationToken);
            if (answer.IsWritable != false || time.GetElapsedTime(started) > LongestPromotion)
            {
                return answer.IsWritable == true;
            }

            await Task.Delay(Pause, time, cancellationToken);
        }
    }

    // MySQL and MariaDB accept writes last, but one that has restarted since may have accepted some before.
    // PostgreSQL and openGauss go on with a promotion after the session that requested it has ended, but not after
    // a restart as a standby.
    private static bool IsRuledOut(InstanceSnapshot candidate, RecoveryPlan? plan)
    {
        var isSameProcess =
            plan?.Candidate == candidate.Key && (plan.CandidateStartedAt ?? candidate.StartedAt) == candidate.StartedAt;
        return !InterruptedPromotion.MayHaveTakenEffect(candidate)
            || (candidate.Key.Engine == DatabaseEngine.MySql && isSameProcess)
            || (candidate.IsReplica && !isSameProcess && plan?.Candidate == candidate.Key);
    }

    /// <summary>Whether a step has ended without any effect.</summary>
    internal static bool WasRefused(RecoveryStepRecord step) =>
        step is { MayHaveHappened: false, Error: not ("" or RecoveryStepRecord.Interrupted) };

    // The promoting session held the cluster's lock. Holding it now proves that no statement of that session is left.
    private async Task<StepOutcome> ResolveUnderLockAsync(
        RecoveryStepInput input,
        InstanceKey candidate,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await using var locked = await sessions.OpenAsync(input.Ticket, candidate, cancellationToken);
            var snapshot = await locked.Session.ProbeAsync(cancellationToken);
            if (!snapshot.IsReadOnly)
            {
                return StepOutcome.Done;
            }

            return IsRuledOut(snapshot, input.Plan) && !await IsRevertedAsync(input, snapshot, cancellationToken)
                ? StepOutcome.NotDone
                : StepOutcome.Unknown;
        }
        catch (Exception exception)
            when (exception is InstanceUnreachableException or InstanceOperationException or RecoveryStoppedException)
        {
            return StepOutcome.Unknown;
        }
    }
}
