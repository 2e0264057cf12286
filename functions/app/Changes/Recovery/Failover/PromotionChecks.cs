using Ham4Db.Core.Analysis;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>Prepares a failover's candidate, and checks that the plan still holds when it is ready.</summary>
public sealed class PromotionChecks(
    EngineRegistry engines,
    EpochSessionFactory sessions,
    WriteFence fence,
    TopologyReader reader,
    CandidateCatchUp catchUp,
    OldPrimaryReturn oldPrimary,
    ReplayCheck replay,
    TimeProvider time
)
{
    /// <summary>Rules out another promotion, and lets the candidate apply everything that the replicas have.</summary>
    internal async Task GetReadyAsync(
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
        // A promotion can be merely presumed, so a MySQL or MariaDB server that still has its source is checked too.
        var mayNeedRelayLog = !wasBegun || snapshot is { Key.Engine: DatabaseEngine.MySql, IsReplica: true };
        if (mayNeedRelayLog && input.Plan!.HasRestarted(snapshot))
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

    /// <summary>Throws if the old primary has returned and keeps its role.</summary>
    internal async Task<ReturnedState> CheckOldPrimaryAsync(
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

    /// <summary>Checks that a stale old primary has not replaced the WAL of a PostgreSQL candidate.</summary>
    /// <returns>The value of <see cref="PromotionResult.PromotedAtXid"/>.</returns>
    internal async Task<long?> CheckReplayAsync(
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

    /// <summary>Why a completed promotion may have lost commits despite its plan; null if the plan's estimate stands.</summary>
    internal async Task<string?> FindDoubtAsync(RecoveryStepInput input, CancellationToken cancellationToken) =>
        await replay.FindDoubtAsync(input, cancellationToken)
        ?? await oldPrimary.FindDoubtAsync(input, cancellationToken);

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
            LateArrivals.EnsureNone(plan, topology);
        }
    }

    private static PromotionUnsafeException KeepsRole(InstanceKey old) =>
        new($"{old} responds again and has every transaction, so it keeps its role; no replica was promoted.");
}
