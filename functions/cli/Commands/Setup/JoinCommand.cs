using System.CommandLine;
using System.Diagnostics;
using System.Net.Sockets;
using System.Text.Json;
using Ham4Db.Engines.Shared.Joining;
using Ham4Db.Engines.Shared.Tls;
using Ham4Db.Functions.Api;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary><c>join</c>: sets up a further manager.</summary>
internal static class JoinCommand
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);

    // Agents restart when they get a new CA, which is just when the other managers join again.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    public static Command Create(CliEnvironment environment)
    {
        var manager = TextArgument.Create("manager", "A running manager, as host:port.");
        var token = JoinOptions.Token("ham4db token --manager");
        var address = ManagerInstallation.AddressOption();
        var command = new Command("join", "Set up this host as a further manager.") { manager, token, address };
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var text = JoinOptions.TokenOf(parsed.GetValue(token), environment);
                ManagerInstallation.EnsurePackaged("ham4db join");
                var (url, isChanged) = await RunAsync(
                    parsed.GetRequiredValue(manager),
                    text,
                    parsed.GetValue(address),
                    cancellationToken
                );
                await environment.Output.WriteLineAsync(
                    $"This manager has {(isChanged ? "" : "already ")}joined, and runs at {url}.",
                    CancellationToken.None
                );
                return ExitCodes.Ok;
            }
        );
        return command;
    }

    private static async Task<(Uri Url, bool IsChanged)> RunAsync(
        string manager,
        string token,
        string? address,
        CancellationToken cancellationToken
    )
    {
        var (client, managers) = await JoinClient.OpenAsync(manager, token, cancellationToken);
        using var closing = client;
        var hasOtherAuthority = KeyFiles.Exist && !AuthorityPin.Overlap(client.Authority, KeyFiles.Load().Trusted);
        if (hasOtherAuthority || await ManagerInstallation.IsConfiguredByHandAsync())
        {
            throw new CliException(
                ExitCodes.Refused,
                "This host has a manager with its own configuration or CA. Use another host, or purge and reinstall the package."
            );
        }

        var name = await ManagerInstallation.ChooseNameAsync(address);
        var answer = await client.SendAsync(
            "join/manager",
            new() { ["token"] = token, ["name"] = name },
            cancellationToken
        );
        var shared = answer.Deserialize<ManagerSecretsView>(V2Json.Options)!;
        var keys = KeyRing.Of(
            client.Authority,
            shared.AuthorityKey,
            shared.Secret,
            shared.Next,
            shared.TokenSalt ?? ""
        );
        var ports = shared.Ports ?? [];
        await OwnName.EnsureNotAnothersAsync(name, "server or router", ports.Select(port => port.Host));
        await EnsureReachableAsync(ports, cancellationToken);
        var isChanged = await KeyFiles.SaveAsync(keys);
        isChanged |= await ManagerInstallation.AdoptConfigurationAsync(shared.Configuration);
        isChanged |= await ManagerInstallation.SetVariableAsync(ManagerInstallation.StorageVariable, shared.Storage);

        // This host keeps a token that it has replaced, if the other manager still has the first one.
        return await ManagerInstallation.StartAsync(KeyFiles.Load(), name, managers, isChanged, cancellationToken);
    }

    // A manager that cannot reach a server would only find out when it has to replace one.
    private static async Task EnsureReachableAsync(IEnumerable<NeededPort> ports, CancellationToken cancellationToken)
    {
        var problems = await Task.WhenAll(ports.Select(port => TestAsync(port.Host, port.Port, cancellationToken)));
        if (problems.OfType<string>().ToList() is [_, ..] closed)
        {
            throw new CliException(ExitCodes.Refused, string.Join('\n', closed));
        }
    }

    private static async Task<string?> TestAsync(string host, int port, CancellationToken cancellationToken)
    {
        var waited = Stopwatch.StartNew();
        while (!await CanConnectAsync(host, port, cancellationToken))
        {
            if (waited.Elapsed > Patience)
            {
                return $"This host cannot connect to port {port} of {host}. Check that {host} is up, and open that port.";
            }

            await Task.Delay(TimeSpan.FromMilliseconds(500), cancellationToken);
        }

        return null;
    }

    private static async Task<bool> CanConnectAsync(string host, int port, CancellationToken cancellationToken)
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket
                .ConnectAsync(host, port, cancellationToken)
                .AsTask()
                .WaitAsync(ConnectTimeout, cancellationToken);
            return true;
        }
        catch (Exception exception) when (exception is SocketException or TimeoutException)
        {
            return false;
        }
    }
}
