using System.CommandLine;
using System.Text.Json;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;

namespace Ham4Db.Cli.Commands;

/// <summary><c>place</c>: stores the zone, the site and the permanent rules of servers.</summary>
internal static class PlaceCommand
{
    public static Command Create(CliEnvironment environment)
    {
        var servers = new Argument<string[]>("instance")
        {
            Description = "Servers of one cluster.",
            HelpName = "host[:port]",
            Arity = ArgumentArity.OneOrMore,
        };
        var zone = new Option<string>("--zone")
        {
            Description = "Servers that can fail together share a zone.",
            HelpName = "name",
        };
        var site = new Option<string>("--site")
        {
            Description = "Any site other than the primary's is a standby site. Default site: main.",
            HelpName = "name",
        };
        var priority = new Option<int?>("--priority")
        {
            Description = "Of otherwise equal candidates, the highest is promoted. Default priority: 0.",
        };
        var promote = Rule("--promote", "Whether the servers can become the primary.");
        var acknowledge = Rule("--acknowledge", "Whether commits can wait for the servers.");
        return ClientCommand.Create(
            "place",
            "Store the zone, the site and the permanent rules of servers.",
            environment,
            [servers, zone, site, priority, promote, acknowledge],
            (run, cancellationToken) =>
            {
                var parsed = run.Parsed;
                if (
                    Array.TrueForAll<Option>([zone, site, priority, promote, acknowledge], option =>
                        parsed.GetResult(option) is null
                    )
                )
                {
                    throw new CliException(
                        ExitCodes.Usage,
                        "Give --zone, --site, --priority, --promote or --acknowledge. 'ham4db site list' shows the current values."
                    );
                }

                var instances = parsed.GetRequiredValue(servers);
                var body = new
                {
                    instances,
                    zone = parsed.GetValue(zone),
                    site = parsed.GetValue(site),
                    priority = parsed.GetValue(priority),
                    neverPromote = IsNever(parsed.GetValue(promote)),
                    neverAcknowledge = IsNever(parsed.GetValue(acknowledge)),
                };
                return PostAsync(run, instances[0], body, cancellationToken);
            }
        );
    }

    /// <summary>Changes the placement of a cluster, and shows the result.</summary>
    public static async Task PostAsync(CommandRun run, string cluster, object body, CancellationToken cancellationToken)
    {
        var answer = await run.Api.PostAsync(
            ApiClient.Path("v2", "clusters", cluster, "placement"),
            JsonSerializer.Serialize(body),
            cancellationToken
        );
        await run.ShowAsync(answer, shown => SitesView.Show(run.Screen, shown.Read<SitesModel>()));
    }

    private static Option<string> Rule(string name, string description) =>
        new Option<string>(name) { Description = description }.AcceptOnlyFromAmong("allow", "never");

    private static bool? IsNever(string? rule) => rule is null ? null : rule == "never";
}
