using Ham4Db.Core.Ports;
using Ham4Db.Election;
using Ham4Db.Functions.Decisions;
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
    internal async Task PauseAsync(
        RecoveryStepInput input,
        HostedStore hostedStore,
        ClusterTopology topology,
        TermRecord record,
        CancellationToken cancellationToken
    )
    {
        var plan = input.Plan!;
        var budget = Switchover.BudgetOf(plan);
        await using var old = await sessions.OpenAsync(input.Ticket, plan.OldPrimary, cancellationToken);
        await hostedStore.LocateAsync(old, cancellationToken);
        await using (var candidate = await sessions.OpenAsync(input.Ticket, plan.Candidate!.Value, cancellationToken))
        {
            await catchUp.BeforeElectionAsync(input, old, candidate, cancellationToken);
        }

        var agent = driver.VoterOf(topology, record.Rules.Find(record.Primary)!);
        var report = await agent.LookAsync()
            ?? throw new InstanceOperationException(
                $"The agent of {plan.OldPrimary} does not respond. Writes were not stopped."
            );
        var startedAt = time.GetUtcNow();
        var held = await routers.HoldAsync(input.Ticket, budget, cancellationToken);
        var leaving = time.GetTimestamp();
        await hostedStore.LeaveAsync();
        var left = (budget - held - time.GetElapsedTime(leaving)) * ShareOfBudget;
        if (left <= TimeSpan.Zero)
        {
            throw new InstanceOperationException(
                "The store did not respond within the budget. Writes were not stopped."
            );
        }

        var pausing = agent.PauseAsync(record.Term, left, report.Ticket);
        var obstacles = await ClearTheWayAsync(old, pausing, budget, cancellationToken);
        var isPaused = await pausing is not null;
        var error = isPaused
            ? ""
            : $"The agent of {plan.OldPrimary} has not confirmed the write stop, and ends it by itself. {obstacles}".TrimEnd();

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

    /// <summary>Disconnects the clients of a former MySQL primary, so that their pools find the new one.</summary>
    /// <remarks>A PostgreSQL primary has been restarted by then.</remarks>
    public async Task DisconnectAsync(EpochTicket ticket, InstanceKey former, CancellationToken cancellationToken)
    {
        if (former.Engine != DatabaseEngine.MySql)
        {
            return;
        }

        try
        {
            await using var old = await sessions.OpenAsync(ticket, former, cancellationToken);
            await old.Session.KillClientConnectionsAsync(cancellationToken);
        }
        catch (Exception exception)
            when (exception is InstanceOperationException or InstanceUnreachableException or RecoveryStoppedException)
        {
            // The server is read-only and has no acknowledger, so a remaining client cannot commit.
        }
    }

    // MySQL's switch to read-only waits for table locks and running writes, and the agent kills nobody.
    private async Task<string> ClearTheWayAsync(
        EpochSession old,
        Task pausing,
        TimeSpan budget,
        CancellationToken cancellationToken
    )
    {
        await Task.WhenAny(pausing, Task.Delay(budget / 5, time, cancellationToken));
        if (pausing.IsCompleted || old.Key.Engine != DatabaseEngine.MySql)
        {
            return "";
        }

        var obstacles = "";
        await old.FollowUpAsync(
            async session => obstacles = await session.EndBlockingClientsAsync(budget / 4, cancellationToken),
            cancellationToken
        );
        return obstacles;
    }
}
