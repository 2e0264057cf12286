using System.CommandLine;
using System.Text.Json;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;

namespace Ham4Db.Cli.Commands;

/// <summary><c>schedule</c>: schedules switchovers and rolling restarts, and lists and cancels jobs.</summary>
internal static class ScheduleCommand
{
    public static Command Create(CliEnvironment environment) =>
        new("schedule", "Schedule a switchover or a rolling restart, and list or cancel scheduled work and drills.")
        {
            Add(
                environment,
                "switchover",
                "switchover",
                AddressArgument.CreateOption("--to", "The new primary. Default: the best replica at that time.")
            ),
            Add(environment, "rolling-restart", "rollingRestart", target: null),
            List(environment),
            Cancel(environment),
        };

    public static string PathOf(string cluster) => ApiClient.Path("v2", "clusters", cluster, "jobs");

    public static Task ShowAddedAsync(CommandRun run, ApiAnswer answer)
    {
        var job = answer.Read<JobModel>();
        return run.ShowAsync(answer, _ =>
            RowsView.Lines(
                run.Screen,
                [$"Scheduled for {job.At:u}. To cancel it: ham4db schedule cancel {job.ClusterId} {job.Uid}"]
            )
        );
    }

    private static Command Add(CliEnvironment environment, string name, string kind, Option<InstanceAddress>? target)
    {
        var cluster = ClusterArgument.Create("The cluster.");
        var at = StartTimeOption.Create(isRequired: true);
        return ClientCommand.Create(
            name,
            $"Schedule a {name.Replace('-', ' ')}.",
            environment,
            target is null ? [cluster, at] : [cluster, at, target],
            async (run, cancellationToken) =>
            {
                var body = new
                {
                    kind,
                    at = run.Parsed.GetValue(at),
                    to = target is null ? null : run.Parsed.GetValue(target)?.ToString(),
                };
                var answer = await run.Api.PostAsync(
                    PathOf(run.Parsed.GetRequiredValue(cluster)),
                    JsonSerializer.Serialize(body),
                    cancellationToken
                );
                await ShowAddedAsync(run, answer);
            }
        );
    }

    private static Command List(CliEnvironment environment)
    {
        var cluster = ClusterArgument.Create("The cluster.");
        return ClientCommand.Create(
            "list",
            "List the scheduled work and the drills of a cluster, with their reports.",
            environment,
            [cluster],
            async (run, cancellationToken) =>
            {
                var answer = await run.Api.GetAsync(PathOf(run.Parsed.GetRequiredValue(cluster)), cancellationToken);
                var rows = answer
                    .Read<List<JobModel>>()
                    .Select(job => new[] { job.Uid, $"{job.At:u}", Words.Spaced(job.Kind), job.State, job.Message });
                await run.ShowAsync(answer, _ =>
                    RowsView.Show(run.Screen, "Nothing is scheduled.", ["ID", "Time", "Job", "State", "Report"], rows)
                );
            }
        );
    }

    private static Command Cancel(CliEnvironment environment)
    {
        var cluster = ClusterArgument.Create("The cluster.");
        var id = TextArgument.Create("id", "The job's ID, or its beginning.");
        return ClientCommand.Create(
            "cancel",
            "Cancel a job that has not begun.",
            environment,
            [cluster, id],
            async (run, cancellationToken) =>
            {
                var path = PathOf(run.Parsed.GetRequiredValue(cluster));
                var uid = await IdPrefix.ExpandAsync(run.Api, path, run.Parsed.GetRequiredValue(id), cancellationToken);
                var answer = await run.Api.PostAsync(
                    $"{path}/{Uri.EscapeDataString(uid)}/cancel",
                    "{}",
                    cancellationToken
                );
                await run.ShowAsync(answer, _ => RowsView.Lines(run.Screen, [$"Job {uid} is canceled."]));
            }
        );
    }
}
