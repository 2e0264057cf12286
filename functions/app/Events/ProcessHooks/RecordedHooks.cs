using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Events;

/// <summary>
/// Runs hooks as steps of a timeline. Any manager that resumes the work reads from the timeline which commands have
/// ended, and repeats only the one that was interrupted.
/// </summary>
public sealed class RecordedHooks(HookSequence sequence, HookShell shell, FleetStore store, TimeProvider time)
{
    /// <summary>Runs the commands of an event that have not run yet, and reports the failures of all.</summary>
    internal async Task<HookReport> RunAsync(HookEvent hook, EpochTicket ticket, CancellationToken cancellationToken)
    {
        var earlier = await store.Steps.ListAsync(ticket.Uid, cancellationToken);
        return await sequence.RunAsync(
            hook,
            (command, token) => StartAsync(command, hook, ticket, earlier, token),
            cancellationToken
        );
    }

    private async Task<Task<HookResult>> StartAsync(
        HookCommand command,
        HookEvent hook,
        EpochTicket ticket,
        List<RecoveryStepRecord> earlier,
        CancellationToken cancellationToken
    )
    {
        var name = $"{RecoveryStepRecord.HookPrefix}{command.Setting}-{command.Number}";
        var ended = earlier.Find(s =>
            s.Step == name && s is { EndedAt: not null, Error: not RecoveryStepRecord.Interrupted }
        );
        if (ended is not null)
        {
            return Task.FromResult(new HookResult(ended.Error.Length == 0, ended.Error));
        }

        var state = await store.States.GetAsync(ticket.ClusterId, cancellationToken);
        if (state.Epoch > ticket.Epoch)
        {
            return Task.FromResult(
                new HookResult(
                    IsSuccessful: false,
                    $"{command} did not run, because newer work on the cluster has begun."
                )
            );
        }

        // A background command can outlive the recovery, which must not close its step as interrupted.
        var now = time.GetUtcNow();
        var message = command.IsBackground ? $"Start {command} in the background." : $"Run {command}.";
        var step = new RecoveryStepRecord(
            ticket.Uid,
            name,
            Target: null,
            message,
            now,
            command.IsBackground ? now : null,
            Error: ""
        );
        await store.Steps.SaveAsync(step, cancellationToken);
        return RecordAsync(step, shell.RunAsync(command, hook, cancellationToken));
    }

    private async Task<HookResult> RecordAsync(RecoveryStepRecord step, Task<HookResult> running)
    {
        var result = await running;
        var ended = result.IsSuccessful
            ? step with
            {
                Message = result.Description,
            }
            : step with
            {
                Error = result.Description,
            };
        await store.Steps.SaveAsync(ended with { EndedAt = time.GetUtcNow() }, CancellationToken.None);
        return result;
    }
}
