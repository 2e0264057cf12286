using System.CommandLine;
using System.Text.Json.Nodes;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;

namespace Ham4Db.Cli.Commands;

/// <summary><c>desired</c>: shows or changes what a cluster should look like.</summary>
internal static class DesiredCommand
{
    public static Command Create(CliEnvironment environment)
    {
        var cluster = ClusterArgument.Create("The cluster.");
        var acknowledgers = new Option<int?>("--acknowledgers")
        {
            Description = "Set how many replicas a commit waits for; 0 for none.",
        };
        var whenTooFew = new Option<string>("--when-too-few")
        {
            Description = "Set whether commits block or degrade while fewer replicas can acknowledge.",
        };
        whenTooFew.AcceptOnlyFromAmong("block", "degrade");
        var acrossZones = new Option<string>("--across-zones")
        {
            Description = "Set whether only replicas outside the primary's zone acknowledge commits.",
        }.AcceptOnlyFromAmong("on", "off");
        var adopt = new Option<bool>("--adopt") { Description = "Accept the cluster as it is now." };
        return ClientCommand.Create(
            "desired",
            "Show or change the desired state of a cluster, and list the differences from it.",
            environment,
            [cluster, acknowledgers, whenTooFew, acrossZones, adopt],
            async (run, cancellationToken) =>
            {
                var path = ApiClient.Path("v2", "clusters", run.Parsed.GetRequiredValue(cluster), "desired");
                var body = new JsonObject
                {
                    ["acknowledgers"] = run.Parsed.GetValue(acknowledgers),
                    ["whenTooFew"] = run.Parsed.GetValue(whenTooFew),
                    ["adopt"] = run.Parsed.GetValue(adopt) ? true : null,
                };
                var hasChange = body.Any(member => member.Value is not null);
                if (run.Parsed.GetValue(acrossZones) is { } word)
                {
                    await (
                        hasChange
                            ? throw new CliException(ExitCodes.Usage, "Use --across-zones in a command of its own.")
                            : PlaceCommand.PostAsync(
                                run,
                                run.Parsed.GetRequiredValue(cluster),
                                new { acrossZones = word == "on" },
                                cancellationToken
                            )
                    );
                    return;
                }

                var answer = hasChange
                    ? await run.Api.PostAsync(path, body.ToJsonString(), cancellationToken)
                    : await run.Api.GetAsync(path, cancellationToken);
                await run.ShowAsync(answer, shown => DesiredView.Show(run.Screen, shown.Read<DesiredStateModel>()));
            }
        );
    }
}
