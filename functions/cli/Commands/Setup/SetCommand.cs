using System.CommandLine;
using System.Text.Json;
using Ham4Db.Cli.Rendering;
using Ham4Db.Functions.Api;
using Ham4Db.Functions.Records;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary><c>set</c>: shows or changes the settings that every server of a cluster shares.</summary>
internal static class SetCommand
{
    // Most steps wait for a moment, and saying why would only alarm.
    private static readonly TimeSpan RemarkDelay = TimeSpan.FromSeconds(10);

    public static Command Create(CliEnvironment environment)
    {
        var cluster = ClusterArgument.Create("A cluster from 'ham4db create' or 'ham4db protect'.");
        var values = new Argument<string[]>("name=value")
        {
            Description =
                "The new settings, such as max_connections=500. Without a change, the chosen ones are listed.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var unset = Repeatable("--unset", "name", "Return this setting to each server's own value.");
        var add = Repeatable("--add-rule", "line", "PostgreSQL: add this 'host' line to every pg_hba.conf.");
        var remove = Repeatable("--remove-rule", "line", "PostgreSQL: remove a line that --add-rule has added.");
        var dryRun = new Option<bool>("--dry-run") { Description = "Validate, show the plan, and change nothing." };
        return ClientCommand.Create(
            "set",
            "Show or change settings on every server of a cluster, with a rolling restart if they need one.",
            environment,
            [cluster, values, unset, add, remove, dryRun],
            async (run, cancellationToken) =>
            {
                var body = new ServerSettingsBody(
                    Parse(run.Parsed.GetValue(values) ?? []),
                    run.Parsed.GetValue(unset) ?? [],
                    run.Parsed.GetValue(add) ?? [],
                    run.Parsed.GetValue(remove) ?? []
                );
                var name = await SetupCommands.FindNameAsync(
                    run,
                    run.Parsed.GetRequiredValue(cluster),
                    cancellationToken
                );
                var path = $"{SetupChange.PathOf(name)}/settings";
                await (
                    body is { Set.Count: 0, Unset: [], AddRules: [], RemoveRules: [] }
                        ? ListAsync(run, path, cancellationToken)
                        : ChangeAsync(run, name, path, body, run.Parsed.GetValue(dryRun), cancellationToken)
                );
            }
        );
    }

    private static Option<string[]> Repeatable(string name, string helpName, string description) =>
        new(name) { Description = description, HelpName = helpName };

    private static Dictionary<string, string?> Parse(string[] words)
    {
        Dictionary<string, string?> values = [];
        foreach (var word in words)
        {
            if (word.Split('=', 2) is not [[not '-', ..] name, var value] || !values.TryAdd(name, value))
            {
                throw new CliException(
                    ExitCodes.Usage,
                    $"'{SafeText.Clean(word)}' is not a further setting. Write each once, as NAME=VALUE without spaces around '='."
                );
            }
        }

        return values;
    }

    private static async Task ListAsync(CommandRun run, string path, CancellationToken cancellationToken)
    {
        var answer = await run.Api.GetAsync(path, cancellationToken);
        var view = answer.Read<ServerSettingsView>();
        IEnumerable<string> lines =
        [
            .. view.Settings.Select(setting =>
                $"{setting.Name}={setting.Value}"
                + (
                    setting.AwaitsRestartOn.Count > 0
                        ? $"  (awaits a restart of {string.Join(", ", setting.AwaitsRestartOn)})"
                        : ""
                )
            ),
            .. view.AccessRules,
            .. view.Outdated.Select(host => $"{host} has missed a change. Repeat that command."),
        ];
        await run.ShowAsync(answer, _ =>
            RowsView.Lines(run.Screen, lines.DefaultIfEmpty("No setting has been chosen."))
        );
    }

    private static async Task ChangeAsync(
        CommandRun run,
        string cluster,
        string path,
        ServerSettingsBody body,
        bool isDryRun,
        CancellationToken cancellationToken
    )
    {
        var answer = await run.PostAsync(
            path + (isDryRun ? "?dryRun=true" : ""),
            JsonSerializer.Serialize(body, JsonSerializerOptions.Web),
            "Validating",
            cancellationToken
        );
        var view = answer.Read<SettingsChangeView>();
        run.Print(view.Differences);
        if (isDryRun)
        {
            run.Print(view.Steps.Select((step, index) => $"{index + 1}. {step}"));
        }
        else
        {
            var follower = new WorkFollower(run, $"{path}/change")
            {
                SkippedSteps = view.Completed,
                RemarkDelay = RemarkDelay,
            };
            answer = await follower.FollowAsync<SettingsChangeView>(answer, ProgressOf, cancellationToken);
            view = answer.Read<SettingsChangeView>();
        }

        await run.ShowAsync(answer, _ => { });
        if (view.State == SetupState.Failed)
        {
            throw new CliException(ExitCodes.Failed, view.Message);
        }

        await (isDryRun ? Task.CompletedTask : ProtectionReturn.WaitAsync(run, cluster, cancellationToken));
        run.Print(isDryRun && view.Steps.Count > 0 ? [] : ["Every server has these settings."]);
    }

    // A rollback replaces the remaining steps, so their number is not shown.
    private static WorkProgress ProgressOf(SettingsChangeView view) =>
        new(
            view.State == SetupState.Running,
            view.Message.Length > 0 ? $"  {view.Message}" : "",
            view.Steps.Take(view.Completed + 1).Select((step, index) => $"{index + 1}. {step}")
        );
}
