using System.CommandLine;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;

namespace Ham4Db.Cli.Commands;

/// <summary><c>recover</c>: does now what the analysis of an instance calls for.</summary>
internal static class RecoverCommand
{
    public static Command Create(CliEnvironment environment)
    {
        var instance = AddressArgument.Create(
            "The instance to recover: a failed primary or intermediate primary, or a primary that is read-only or cannot commit."
        );
        var candidate = AddressArgument.CreateOption(
            "--candidate",
            "The replica to promote. Default: the best candidate."
        );
        var dryRun = DryRunOption.Create();
        return ClientCommand.Create(
            "recover",
            "Recover a failed instance now, even if automatic recovery is blocked.",
            environment,
            [instance, candidate, dryRun],
            async (run, cancellationToken) =>
            {
                var failed = run.Parsed.GetRequiredValue(instance);
                if (run.Parsed.GetValue(dryRun))
                {
                    var body = new Dictionary<string, object?>
                    {
                        ["instance"] = failed.ToString(),
                        ["candidate"] = run.Parsed.GetValue(candidate)?.ToString(),
                    };
                    await RecoveryRun.PostAsync(
                        run,
                        failed.ToString(),
                        "recover",
                        body,
                        isDryRun: true,
                        cancellationToken
                    );
                    return;
                }

                var path = ApiClient.Path(["recover", .. failed.Parts, .. run.Parsed.GetValue(candidate)?.Parts ?? []]);
                await run.ShowAsync(await run.ChangeAsync(path, $"Recovering {failed}", cancellationToken), done =>
                    OutcomeView.Show(run.Screen, Sentence(failed, done.Read<InstanceAddress>()), done.Message)
                );
            }
        );
    }

    private static string Sentence(InstanceAddress failed, InstanceAddress successor) =>
        failed == successor
            ? $"{failed} was recovered and stays the primary."
            : $"{successor} took over from {failed}.";
}
