using System.CommandLine;
using Ham4Db.Cli.Client;

namespace Ham4Db.Cli.Commands;

/// <summary><c>rolling-restart</c>: restarts the servers of clusters one at a time.</summary>
internal static class RollingRestartCommand
{
    private const string Name = "rolling-restart";

    public static Command Create(CliEnvironment environment)
    {
        var clusters = new Argument<string[]>("cluster")
        {
            Description = "The clusters, in order. The first failure ends the command.",
            Arity = ArgumentArity.OneOrMore,
        };
        var dryRun = new Option<bool>("--dry-run")
        {
            Description = "Check the clusters and show the steps, and change nothing.",
        };
        var status = new Option<bool>("--status")
        {
            Description = "Follow the latest rolling restart instead of starting one.",
        };
        var cancel = new Option<bool>("--cancel") { Description = "End the running restart before the next server." };
        return ClientCommand.Create(
            Name,
            "Restart the replicas one at a time, switch over, and restart the old primary.",
            environment,
            [clusters, dryRun, status, cancel],
            async (run, cancellationToken) =>
            {
                Func<CommandRun, string, CancellationToken, Task> action = (
                    run.Parsed.GetValue(dryRun),
                    run.Parsed.GetValue(status),
                    run.Parsed.GetValue(cancel)
                ) switch
                {
                    (false, false, false) => StartAsync,
                    (true, false, false) => PlanAsync,
                    (false, true, false) => FollowAsync,
                    (false, false, true) => CancelAsync,
                    _ => throw new CliException(ExitCodes.Usage, "Use only one of --dry-run, --status and --cancel."),
                };
                foreach (var id in await ResolveAsync(run, run.Parsed.GetRequiredValue(clusters), cancellationToken))
                {
                    await action(run, id, cancellationToken);
                }
            }
        );
    }

    // A mistyped name must fail before the first server is stopped.
    private static async Task<IEnumerable<string>> ResolveAsync(
        CommandRun run,
        string[] hints,
        CancellationToken cancellationToken
    )
    {
        List<string> ids = [];
        foreach (var hint in hints)
        {
            var detail = await run.Api.ReadAsync<ClusterDetailModel>(
                ApiClient.Path("v2", "clusters", hint),
                cancellationToken
            );
            ids.Add(detail.Cluster.ClusterId);
        }

        return ids.Distinct();
    }

    private static string PathOf(string id) => ApiClient.Path("v2", "clusters", id, Name);

    private static async Task PlanAsync(CommandRun run, string id, CancellationToken cancellationToken)
    {
        var answer = await run.PostAsync(PathOf(id) + "?dryRun=true", "{}", "Checking", cancellationToken);
        var plan = answer.Read<RestartModel>();
        await run.ShowAsync(answer, _ => run.Print(ListSteps(plan)));
    }

    private static async Task CancelAsync(CommandRun run, string id, CancellationToken cancellationToken)
    {
        var answer = await run.PostAsync(PathOf(id) + "/cancel", "{}", "Canceling", cancellationToken);
        await run.ShowAsync(answer, _ => run.Print($"The rolling restart of {id} ends before the next server."));
    }

    private static async Task StartAsync(CommandRun run, string id, CancellationToken cancellationToken)
    {
        await run.PostAsync(PathOf(id), "{}", "Checking", cancellationToken);
        run.Print($"The restart continues if this command ends. To follow it again: ham4db {Name} {id} --status");
        await FollowAsync(run, id, cancellationToken);
    }

    private static async Task FollowAsync(CommandRun run, string id, CancellationToken cancellationToken)
    {
        var first = await run.Api.GetAsync(PathOf(id), cancellationToken);
        var last = await new WorkFollower(run, PathOf(id)).FollowAsync<RestartModel>(
            first,
            ProgressOf,
            cancellationToken
        );
        await run.ShowAsync(last, _ => { });
        ShowEnd(run, last.Read<RestartModel>());
    }

    private static WorkProgress ProgressOf(RestartModel restart) =>
        new(
            restart.State == "running",
            restart.Message.Length > 0 ? $"  Waiting: {restart.Message}" : "",
            ListSteps(restart).Take(restart.Completed + 1)
        );

    private static void ShowEnd(CommandRun run, RestartModel restart)
    {
        if (restart.State != "succeeded")
        {
            var outcome = restart.State == "failed" ? $"failed. {restart.Message}" : "was canceled.";
            throw new CliException(ExitCodes.Failed, $"The rolling restart of {restart.ClusterId} {outcome}");
        }

        run.Print($"Every server of {restart.ClusterId} was restarted.");
    }

    private static IEnumerable<string> ListSteps(RestartModel restart) =>
        restart.Steps.Select((step, index) => $"{index + 1}/{restart.Steps.Count} {Describe(step)}");

    private static string Describe(RestartStepModel step) =>
        step.Action switch
        {
            "check" => "Wait until the cluster is healthy.",
            "stop" => $"Stop {step.Instance}.",
            "hook" => $"Run the hooks for {step.Instance}.",
            "start" => $"Start {step.Instance}.",
            "resume" => $"Wait until {step.Instance} replicates.",
            "switchover" => $"Switch over from {step.Instance} to a replica.",
            _ => $"{step.Action} {step.Instance}",
        };
}
