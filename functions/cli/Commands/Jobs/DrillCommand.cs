using System.CommandLine;
using System.Text.Json;
using Ham4Db.Cli.Client;

namespace Ham4Db.Cli.Commands;

/// <summary><c>drill</c>: rehearses a real failover.</summary>
internal static class DrillCommand
{
    public static Command Create(CliEnvironment environment)
    {
        var cluster = ClusterArgument.Create("The cluster.");
        var fault = new Option<string>("--fault")
        {
            Description = "Kill the primary, or suspend it so that it responds to nobody.",
            DefaultValueFactory = _ => "kill",
        }.AcceptOnlyFromAmong("kill", "isolate");
        var switchBack = new Option<bool>("--switch-back")
        {
            Description = "End with a switchover to the old primary.",
        };
        var at = StartTimeOption.Create(isRequired: false);
        var confirm = new Option<bool>("--confirm")
        {
            Description = "Accept the outage. Without it, the cluster is only checked.",
        };
        return ClientCommand.Create(
            "drill",
            "Rehearse a real failover of a protected cluster, and report the outage and the loss.",
            environment,
            [cluster, fault, switchBack, at, confirm],
            async (run, cancellationToken) =>
            {
                var parsed = run.Parsed;
                var body = new
                {
                    kind = "drill",
                    at = parsed.GetValue(at),
                    fault = parsed.GetValue(fault),
                    switchBack = parsed.GetValue(switchBack),
                    confirm = parsed.GetValue(confirm),
                };
                var path = ScheduleCommand.PathOf(parsed.GetRequiredValue(cluster));
                var answer = await run.PostAsync(
                    path + (body.confirm ? "" : "?dryRun=true"),
                    JsonSerializer.Serialize(body),
                    "Checking",
                    cancellationToken
                );
                if (!body.confirm)
                {
                    throw new CliException(
                        ExitCodes.Refused,
                        $"The cluster is ready. The drill will {body.fault} its primary, and applications will lose their connections. Repeat the command with --confirm."
                    );
                }

                await (
                    body.at is null
                        ? FollowAsync(run, parsed.GetRequiredValue(cluster), answer, cancellationToken)
                        : ScheduleCommand.ShowAddedAsync(run, answer)
                );
            }
        );
    }

    private static async Task FollowAsync(
        CommandRun run,
        string cluster,
        ApiAnswer started,
        CancellationToken cancellationToken
    )
    {
        run.Print($"The drill continues if this command ends. See 'ham4db schedule list {cluster}'.");
        var job = started.Read<JobModel>();
        var follower = new WorkFollower(run, ScheduleCommand.PathOf(job.ClusterId)) { Listed = (job.Uid, "drill") };
        var ended = await follower.FollowAsync<JobModel>(
            started,
            now => new(now.State is "scheduled" or "running", now.Message),
            cancellationToken
        );
        await run.ShowAsync(ended, _ => { });
        job = ended.Read<JobModel>();
        if (job.State != "succeeded")
        {
            throw new CliException(ExitCodes.Failed, $"The drill did not succeed. {job.Message}");
        }

        run.Print(job.Message);
    }
}
