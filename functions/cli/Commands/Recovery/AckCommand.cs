using System.CommandLine;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;

namespace Ham4Db.Cli.Commands;

/// <summary><c>ack</c>: acknowledges recoveries, so that the next one may start by itself at once.</summary>
internal static class AckCommand
{
    public static Command Create(CliEnvironment environment)
    {
        var what = new Argument<string>("cluster|uid")
        {
            Description = "A recovery's ID or a unique prefix of it, or a cluster to acknowledge all its recoveries.",
        };
        var comment = new Option<string>("--comment")
        {
            Description = "Your note, such as the cause.",
            Required = true,
        };
        return ClientCommand.Create(
            "ack",
            "Acknowledge a recovery, which unblocks automatic recovery of its cluster.",
            environment,
            [what, comment],
            async (run, cancellationToken) =>
            {
                var target = run.Parsed.GetRequiredValue(what);
                var uid = await IdPrefix.FindRecoveryAsync(run.Api, target, cancellationToken);
                var path = uid is not null
                    ? ApiClient.Path("ack-recovery", "uid", uid)
                    : ApiClient.Path("ack-recovery", "cluster", target);
                var query = "?comment=" + Uri.EscapeDataString(run.Parsed.GetRequiredValue(comment));
                await run.ShowAsync(await run.Api.ChangeAsync(path + query, cancellationToken), answer =>
                    run.Screen.Line(SafeText.Markup(Singular(answer.Message)))
                );
            }
        );
    }

    // The route keeps its wording for orchestrator's clients.
    private static string Singular(string message) =>
        message.Replace(" 1 recoveries", " 1 recovery", StringComparison.Ordinal);
}
