using Ham4Db.Core.Planning;

namespace Ham4Db.Functions.Changes;

/// <summary>Runs the <see cref="FailoverProtocol"/> durably, tries other candidates, and undoes a failed attempt.</summary>
internal sealed class FailoverFlow(RecoveryRun run, RecoveryStepInput input, RecoveryOutcome outcome)
{
    // Each further attempt plans again, without the candidates that failed.
    private const int MaxAttempts = 3;

    private RecoveryStepInput _input = input;
    private RecoveryOutcome _outcome = outcome;
    private PreparedRecovery? _prepared;

    /// <summary>Runs the failover, or resumes it where a lost manager left it.</summary>
    public async Task<RecoveryOutcome> RunAsync(RecoverySoFar? soFar)
    {
        if (soFar is null)
        {
            return await PrepareAsync(attempt: 1);
        }

        _input = _input with { FailedCandidates = soFar.FailedCandidates };
        _outcome = _outcome with { Plan = soFar.Plan };
        var step = _input with { Plan = soFar.Plan };
        if (soFar.IsBeingUndone)
        {
            _outcome = _outcome.With(
                _input.Request.IsResumed
                    ? "The failover was interrupted, and promoted no replica."
                    : "The failover was aborted, and its manager stopped while undoing it."
            );
            return await UndoAsync(step);
        }

        return await PromoteAsync(step, attempt: 1);
    }

    private async Task<RecoveryOutcome> PrepareAsync(int attempt)
    {
        var (result, prepared) = await run.StepAsync<PreparedRecovery>(DurableNames.PrepareFailover, _input);
        _prepared = prepared;
        _outcome = _outcome with { Plan = prepared?.Plan ?? _outcome.Plan };
        if (result.IsDone)
        {
            result = await run.DemoteAsync(_input, prepared!);
        }

        // The old primary must not become writable again if another operator has promoted a server.
        if (prepared?.SucceededBy is { } successor)
        {
            await run.DemoteAsync(_input, prepared with { Plan = prepared.Plan with { Candidate = successor } });
        }

        if (!result.IsDone)
        {
            _outcome = _outcome.With(result.Reason);
            return await UndoAsync(_input);
        }

        // An undo would reconnect the replicas to a primary whose log overwrites what only they have.
        if (prepared!.HoldReason is { } reason)
        {
            return _outcome.With(reason) with { StaysDemoted = true };
        }

        return await PromoteAsync(_input with { Plan = prepared.Plan, PreparedBy = prepared.SeenBy }, attempt);
    }

    private async Task<RecoveryOutcome> PromoteAsync(RecoveryStepInput step, int attempt)
    {
        var (result, promotion) = await run.StepAsync<PromotionResult>(DurableNames.PromoteCandidate, step);
        if (result.IsDone)
        {
            var plan = step.Plan!;
            if (promotion!.PossibleLoss is { } doubt)
            {
                plan = plan with { Loss = plan.Loss with { Verdict = LossVerdict.Possible, Description = doubt } };
            }

            _outcome = _outcome with { Plan = plan, PromotedAtXid = promotion.PromotedAtXid };
            return await run.RepointAsync(step with { Plan = plan }, _outcome, promotion.Repointed);
        }

        _outcome = _outcome.With(result.Reason);
        if (attempt == MaxAttempts || promotion is not { MayTryAnother: true })
        {
            return await UndoAsync(step);
        }

        _input = _input with { FailedCandidates = [.. _input.FailedCandidates, step.Plan!.Candidate!.Value] };
        return await PrepareAsync(attempt + 1);
    }

    private async Task<RecoveryOutcome> UndoAsync(RecoveryStepInput step)
    {
        await run.Cluster.CallAsync(ClusterOperations.BeginUndo, step.Ticket.Uid);
        var (result, report) = await run.StepAsync<UndoResult>(DurableNames.UndoFailover, step);
        var undone = report ?? new UndoResult(MayHaveSuccessor: true, [result.Reason]);

        return _outcome with
        {
            Errors = [.. _outcome.Errors, .. undone.Problems],
            StaysDemoted = undone.MayHaveSuccessor || _prepared?.SucceededBy is not null,
            ReturnedStale = undone.ReturnedStale,
            IsInDoubt = undone is { MayHaveSuccessor: true, ReturnedStale: false } && _prepared?.SucceededBy is null,
            Stranded = undone.Stranded,
        };
    }
}
