using System.Text.Json;
using Ham4Db.Cli.Client;
using Ham4Db.Functions.Api;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary><c>resume --from</c>: shows what the other hosts lose, and then copies one host's data to them.</summary>
internal sealed class ResumeFrom(
    CommandRun run,
    string cluster,
    string source,
    IReadOnlyList<string> without,
    bool arePoweredOff
)
{
    /// <exception cref="CliException">It was refused, or has failed.</exception>
    public async Task RunAsync(bool isConfirmed, bool isDryRun, CancellationToken cancellationToken)
    {
        var name = await SetupCommands.FindNameAsync(run, cluster, cancellationToken);
        var path = $"{SetupChange.PathOf(name)}/resume";
        var body = JsonSerializer.Serialize(
            new
            {
                from = source,
                without,
                confirm = isConfirmed,
                poweredOff = arePoweredOff,
            }
        );
        var planned = await run.PostAsync($"{path}?dryRun=true", body, "Comparing the servers", cancellationToken);
        var plan = planned.Read<ResumePlanView>();
        run.Print(plan.Losses);
        if (isDryRun || plan.Refusals.Count > 0 || (plan.NeedsConfirmation && !isConfirmed))
        {
            await ShowPlanAsync(planned, plan, isDryRun);
            return;
        }

        var started = await run.PostAsync(path, body, $"Making {source} the primary", cancellationToken);

        // The request itself has taken the first steps of the plan.
        var steps = started.Read<SetupView>().Steps;
        var taken = plan.Steps.TakeWhile(step => !steps.Contains(step)).ToList();
        run.Print(taken.Select((step, index) => $"[{index + 1}/{taken.Count + steps.Count}] {step}"));
        await SetupChange.ReportAsync(run, name, started, follows: true, taken.Count, cancellationToken);
        var hosts = await HostCommands.TryListAsync(run, cancellationToken);
        var state = hosts.Count(host => host.Cluster == name && host.Kind == "database") > 2 ? "protected" : "ready";
        run.Print("Each server that got a copy keeps its old data, until you delete it with 'ham4db exports'.");
        run.Print($"{name} is resumed from {source}, and is {state}.");
    }

    private async Task ShowPlanAsync(ApiAnswer answer, ResumePlanView plan, bool isDryRun)
    {
        run.Print(plan.Steps.Select((step, index) => $"{index + 1}. {step}"));
        run.Print(plan.Notes);
        await run.ShowAsync(answer, _ => { });
        if (plan.Refusals.Count > 0)
        {
            throw new CliException(ExitCodes.Refused, string.Join('\n', plan.Refusals));
        }

        if (!isDryRun)
        {
            throw new CliException(ExitCodes.Refused, "Nothing was changed. Add --confirm to accept that.");
        }
    }
}
