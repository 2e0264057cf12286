using System.CommandLine;
using System.Text.Json;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;

namespace Ham4Db.Cli.Commands;

/// <summary><c>switchover</c>: makes a replica the primary, and the old primary a replica.</summary>
internal static class SwitchoverCommand
{
    /// <summary>The command, and also the operation that swaps an openGauss cascade standby with its source.</summary>
    public const string Name = "switchover";

    public static Command Create(CliEnvironment environment)
    {
        var cluster = new Argument<string>("cluster")
        {
            Description =
                "The cluster: its id, alias or primary. An openGauss cascade standby instead changes places with the standby above it.",
        };
        var target = AddressArgument.CreateOption("--to", "The new primary. Default: the best direct replica.");
        var budget = BudgetOption.Create();
        var dryRun = new Option<bool>("--dry-run")
        {
            Description = "Show the plan and its preflight, and change nothing.",
        };
        return ClientCommand.Create(
            Name,
            "Make a replica the primary, and the old primary a replica, without loss.",
            environment,
            [cluster, target, budget, dryRun],
            async (run, cancellationToken) =>
            {
                var (hint, to, isDryRun) = (
                    run.Parsed.GetRequiredValue(cluster),
                    run.Parsed.GetValue(target),
                    run.Parsed.GetValue(dryRun)
                );
                var standby = to is null ? await FindStandbyAsync(run.Api, hint, cancellationToken) : null;
                if (standby is not null)
                {
                    await OperationCommand.RunPlainAsync(run, Name, standby, isDryRun, cancellationToken);
                    return;
                }

                var path = ApiClient.Path("v2", "clusters", hint, "takeover") + (isDryRun ? "?dryRun=true" : "");
                var body = new Dictionary<string, object?>
                {
                    ["to"] = to?.ToString(),
                    ["auto"] = true,
                    ["budgetMilliseconds"] = run.Parsed.GetValue(budget),
                };
                var answer = await run.PostAsync(
                    path,
                    JsonSerializer.Serialize(body),
                    isDryRun ? "Checking" : "Switching over",
                    cancellationToken
                );
                await (isDryRun ? ShowPlanAsync(run, answer) : ShowResultAsync(run, answer));
            }
        );
    }

    /// <summary>The openGauss standby that the argument names; null if it names a cluster.</summary>
    private static async Task<InstanceAddress?> FindStandbyAsync(
        ApiClient api,
        string hint,
        CancellationToken cancellationToken
    )
    {
        var detail = await api.ReadAsync<ClusterDetailModel>(ApiClient.Path("v2", "clusters", hint), cancellationToken);
        var (cluster, address) = (detail.Cluster, AddressArgument.Read(hint));
        if (hint == cluster.ClusterId || hint == cluster.Alias || address is null || address == cluster.Primary)
        {
            return null;
        }

        if (hint.Contains(':') && detail.Members.Any(member => member.Snapshot.Flavor == "openGauss"))
        {
            return address;
        }

        // It could mean the new primary, or be a command that is repeated by mistake.
        return detail.Members.Any(member => member.Key == address)
            ? throw new CliException(
                ExitCodes.Refused,
                $"{hint} is not the primary. To promote it, run 'ham4db switchover {cluster.Alias} --to {hint}'."
            )
            : null;
    }

    private static async Task ShowPlanAsync(CommandRun run, ApiAnswer answer)
    {
        var plan = answer.Read<PlanModel>();
        await run.ShowAsync(answer, _ => PlanView.Show(run.Screen, plan));
        if (!plan.IsExecutable)
        {
            throw new CliException(ExitCodes.Refused, "The switchover would be refused.");
        }
    }

    private static async Task ShowResultAsync(CommandRun run, ApiAnswer answer)
    {
        var detail = answer.Read<RecoveryDetailModel>();
        var recovery = detail.Recovery;
        await run.ShowAsync(answer, _ =>
        {
            ShowSuccessor(run.Screen, recovery);
            ShowFailedRouters(run.Screen, detail);
        });
        var errors = string.Join(' ', recovery.Errors);
        if (recovery.Successor is null)
        {
            throw recovery.Plan is { IsExecutable: false }
                ? new CliException(ExitCodes.Refused, $"The switchover was refused. {errors}")
                : new CliException(ExitCodes.Failed, $"The switchover failed. {errors}");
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
