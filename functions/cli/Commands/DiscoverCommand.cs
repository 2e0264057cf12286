using System.CommandLine;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;

namespace Ham4Db.Cli.Commands;

/// <summary><c>discover</c>: makes an instance known.</summary>
internal static class DiscoverCommand
{
    public static Command Create(CliEnvironment environment)
    {
        var instance = AddressArgument.Create("Any instance of the cluster.");
        return ClientCommand.Create(
            "discover",
            "Add an instance and discover the rest of its cluster.",
            environment,
            [instance],
            async (run, cancellationToken) =>
            {
                var path = ApiClient.Path(["discover", .. run.Parsed.GetRequiredValue(instance).Parts]);
                await run.ShowAsync(await run.Api.ChangeAsync(path, cancellationToken), answer =>
                {
                    var found = answer.Read<DiscoveredModel>();
                    var source = found.MasterKey is { IsGiven: true } ? $", a replica of {found.MasterKey}" : "";
                    run.Screen.Line(
                        SafeText.Markup(
                            $"{found.Key} is {found.FlavorName} {found.Version}{source}. The rest of its cluster is being discovered: see 'ham4db topology'."
                        )
                    );
                });
            }
        );
    }
}
