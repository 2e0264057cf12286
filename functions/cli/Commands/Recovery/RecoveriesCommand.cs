using System.CommandLine;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;

namespace Ham4Db.Cli.Commands;

/// <summary><c>recoveries</c>: those that ran or run, one with its timeline, and the switches of automatic ones.</summary>
internal static class RecoveriesCommand
{
    public static Command Create(CliEnvironment environment)
    {
        var what = new Argument<string>("cluster|uid")
        {
            Description = "A cluster, or a recovery's ID or a unique prefix of it.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var attempts = new Option<bool>("--attempts")
        {
            Description = "Also list the attempts that another recovery of their incident has superseded.",
        };
        return ClientCommand.Create(
            "recoveries",
            "List recoveries, or show the timeline of one.",
            environment,
            [
                what,
                attempts,
                Switch("enable", "Enable automatic recovery, everywhere or for one cluster.", "enable", environment),
                Switch("disable", "Disable automatic recovery, everywhere or for one cluster.", "disable", environment),
                Switch(
                    "status",
                    "Show whether automatic recovery is enabled, and what blocks it in one cluster.",
                    "check",
                    environment
                ),
            ],
            (run, cancellationToken) =>
                ShowAsync(run, run.Parsed.GetValue(what), run.Parsed.GetValue(attempts), cancellationToken)
        );
    }

    private static async Task ShowAsync(
        CommandRun run,
        string? what,
        bool hasAttempts,
        CancellationToken cancellationToken
    )
    {
        var uid = what is null ? null : await IdPrefix.FindRecoveryAsync(run.Api, what, cancellationToken);
        if (uid is not null)
        {
            var one = await run.Api.GetAsync(ApiClient.Path("v2", "recoveries", uid), cancellationToken);
            await run.ShowAsync(one, answer => RecoveryView.Show(run.Screen, answer.Read<RecoveryDetailModel>()));
            return;
        }

        var filter = (what, hasAttempts) switch
        {
            (null, false) => "",
            (null, true) => "?attempts=true",
            _ => $"?cluster={Uri.EscapeDataString(what)}{(hasAttempts ? "&attempts=true" : "")}",
        };
        var all = await run.Api.GetAsync(ApiClient.Path("v2", "recoveries") + filter, cancellationToken);
        await run.ShowAsync(all, answer => RecoveriesView.Show(run.Screen, answer.Read<List<RecoveryModel>>()));
    }

    private static Command Switch(string name, string description, string verb, CliEnvironment environment)
    {
        var cluster = new Option<string>("--cluster")
        {
            Description = "Apply to this cluster only. Specify its ID, name, alias, or one of its instances.",
        };
        return ClientCommand.Create(name, description, environment, [cluster], async (run, cancellationToken) =>
        {
            var one = run.Parsed.GetValue(cluster);
            var path = one is null
                ? ApiClient.Path($"{verb}-global-recoveries")
                : ApiClient.Path($"{verb}-cluster-recoveries", one);
            await run.ShowAsync(await run.Api.ChangeAsync(path, cancellationToken), answer =>
                run.Screen.Line(
                    SafeText.Markup(
                        one is null
                            ? $"Automatic recoveries are {answer.Read<string>()}."
                            : $"{answer.Message.TrimEnd('.')}."
                    )
                )
            );
        });
    }
}
