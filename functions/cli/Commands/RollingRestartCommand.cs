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
        var update = new Option<bool>("--update")
        {
            Description = "Run each host's /etc/ham4db/update as root while its server is down.",
        };
        var reboot = new Option<bool>("--reboot") { Description = "Like --update, and then reboot each host." };
        return ClientCommand.Create(
            Name,
            "Restart the replicas one at a time, switch over, and restart the old primary.",
            environment,
            [clusters, update, reboot, dryRun, status, cancel],
            async (run, cancellationToken) =>
            {
                Func<CommandRun, Target, CancellationToken, Task> action = (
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
                var extra =
                    run.Parsed.GetValue(reboot) ? "reboot=true"
                    : run.Parsed.GetValue(update) ? "update=true"
                    : null;
                var hints = run.Parsed.GetRequiredValue(clusters);
                foreach (var target in await ResolveAsync(run, hints, cancellationToken))
                {
                    await action(run, target with { Extra = extra }, cancellationToken);
                }
            }
        );
    }

    // A mistyped name must fail before the first server is stopped.
    private static async Task<IEnumerable<Target>> ResolveAsync(
        CommandRun run,
        string[] hints,
        CancellationToken cancellationToken
    )
    {
        List<Target> targets = [];
        foreach (var hint in hints)
        {
            var detail = await run.Api.ReadAsync<ClusterDetailModel>(
                ApiClient.Path("v2", "clusters", hint),
                cancellationToken
            );
            var (id, alias) = (detail.Cluster.ClusterId, detail.Cluster.Alias);
            targets.Add(new(id, hint == alias ? alias : id));
        }

        return targets.DistinctBy(target => target.Id);
    }

    private static async Task PlanAsync(CommandRun run, Target target, CancellationToken cancellationToken)
    {
        var answer = await CheckAsync(run, target, cancellationToken);
        await run.ShowAsync(answer, _ => run.Print(ListSteps(answer.Read<RestartModel>())));
    }

    private static async Task<ApiAnswer> CheckAsync(CommandRun run, Target target, CancellationToken cancellationToken)
    {
        var answer = await run.PostAsync(target.PathWith("dryRun=true"), "{}", "Checking", cancellationToken);
        return target.Extra is null || answer.Read<RestartModel>().Steps.Any(step => step.Updates)
            ? answer
            : throw new CliException(ExitCodes.Refused, "The manager is too old to update hosts. Upgrade it first.");
    }

    private static async Task CancelAsync(CommandRun run, Target target, CancellationToken cancellationToken)
    {
        var answer = await run.PostAsync(target.Path + "/cancel", "{}", "Canceling", cancellationToken);
        await run.ShowAsync(answer, _ =>
            run.Print($"The rolling restart of {target.Label} ends before the next server.")
        );
    }

    private static async Task StartAsync(CommandRun run, Target target, CancellationToken cancellationToken)
    {
        // An older manager would ignore the parameter, and only restart.
        if (target.Extra is not null)
        {
            await CheckAsync(run, target, cancellationToken);
        }

        await run.PostAsync(target.PathWith(null), "{}", "Checking", cancellationToken);
        run.Print(
            $"The restart continues if this command ends. To follow it again: ham4db {Name} {target.Label} --status"
        );
        await FollowAsync(run, target, cancellationToken);
    }

    private static async Task FollowAsync(CommandRun run, Target target, CancellationToken cancellationToken)
    {
        var first = await run.Api.GetAsync(target.Path, cancellationToken);
        var last = await new WorkFollower(run, target.Path).FollowAsync<RestartModel>(
            first,
            ProgressOf,
            cancellationToken
        );
        await run.ShowAsync(last, _ => { });
        EnsureSuccess(target.Label, last.Read<RestartModel>());
        await ProtectionReturn.WaitAsync(run, target.Id, cancellationToken);
        run.Print($"Every server of {target.Label} was restarted.");
    }

    private static WorkProgress ProgressOf(RestartModel restart) =>
        new(
            restart.State == "running",
            restart.Message.Length > 0 ? $"  Waiting: {restart.Message}" : "",
            ListSteps(restart).Take(restart.Completed + 1)
        );

    private static void EnsureSuccess(string label, RestartModel restart)
    {
        if (restart.State != "succeeded")
        {
            var outcome = restart.State == "failed" ? $"failed. {restart.Message}" : "was canceled.";
            throw new CliException(ExitCodes.Failed, $"The rolling restart of {label} {outcome}");
        }
    }

    private static IEnumerable<string> ListSteps(RestartModel restart) =>
        restart.Steps.Select((step, index) => $"{index + 1}/{restart.Steps.Count} {Describe(step)}");

    private static string Describe(RestartStepModel step) =>
        step.Action switch
        {
            "check" => "Wait until the cluster is healthy.",
            "stop" => $"Stop {step.Instance}.",
            "hook" when step.Reboots => $"Update and reboot the host of {step.Instance}.",
            "hook" when step.Updates => $"Update the host of {step.Instance}.",
            "hook" => $"Run the hooks for {step.Instance}.",
            "start" => $"Start {step.Instance}.",
            "resume" => $"Wait until {step.Instance} replicates.",
            "switchover" => $"Switch over from {step.Instance} to a replica.",
            _ => $"{step.Action} {step.Instance}",
        };

    /// <param name="Id">A cluster's ID.</param>
    /// <param name="Label">Its alias if the operator has typed that. Any other name may change with the primary.</param>
    /// <param name="Extra">The parameter that asks for the hosts' updates; null for none.</param>
    private sealed record Target(string Id, string Label, string? Extra = null)
    {
        public string Path => ApiClient.Path("v2", "clusters", Id, Name);

        public string PathWith(string? parameter) =>
            $"{Path}?{string.Join('&', new[] { parameter, Extra }.OfType<string>())}".TrimEnd('?');
    }
}
