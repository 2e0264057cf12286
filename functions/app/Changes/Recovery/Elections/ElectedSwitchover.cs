using Ham4Db.Core.Ports;
using Ham4Db.Election;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Publishing;

namespace Ham4Db.Functions.Changes;

/// <summary>The part of a switchover that precedes its election. The primary's own timer ends the pause if none follows.</summary>
public sealed class ElectedSwitchover(
    ElectionDriver driver,
    SwitchoverCatchUp catchUp,
    EpochSessionFactory sessions,
    RouterHolds routers,
    RecoveryTimeline timeline,
    TimeProvider time
)
{
    // The rest of the budget is for the election, and for a primary to open again.
    private const double ShareOfBudget = 0.6;

    /// <summary>Lets the candidate catch up, holds the routers, and pauses the primary.</summary>
    /// <exception cref="InstanceOperationException">The switchover must not continue.</exception>
    public async Task PauseAsync(
        RecoveryStepInput input,
        ClusterTopology topology,
        TermRecord record,
        CancellationToken cancellationToken
    )
    {
        var plan = input.Plan!;
        var budget = Switchover.BudgetOf(plan);
        await using (var old = await sessions.OpenAsync(input.Ticket, plan.OldPrimary, cancellationToken))
        await using (var candidate = await sessions.OpenAsync(input.Ticket, plan.Candidate!.Value, cancellationToken))
        {
            await catchUp.BeforeElectionAsync(plan, old, candidate.Session, cancellationToken);
        }

        var agent = driver.VoterOf(topology, record.Rules.Find(record.Primary)!);
        var report = await agent.LookAsync()
            ?? throw new InstanceOperationException(
                $"The agent of {plan.OldPrimary} does not respond. Writes were not stopped."
            );
        var startedAt = time.GetUtcNow();
        var left = (budget - await routers.HoldAsync(input.Ticket, budget, cancellationToken)) * ShareOfBudget;
        var isPaused = await agent.PauseAsync(record.Term, left, report.Ticket) is not null;
        var error = isPaused
            ? ""
            : $"The agent of {plan.OldPrimary} has not confirmed the write stop, and ends it by itself.";

        // Clients are waiting, so the election does not wait for the store.
        _ = RecordAsync();
        if (!isPaused)
        {
            throw new InstanceOperationException(error);
        }

        async Task RecordAsync() =>
            await timeline
                .RecordAsync(
                    input.Ticket,
                    RecoveryTimeline.Demote,
                    plan.OldPrimary,
                    $"Stop the writes on {plan.OldPrimary}.",
                    error,
                    startedAt
                )
                .ConfigureAwait(
                    ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext
                );
    }
}
