using System.CommandLine;
using System.Net.Sockets;
using System.Text.Json;
using Ham4Db.Cli.Client;
using Ham4Db.Engines.Shared.Joining;
using Ham4Db.Engines.Shared.Tls;
using Ham4Db.Functions.Api;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary><c>join</c>: sets up a further manager.</summary>
internal static class JoinCommand
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);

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
                    $"This manager has {(isChanged ? "" : "already ")}joined, and runs at {url}."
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
        var hasOtherAuthority =
            ManagerInstallation.HasAuthority
            && !AuthorityPin.IsSame(client.Authority, ManagerInstallation.LoadAuthority().Pem);
        if (hasOtherAuthority || await ManagerInstallation.IsConfiguredByHandAsync())
        {
            throw new CliException(
                ExitCodes.Refused,
                "This host has a manager with its own configuration or CA. Use another host, or purge and reinstall the package."
            );
        }

        var earlier = await ManagerInstallation.ReadVariableAsync(ManagerInstallation.UrlVariable);
        var name = ManagerInstallation.NameOf(address ?? (earlier is null ? null : new Uri(earlier).IdnHost));
        var shared = await client.SendAsync(
            "join/manager",
            new() { ["token"] = token, ["name"] = name },
            cancellationToken
        );
        var authority = new Authority(client.Authority, $"{shared["authorityKey"]}", $"{shared["secret"]}");
        await EnsureReachableAsync(client, authority, cancellationToken);
        var isChanged = ManagerInstallation.HasAuthority && ManagerInstallation.LoadAuthority().Pem != authority.Pem;
        await ManagerInstallation.SaveAsync(authority);
        isChanged |= await ManagerInstallation.AdoptConfigurationAsync(shared["configuration"]?.ToString());
        isChanged |= await ManagerInstallation.SetVariableAsync(
            ManagerInstallation.StorageVariable,
            $"{shared["storage"]}"
        );
        return await ManagerInstallation.StartAsync(authority, name, managers, isChanged, cancellationToken);
    }

    // A manager that cannot reach a server would only find out when it has to replace one.
    private static async Task EnsureReachableAsync(
        JoinClient manager,
        Authority authority,
        CancellationToken cancellationToken
    )
    {
        const int AgentPort = 15000;
        using var admin = new JoinClient(manager.Manager, manager.Authority, authority.Secrets.AdminToken);
        var hosts = (await admin.SendAsync("hosts", body: null, cancellationToken))
            .Deserialize<HostsView>(ApiJson.Options)!
            .Hosts;

        // A host that is down must not keep a failed manager from being replaced.
        var down = (await admin.SendAsync("instances", body: null, cancellationToken))
            .Deserialize<List<InstanceModel>>(ApiJson.Options)!
            .Where(instance => !instance.Freshness.IsLastCheckValid)
            .Select(instance => instance.Key.Host)
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        var targets = hosts
            .Where(host => host is { Cluster.Length: > 0, IsRemoved: false })
            .Where(host => host.Kind == "router" || !down.Contains(host.Name))
            .SelectMany(
                host => host.Kind == "router" ? [HAProxyConfiguration.AdminPort] : new[] { host.Port, AgentPort },
                (host, port) => (host.Name, Port: port)
            );
        var problems = await Task.WhenAll(
            targets.Distinct().Select(target => TestAsync(target.Name, target.Port, cancellationToken))
        );
        if (problems.OfType<string>().ToList() is [_, ..] closed)
        {
            throw new CliException(ExitCodes.Refused, string.Join('\n', closed));
        }
    }

    private static async Task<string?> TestAsync(string host, int port, CancellationToken cancellationToken)
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket
                .ConnectAsync(host, port, cancellationToken)
                .AsTask()
                .WaitAsync(ConnectTimeout, cancellationToken);
            return null;
        }
        catch (Exception exception) when (exception is SocketException or TimeoutException)
        {
            return $"This host cannot connect to port {port} of {host}. Check that {host} is up, and open that port.";
        }
    }
}
