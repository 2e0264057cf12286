using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Decisions;

namespace Ham4Db.Functions.Changes;

/// <summary>What makes a replica a primary: the same for failover and takeover.</summary>
public static class PromotionSequence
{
    /// <summary>Forgets the source, takes over the source side of semi-synchronous replication, and only then accepts writes.</summary>
    /// <exception cref="InstanceOperationException">The server refuses, or the claim was lost.</exception>
    public static Task RunAsync(
        EpochSession candidate,
        RecoveryPlan plan,
        PrimaryClaim claim,
        CancellationToken cancellationToken
    ) =>
        candidate.FollowUpAsync(
            session => RunAsync(candidate, session, plan, claim, cancellationToken),
            cancellationToken
        );

    private static async Task RunAsync(
        EpochSession candidate,
        IInstanceSession session,
        RecoveryPlan plan,
        PrimaryClaim claim,
        CancellationToken cancellationToken
    )
    {
        // If this process pauses from here on, the server ends the session before another manager can get the locks, so late statements have no effect.
        await session.LimitSilenceAsync(FailoverTimeouts.PromotionSessionIdle, cancellationToken);
        try
        {
            await claim.EnsureAsync(cancellationToken);
            await session.StopReplicationAsync(cancellationToken);
            session.ExpectReplicas([
                .. plan
                    .Steps.Where(s => s.Kind == PlanStepKind.Repoint && s.Source == plan.Candidate)
                    .Select(s => s.Target),
                plan.OldPrimary,
            ]);
            if (plan.Kind == RecoveryKind.PlannedTakeover)
            {
                session.ExpectSwitchover();
            }

            await session.RetainLogForAsync(plan.OldPrimary, cancellationToken);
            var grant = new WriteGrant(CommitSettings.Of(plan), claim.EnsureAsync) { ResetsReplication = true };
            await WriteAccess.GrantAsync(candidate, grant, cancellationToken);
        }
        finally
        {
            // It is needed after this, and what comes in between may take its time.
            await TryEndLimitAsync(session, cancellationToken);
        }
    }

    // This stays within a switchover's deadline, because its undo must not wait for a silent candidate.
    private static async Task TryEndLimitAsync(IInstanceSession session, CancellationToken cancellationToken)
    {
        try
        {
            await session.LimitSilenceAsync(TimeSpan.Zero, cancellationToken);
        }
        catch (Exception exception)
            when (exception is InstanceOperationException or InstanceUnreachableException or OperationCanceledException)
        {
            // What was done before counts.
        }
    }

    /// <summary>
    /// Whether a promotion that was begun had ended: accepting writes comes last. A full probe could not tell, because the first commits
    /// of a semi-synchronous primary wait for replicas that are yet to be pointed at it, and the probe would wait behind them.
    /// </summary>
    public static async Task<bool> IsDoneAsync(
        IDatabaseEngine engine,
        InstanceKey candidate,
        CancellationToken cancellationToken
    ) => (await engine.PingAsync(candidate, ProbeTimeouts.Patient, cancellationToken)).IsWritable == true;
}
