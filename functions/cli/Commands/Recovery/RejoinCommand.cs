using System.CommandLine;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;

namespace Ham4Db.Cli.Commands;

/// <summary><c>rejoin</c>: shows what a former primary would lose. The help omits <c>--discard</c> in favor of <c>rebuild</c>.</summary>
internal static class RejoinCommand
{
    public static Command Create(CliEnvironment environment)
    {
        var instance = AddressArgument.Create("The former primary.");
        var discards = new Option<bool>("--discard")
        {
            Description = "Rejoin, and discard the instance's errant transactions.",
            Hidden = true,
        };
        var force = new Option<bool>("--force")
        {
            Description = "With --discard, overwrite the data even if those transactions cannot be saved.",
            Hidden = true,
        };
        return ClientCommand.Create(
            "rejoin",
            "Show why a former primary has not rejoined, and what a rebuild would discard.",
            environment,
            [instance, discards, force],
            async (run, cancellationToken) =>
            {
                var approval = run.Parsed.GetValue(force) ? "?force=true" : "";
                var path =
                    ApiClient.Path("v2", "instances", run.Parsed.GetRequiredValue(instance).ToString(), "rejoin")
                    + (run.Parsed.GetValue(discards) ? approval : "?dryRun=true");
                await run.ShowAsync(await run.Api.PostAsync(path, "{}", cancellationToken), answer =>
                    Show(run.Screen, answer.Read<RejoinModel>())
                );
            }
        );
    }

    private static void Show(Screen screen, RejoinModel rejoin)
    {
        var instance = SafeText.Markup(rejoin.Instance.ToString());
        screen.Line(
            rejoin.Discarded switch
            {
                null => $"Whether [bold]{instance}[/] has errant transactions is unknown.",
                // The last probe knows less than the agent, whose finding follows.
                "" when rejoin.Problem.Length > 0 => $"[bold]{instance}[/] has not rejoined.",
                "" => $"[bold]{instance}[/] has no known errant transactions.",
                var alone => $"[bold]{instance}[/] has errant transactions: [yellow]{SafeText.Markup(alone)}[/]",
            }
        );
        if (rejoin.Problem.Length > 0)
        {
            screen.Line(SafeText.Markup(rejoin.Problem, "yellow"));
        }
        if (!rejoin.IsAccepted && rejoin.Discarded != "")
        {
            screen.Line(
                $"Changes that are no longer in its log cannot be exported. 'ham4db rebuild {instance}' shows whether the old data can be kept."
            );
        }
        var source = rejoin.Source is null ? "the primary" : SafeText.Markup(rejoin.Source.ToString()!);
        screen.Line(
            rejoin.IsAccepted
                ? $"[green]The server will be rewound or rebuilt, and will replicate from {source}.[/]"
                : $"To replace its data and let it replicate from {source}, run 'ham4db rebuild {instance} --confirm'."
        );
    }
}
