using System.CommandLine;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;

namespace Ham4Db.Cli.Commands;

/// <summary><c>accept-primary</c>: ends the demotion of a former primary.</summary>
internal static class AcceptPrimaryCommand
{
    public static Command Create(CliEnvironment environment)
    {
        var instance = AddressArgument.Create("The former primary.");
        return ClientCommand.Create(
            "accept-primary",
            "Accept a demoted server as the primary again, and stop fencing it.",
            environment,
            [instance],
            async (run, cancellationToken) =>
            {
                var key = run.Parsed.GetRequiredValue(instance).ToString();
                var answer = await run.Api.PostAsync(
                    ApiClient.Path("v2", "instances", key, "accept-primary"),
                    "{}",
                    cancellationToken
                );
                await run.ShowAsync(answer, body => Show(run.Screen, body.Read<AcceptedPrimaryModel>()));
            }
        );
    }

    private static void Show(Screen screen, AcceptedPrimaryModel accepted)
    {
        var instance = SafeText.Markup(accepted.Instance.ToString());
        screen.Line($"[bold]{instance}[/] is accepted as the primary.");
        foreach (var demoted in accepted.Demoted)
        {
            screen.Line($"{SafeText.Markup(demoted.ToString())} is demoted, and rejoins unless it has diverged.");
        }

        if (accepted.IsReadOnly)
        {
            screen.Line($"The server is still read-only: ham4db set-writeable {instance}");
        }
    }
}
