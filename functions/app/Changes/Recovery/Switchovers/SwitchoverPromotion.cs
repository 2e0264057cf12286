using Ham4Db.Core.Ports;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Publishing;

namespace Ham4Db.Functions.Changes;

/// <summary>Promotes the candidate of a switchover, or gives up while the old primary can still be reopened.</summary>
public sealed class SwitchoverPromotion(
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
    /// <param name="left">The rest of the budget; null if an earlier run has begun the promotion.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    internal async Task RunAsync(Switchover switchover, TimeSpan? left, CancellationToken cancellationToken)
    {
        var candidate = switchover.Candidate;
        var limit = FindLimit(switchover, left);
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
            deadline.Reset(Timeout.InfiniteTimeSpan);
            timeline.BeginHurry(switchover.Ticket);
            switchover.Siblings.BeginPromotion();
            return PromotionSequence.RunAsync(candidate, switchover.Plan, switchover.Claim, cancellationToken);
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
    private static TimeSpan FindLimit(Switchover switchover, TimeSpan? left)
    {
        // The record may still arrive, and nothing on an openGauss candidate would show that it was called off.
        if (left is not { } rest || switchover.Candidate.Key.Engine == DatabaseEngine.OpenGauss)
        {
            return Timeout.InfiniteTimeSpan;
        }

        // PostgreSQL needs time to start again.
        var limit = rest / 2;
        return limit > ShortestLimit ? limit : ShortestLimit;
    }
}
