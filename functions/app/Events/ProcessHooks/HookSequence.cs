using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Events;

/// <summary>Applies orchestrator's rules to the commands of an event: their order, the ampersand, and what a failure stops.</summary>
public sealed class HookSequence(Ham4DbOptions options, BackgroundTasks background)
{
    /// <summary>Calls <paramref name="start"/> for each command. Its task ends when the command has started, the inner task when it has ended.</summary>
    internal async Task<HookReport> RunAsync(
        HookEvent hook,
        Func<HookCommand, CancellationToken, Task<Task<HookResult>>> start,
        CancellationToken cancellationToken
    )
    {
        List<string> failures = [];
        foreach (var command in HookCatalog.Of(options, hook.Point))
        {
            var running = await start(command, command.IsBackground ? CancellationToken.None : cancellationToken);
            if (command.IsBackground)
            {
                background.Observe(running, $"hook {hook.Id}");
                continue;
            }

            var result = await running;
            if (result.IsSuccessful)
            {
                continue;
            }

            failures.Add(result.Description);
            if (HookCatalog.StopsAtFailure(hook.Point))
            {
                break;
            }
        }

        return new HookReport(failures);
    }
}
