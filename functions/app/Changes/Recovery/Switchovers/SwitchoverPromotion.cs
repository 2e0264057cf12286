using Ham4Db.Core.Ports;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Publishing;

namespace Ham4Db.Functions.Changes;

/// <summary>Promotes the candidate of a switchover, or gives up while the old primary can still be reopened.</summary>
public sealed class SwitchoverPromotion(
    AgentUndo agentUndo,
    PromotionOutcomes promotions,
    PrimaryAnnouncer announcer,
    WriteFence fence,
    RecoveryTimeline timeline,
    TimeProvider time
)
{
    private static readonly TimeSpan ShortestLimit = TimeSpan.FromMilliseconds(250);

    /// <summary>Runs the promotion. <see cref="SiblingMoves.IsPromoting"/> tells whether a failure came after its start.</summary>
    /// <param name="switchover">The switchover, whose candidate has every commit.</param>
    /// <param name="timer">The timer of the old primary's agent; null for none.</param>
    /// <param name="left">The rest of the budget; null if an earlier run has begun the promotion.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    internal async Task RunAsync(
        Switchover switchover,
        WriteStopOrder? timer,
        TimeSpan? left,
        CancellationToken cancellationToken
    )
    {
        var candidate = switchover.Candidate;
        var isTimed = AgentUndo.LastsUntilPromotion(timer);
        var limit = FindLimit(switchover, isTimed, left);
        using var deadline = new Deadline(limit, time, cancellationToken);
        var overdue = "The store did not record the promotion";
        try
        {
            await candidate.ChangeAsync(
                RecoveryTimeline.Promote,
                $"Promote {candidate.Key}: reset replication and make it writable.",
                _ => promotions.CompleteAsync(candidate.Key, PromoteAsync(), cancellationToken),
                deadline.Token
            );
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new InstanceOperationException($"{overdue} within {limit.TotalSeconds:0.###} s.");
        }
        switchover.Siblings.MoveRest();
        await AnnounceAsync(switchover.Input, candidate, cancellationToken);

        Task PromoteAsync()
        {
            overdue = $"The promotion of {candidate.Key} could not begin";
            if (isTimed)
            {
                return PromotionSequence.RunAsync(
                    candidate,
                    switchover.Plan,
                    switchover.Claim,
                    deadline.Token,
                    CloseUndoAsync
                );
            }
            Begin();
            return PromotionSequence.RunAsync(candidate, switchover.Plan, switchover.Claim, cancellationToken);
        }

        async Task CloseUndoAsync()
        {
            await agentUndo.CancelAsync(timer, deadline.Token);
            await switchover.Claim.EnsureAsync(deadline.Token);
            Begin();
        }

        void Begin()
        {
            deadline.Reset(Timeout.InfiniteTimeSpan);
            timeline.BeginHurry(switchover.Ticket);
            switchover.Siblings.BeginPromotion();
        }
    }

    /// <summary>Points the routers at a promoted candidate, and lets it run its scheduled events.</summary>
    internal async Task AnnounceAsync(
        RecoveryStepInput input,
        EpochSession candidate,
        CancellationToken cancellationToken
    )
    {
        await announcer.PromotedAsync(input.Ticket, input.Plan!, cancellationToken);
        await fence.ResumeEventsAsync(input.Ticket, candidate, cancellationToken);
    }

    // Writes are stopped, so a stalled store must not keep the promotion from either beginning or being called off.
    private static TimeSpan FindLimit(Switchover switchover, bool isTimed, TimeSpan? left)
    {
        // The record may still arrive, and nothing on an openGauss candidate would show that it was called off.
        if (left is not { } rest || switchover.Candidate.Key.Engine == DatabaseEngine.OpenGauss)
        {
            return Timeout.InfiniteTimeSpan;
        }

        // PostgreSQL needs time to start again.
        var limit =
            isTimed && !switchover.ShutsDown ? rest - (switchover.Budget * (1 - WriteStop.ShareOfBudget)) : rest / 2;
        return limit > ShortestLimit ? limit : ShortestLimit;
    }
}
