using System.CommandLine;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;

namespace Ham4Db.Cli.Commands;

/// <summary><c>agents forget</c> and <c>managers forget</c>: ends the finding about a part that will not return.</summary>
internal static class ForgetPartCommand
{
    public static Command Create(string part, string naming, CliEnvironment environment)
    {
        var id = TextArgument.Create(part, naming);
        return ClientCommand.Create(
            "forget",
            $"Forget one {part} that is permanently gone.",
            environment,
            [id],
            async (run, cancellationToken) =>
            {
                var name = run.Parsed.GetRequiredValue(id);
                await run.Api.DeleteAsync(ApiClient.Path("v2", $"{part}s", name), cancellationToken);
                if (!run.AsJson)
                {
                    run.Screen.Line(SafeText.Markup($"The {part} {name} was forgotten."));
                }
            }
        );
    }
}
