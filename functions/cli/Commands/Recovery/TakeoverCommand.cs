using System.CommandLine;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;

namespace Ham4Db.Cli.Commands;

/// <summary><c>takeover</c>: the switchover with orchestrator's defaults. The help shows only <c>switchover</c>.</summary>
internal static class TakeoverCommand
{
    public static Command Create(CliEnvironment environment)
    {
        var cluster = ClusterArgument.Create("The cluster.");
        var target = AddressArgument.CreateOption(
            "--to",
            "The new primary. Default: the only direct replica, or with --auto the best one."
        );
        var isAutomatic = new Option<bool>("--auto")
        {
            Description = "Choose among several replicas, and start replication on the old primary afterward.",
        };
        var budget = BudgetOption.Create();
        var dryRun = DryRunOption.Create();
        var command = ClientCommand.Create(
            "takeover",
            "Switch over as orchestrator does: without --auto, replication on the old primary stays stopped.",
            environment,
            [cluster, target, isAutomatic, budget, dryRun],
            async (run, cancellationToken) =>
            {
                var hint = run.Parsed.GetRequiredValue(cluster);
                var to = run.Parsed.GetValue(target);
                var chooses = run.Parsed.GetValue(isAutomatic);
                if (to is null && !chooses)
                {
                    await EnsureOneCandidateAsync(run.Api, hint, cancellationToken);
                }
                if (run.Parsed.GetValue(dryRun))
                {
                    var body = new Dictionary<string, object?>
                    {
                        ["to"] = to?.ToString(),
                        ["auto"] = chooses,
                        ["budgetMilliseconds"] = run.Parsed.GetValue(budget),
                    };
                    await RecoveryRun.PostAsync(run, hint, "takeover", body, isDryRun: true, cancellationToken);
                    if (!chooses && !run.AsJson)
                    {
                        run.Screen.Line("Without --auto, Ham4Db does not start replication on the old primary.");
                    }
                    return;
                }

                var call = chooses ? "graceful-master-takeover-auto" : "graceful-master-takeover";
                var path = ApiClient.Path([call, hint, .. to?.Parts ?? []]);
                path += run.Parsed.GetValue(budget) is { } milliseconds ? $"?budgetMilliseconds={milliseconds}" : "";
                await run.ShowAsync(await run.ChangeAsync(path, "Switching over", cancellationToken), done =>
                    OutcomeView.Show(run.Screen, done.Message, done.Message)
                );
            }
        );
        command.Hidden = true;
        return command;
    }

    // The manager would record the missing option as a failed recovery.
    private static async Task EnsureOneCandidateAsync(ApiClient api, string hint, CancellationToken cancellationToken)
    {
        var detail = await api.ReadAsync<ClusterDetailModel>(ApiClient.Path("v2", "clusters", hint), cancellationToken);
        var replicas = detail.Members.Count(member =>
            member.Source is not null && member.Source == detail.Cluster.Primary
        );
        if (replicas > 1)
        {
            throw new CliException(
                ExitCodes.Usage,
                $"The primary has {replicas} replicas. Choose one with --to, or use --auto."
            );
        }
    }
}
