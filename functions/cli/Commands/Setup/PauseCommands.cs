using System.CommandLine;
using System.Text.Json.Nodes;
using Ham4Db.Cli.Client;
using Ham4Db.Functions.Api;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary>The commands <c>pause</c> and <c>resume</c>.</summary>
internal static class PauseCommands
{
    public static Command[] Create(CliEnvironment environment) => [Pause(environment), Resume(environment)];

    private static Command Pause(CliEnvironment environment)
    {
        var cluster = ClusterArgument.Create("The cluster.");
        var reason = new Option<string>("--reason") { Description = "Why. 'ham4db status' shows it." };
        var duration = new Option<string>("--for")
        {
            Description =
                "How long you expect to need. After that, the pause raises an alert but does not end. Default: 1h.",
            HelpName = "duration",
        };
        var hold = new Option<bool>("--hold-applications")
        {
            Description = "Let the routers pass no application through until the cluster is resumed.",
        };
        var force = new Option<bool>("--force")
        {
            Description = "Pause even while Ham4Db is changing the cluster. That change then fails.",
        };
        return ClientCommand.Create(
            "pause",
            "Take a cluster over for a restore or an upgrade. Ham4Db changes nothing in it until 'ham4db resume'.",
            environment,
            [cluster, reason, duration, hold, force],
            async (run, cancellationToken) =>
            {
                var name = run.Parsed.GetRequiredValue(cluster);
                var body = new JsonObject
                {
                    ["reason"] = run.Parsed.GetValue(reason),
                    ["duration"] = run.Parsed.GetValue(duration),
                    ["holdApplications"] = run.Parsed.GetValue(hold),
                    ["force"] = run.Parsed.GetValue(force),
                };
                var path = ApiClient.Path("v2", "clusters", name, "pause");
                var answer = await run.PostAsync(path, body.ToJsonString(), "Pausing", cancellationToken);
                run.Print(Describe(name, answer.Read<PauseView>()));
                await run.ShowAsync(answer, _ => { });
            }
        );
    }

    private static IEnumerable<string> Describe(string name, PauseView view)
    {
        yield return $"{name} is paused. Nothing is promoted, fenced, restarted or rebuilt until you run 'ham4db resume {name}'.";
        if (view.Pause.HoldsApplications)
        {
            yield return "The routers hold applications back.";
        }

        yield return $"From {view.Pause.Until:u}, the pause raises an alert.";
        foreach (var warning in view.Warnings)
        {
            yield return $"Warning: {warning.TrimEnd('.')}. That agent gets the pause when it returns.";
        }
    }

    private static Command Resume(CliEnvironment environment)
    {
        var cluster = ClusterArgument.Create("The cluster.");
        var from = new Option<string>("--from")
        {
            Description = "Make this host the primary, and replace the data of the others with a copy of its data.",
            HelpName = "host",
        };
        var without = new Option<string[]>("--without")
        {
            Description = "With --from: remove this host, which is permanently gone. Can be repeated.",
            HelpName = "host",
        };
        var poweredOff = new Option<bool>("--powered-off")
        {
            Description = "With --without: you have made sure that those hosts are off, and not merely unreachable.",
        };
        var confirm = new Option<bool>("--confirm")
        {
            Description = "With --from: accept what the other hosts lose. Without it, the command only shows that.",
        };
        var force = new Option<bool>("--force")
        {
            Description = "Without --from: resume although something has diverged. Ham4Db treats that as a failure.",
        };
        var dryRun = new Option<bool>("--dry-run") { Description = "Compare the servers, and change nothing." };
        return ClientCommand.Create(
            "resume",
            "End a pause. Without --from, nothing may have diverged.",
            environment,
            [cluster, from, without, poweredOff, confirm, force, dryRun],
            (run, cancellationToken) =>
            {
                var parsed = run.Parsed;
                var name = parsed.GetRequiredValue(cluster);
                var dropped = parsed.GetValue(without) ?? [];
                return (parsed.GetValue(from), parsed.GetValue(force)) switch
                {
                    (null, _) when dropped.Length > 0 => throw new CliException(
                        ExitCodes.Usage,
                        "--without requires --from."
                    ),
                    (null, var isForced) => ResumeAsync(
                        run,
                        name,
                        isForced,
                        parsed.GetValue(dryRun),
                        cancellationToken
                    ),
                    (_, true) => throw new CliException(ExitCodes.Usage, "--force cannot be combined with --from."),
                    (var source, _) => new ResumeFrom(run, name, source, dropped, parsed.GetValue(poweredOff)).RunAsync(
                        parsed.GetValue(confirm),
                        parsed.GetValue(dryRun),
                        cancellationToken
                    ),
                };
            }
        );
    }

    private static async Task ResumeAsync(
        CommandRun run,
        string name,
        bool isForced,
        bool isDryRun,
        CancellationToken cancellationToken
    )
    {
        var answer = await run.PostAsync(
            ApiClient.Path("v2", "clusters", name, "resume") + (isDryRun ? "?dryRun=true" : ""),
            new JsonObject { ["force"] = isForced }.ToJsonString(),
            "Comparing the servers",
            cancellationToken
        );
        var view = answer.Read<ResumeView>();
        run.Print(view.Divergence);
        await run.ShowAsync(answer, _ => { });
        if (isDryRun && !isForced && view.Divergence.Count > 0)
        {
            throw new CliException(ExitCodes.Refused, $"{name} can be resumed only with --from or --force.");
        }

        run.Print(
            !view.WasPaused ? $"{name} is not paused."
            : isDryRun ? $"{name} can be resumed."
            : $"{name} is resumed."
        );
    }
}
