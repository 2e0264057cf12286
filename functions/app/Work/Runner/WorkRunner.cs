using Ham4Db.Functions.Fleet;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Work;

/// <summary>Names one kind of long work.</summary>
/// <param name="Orchestration">Its function in <see cref="WorkFunctions"/>.</param>
/// <param name="Prefix">The start of its orchestrations' IDs.</param>
/// <param name="Table">Its records.</param>
internal sealed record WorkKind<T>(string Orchestration, string Prefix, TypedTable<T> Table)
    where T : class;

/// <summary>
/// Claims, steps, cancels and resumes one kind of long work. A driver supplies only the steps, each of which can be repeated.
/// </summary>
internal sealed class WorkRunner<T>(WorkKind<T> kind, ManagerHeartbeats managers, TimeProvider time, Random random)
    where T : class, ILongWork<T>
{
    /// <summary>Gives stored work a new orchestration, unless it has been claimed since it was read.</summary>
    public async Task ClaimAsync(T work, DurableTaskClient client, CancellationToken cancellationToken)
    {
        var runner = $"{kind.Prefix}:{random.NewId()}";
        var claimed = await kind.Table.ChangeAsync(
            work.Key,
            now => now?.Runner == work.Runner ? now.AssignTo(runner, managers.Name) : null,
            cancellationToken
        );
        if (claimed is not null)
        {
            var ticket = new WorkTicket(work.Key, runner);
            await DurableStart.TryAsync(client, kind.Orchestration, ticket, runner, cancellationToken);
        }
    }

    /// <summary>Has a driver take the current step, if the work still belongs to the ticket.</summary>
    /// <returns>The time until the next step; null after the last.</returns>
    public async Task<TimeSpan?> StepAsync(
        WorkTicket ticket,
        IWorkDriver<T> driver,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var work = ticket.Key is null ? null : await kind.Table.FindAsync(ticket.Key, cancellationToken);
            if (work?.Position is null || work.Runner != ticket.Runner)
            {
                return null;
            }

            var step = new WorkStep<T>(kind.Table, work, client, cancellationToken);
            var pause = await driver.AdvanceAsync(step);
            return step.Work.Position is null ? null : pause;
        }
        catch (Exception exception)
            when (exception is WorkSupersededException or RecoveryStoppedException or StoreUnavailableException)
        {
            // The next step reads the record again.
            return WorkLoop.RetryPause;
        }
    }

    /// <returns>The record with the cancellation; null if there is none, or if it cannot be canceled now.</returns>
    public Task<T?> CancelAsync(string key, string actor, CancellationToken cancellationToken) =>
        kind.Table.ChangeAsync(key, now => now?.Cancel(actor, time.GetUtcNow()), cancellationToken);

    /// <summary>Claims the open work that no orchestration drives.</summary>
    public async Task ResumeOrphansAsync(DurableTaskClient client, CancellationToken cancellationToken)
    {
        foreach (var work in await kind.Table.ListAsync(cancellationToken))
        {
            if (work.Position is not null && await IsOrphanAsync(work, client, cancellationToken))
            {
                await ClaimAsync(work, client, cancellationToken);
            }
        }
    }

    private async Task<bool> IsOrphanAsync(T work, DurableTaskClient client, CancellationToken cancellationToken)
    {
        if (work.Runner.Length == 0)
        {
            return true;
        }

        // A self-hosted manager sees only its own orchestrations, so it judges the others by their manager.
        var own = await client.GetInstanceAsync(work.Runner, cancellation: cancellationToken);
        return own?.IsCompleted ?? (work.Manager == managers.Name || managers.IsGone(work.Manager));
    }
}
