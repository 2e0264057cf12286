using System.CommandLine;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;

namespace Ham4Db.Cli.Commands;

/// <summary><c>names</c>: which name a host is known by, and under which name replicas are to find an instance.</summary>
internal static class NamesCommand
{
    public static Command Create(CliEnvironment environment)
    {
        var command = new Command("names", "Show resolved host names.")
        {
            Reset(environment),
            Resolve(environment),
            Register(environment),
            Deregister(environment),
        };
        ClientCommand.Enable(command, environment, async (run, cancellationToken) =>
            await run.ShowAsync(
                await run.Api.GetAsync(ApiClient.Path("hostname-resolve-cache"), cancellationToken),
                answer =>
                {
                    foreach (var (host, name) in answer.Read<Dictionary<string, CachedNameModel>>())
                    {
                        run.Screen.Line(SafeText.Markup($"{host} is known as {name.Object}"));
                    }
                }
            )
        );
        return command;
    }

    private static Command Reset(CliEnvironment environment) =>
        ClientCommand.Create(
            "reset",
            "Clear the cache of host names.",
            environment,
            [],
            async (run, cancellationToken) =>
                await run.ShowAsync(
                    await run.Api.ChangeAsync(ApiClient.Path("reset-hostname-resolve-cache"), cancellationToken),
                    _ => run.Screen.Line("The host name cache was cleared.")
                )
        );

    private static Command Resolve(CliEnvironment environment)
    {
        var instance = AddressArgument.Create("An address.");
        return ClientCommand.Create(
            "resolve",
            "Connect to an address and show the instance's name.",
            environment,
            [instance],
            async (run, cancellationToken) =>
                await run.ShowAsync(
                    await run.Api.GetAsync(
                        ApiClient.Path(["resolve", .. run.Parsed.GetRequiredValue(instance).Parts]),
                        cancellationToken
                    ),
                    answer => run.Screen.Line(SafeText.Markup(answer.Read<InstanceAddress>().ToString()!))
                )
        );
    }

    private static Command Register(CliEnvironment environment)
    {
        var instance = AddressArgument.Create("The instance.");
        var name = new Argument<string>("name")
        {
            Description = "The host name for replicas to use, such as a virtual address.",
        };
        return ClientCommand.Create(
            "register",
            "Set the host name that replicas use to reach an instance.",
            environment,
            [instance, name],
            async (run, cancellationToken) =>
            {
                var (address, host) = (run.Parsed.GetRequiredValue(instance), run.Parsed.GetRequiredValue(name));
                await run.ShowAsync(
                    await run.Api.ChangeAsync(
                        ApiClient.Path(["register-hostname-unresolve", .. address.Parts, host]),
                        cancellationToken
                    ),
                    _ => run.Screen.Line(SafeText.Markup($"Replicas will connect to {address} as {host}."))
                );
            }
        );
    }

    private static Command Deregister(CliEnvironment environment)
    {
        var instance = AddressArgument.Create("The instance.");
        return ClientCommand.Create(
            "deregister",
            "Make replicas use an instance's own host name again.",
            environment,
            [instance],
            async (run, cancellationToken) =>
            {
                var address = run.Parsed.GetRequiredValue(instance);
                await run.ShowAsync(
                    await run.Api.ChangeAsync(
                        ApiClient.Path(["deregister-hostname-unresolve", .. address.Parts]),
                        cancellationToken
                    ),
                    _ => run.Screen.Line(SafeText.Markup($"Replicas will connect to {address} by its own host name."))
                );
            }
        );
    }
}
