using System.Text.Json;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;

namespace Ham4Db.Cli.Commands;

/// <summary>Previews or runs a recovery through <c>/api/v2</c>, and turns its outcome into an exit code.</summary>
internal static class RecoveryRun
{
    /// <summary>Posts <paramref name="body"/> to the cluster's route <paramref name="verb"/>, and shows the response.</summary>
    public static async Task PostAsync(
        CommandRun run,
        string cluster,
        string verb,
        Dictionary<string, object?> body,
        bool isDryRun,
        CancellationToken cancellationToken
    )
    {
        var noun = verb is "takeover" or "switch-site" ? "switchover" : "recovery";
        var answer = await run.PostAsync(
            ApiClient.Path("v2", "clusters", cluster, verb) + (isDryRun ? "?dryRun=true" : ""),
            JsonSerializer.Serialize(body),
            isDryRun ? "Checking" : $"Running the {noun}",
            cancellationToken
        );
        await (isDryRun ? ShowPlanAsync(run, noun, answer) : ShowResultAsync(run, noun, answer));
    }

    private static async Task ShowPlanAsync(CommandRun run, string noun, ApiAnswer answer)
    {
        var plan = answer.Read<PlanModel>();
        await run.ShowAsync(answer, _ => PlanView.Show(run.Screen, plan));
        if (!plan.IsExecutable)
        {
            throw new CliException(ExitCodes.Refused, $"The {noun} would be refused.");
        }
    }

    private static async Task ShowResultAsync(CommandRun run, string noun, ApiAnswer answer)
    {
        var detail = answer.Read<RecoveryDetailModel>();
        var recovery = detail.Recovery;
        await run.ShowAsync(answer, _ =>
        {
            ShowSuccessor(run.Screen, recovery);
            if (recovery.Kind != "plannedTakeover")
            {
                RecoveryView.ShowLoss(run.Screen, recovery);
            }
            ShowFailedRouters(run.Screen, detail);
        });
        var errors = string.Join(' ', recovery.Errors);
        if (recovery.Successor is null)
        {
            throw recovery.Plan is { IsExecutable: false }
                ? new CliException(ExitCodes.Refused, $"The {noun} was refused. {errors}")
                : new CliException(ExitCodes.Failed, $"The {noun} failed. {errors}");
        }

        if (recovery.Result != "succeeded")
        {
            var left = recovery.LostReplicas.Select(replica => $"{replica} was left behind.");
            throw new CliException(
                ExitCodes.Degraded,
                string.Join(' ', ["The cluster is degraded.", .. recovery.Errors, .. left])
            );
        }
    }

    private static void ShowFailedRouters(Screen screen, RecoveryDetailModel detail)
    {
        var failures = detail
            .Steps.Where(step => step.Step == "point-router")
            .GroupBy(step => step.Message, (_, attempts) => attempts.Last().Error)
            .Where(error => error.Length > 0);
        foreach (var error in failures)
        {
            screen.Line(
                SafeText.Markup($"A router has not followed, so applications may be unable to write. {error}", "yellow")
            );
        }
    }

    private static void ShowSuccessor(Screen screen, RecoveryModel recovery)
    {
        if (recovery.Successor is { } successor)
        {
            var color = recovery.Result == "succeeded" ? "green" : "yellow";
            screen.Line(
                SafeText.Markup($"{successor} is the new primary. Steps: ham4db recoveries {recovery.Uid}", color)
            );
        }
    }
}
