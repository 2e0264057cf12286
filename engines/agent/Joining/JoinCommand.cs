using System.Net;
using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Configuration;
using Ham4Db.Engines.Shared.Joining;
using Ham4Db.Engines.Shared.Tls;

namespace Ham4Db.Agent.Joining;

/// <summary><c>ham4db-agent join</c>: gets this host its certificate, and starts the agent beside its server.</summary>
internal static class JoinCommand
{
    public const string Usage =
        "ham4db-agent join MANAGER --token TOKEN [--address NAME] [--port DATABASE-PORT] [--replace]";

    /// <returns>The exit code.</returns>
    /// <exception cref="JoinException">The host has not joined.</exception>
    public static async Task<int> RunAsync(string[] arguments)
    {
        var given = ParseOptions([.. arguments.Skip(1).SelectMany(SplitValue)]);
        var token = given?.GetValueOrDefault("--token") ?? Environment.GetEnvironmentVariable(JoinClient.TokenVariable);
        if (arguments is not [[not '-', ..] manager, ..] || given is null || token is null)
        {
            await Console.Error.WriteLineAsync($"usage: {Usage}");
            return 2;
        }

        SystemSetup.EnsureRootAndSystemd("ham4db-agent join");
        var earlier = await AgentInstallation.ReadConfigurationAsync();
        var name = (
            given.GetValueOrDefault("--address") ?? earlier?["AdvertisedAddress"]?.ToString() ?? Dns.GetHostName()
        ).ToLowerInvariant();
        if (!given.ContainsKey("--address"))
        {
            await OwnName.EnsureAsync(name, " --replace");
        }

        var server = Choose(await LocalServer.FindAllAsync(), given.GetValueOrDefault("--port"));
        var account = await server.ReadAccountAsync();
        var installation = new AgentInstallation(server, name, account[0], account[1]);
        await installation.CheckAsync();
        var (client, managers) = await JoinClient.OpenAsync(manager, token.Trim(), CancellationToken.None);
        using (client)
        {
            await OwnName.EnsureNotAnothersAsync(name, "manager", managers.Select(url => new Uri(url).IdnHost));
            await EnsureReachableAsync(managers, client.Authority);
            var files = new HostFiles(AuthorityPin.HostFolder);
            var isRepeated =
                earlier?["HostFolder"] is not null
                && $"{earlier["AdvertisedAddress"]}" == name
                && AuthorityPin.Overlap(client.Authority, files.TryRead(files.Authority) ?? "");
            if (earlier is not null && !isRepeated && !given.ContainsKey("--replace"))
            {
                throw new JoinException(
                    $"{AgentOptionsReader.DefaultFile} configures this agent for another name or other managers. Use --replace to overwrite it."
                );
            }

            var identity = await HostIdentity.ReadOrCreateAsync(
                name,
                isRepeated ? $"{earlier!["Server"]?["Token"]}" : null,
                client
            );
            var answer = await client.SendAsync(
                "join/host",
                identity.ToRequest(token.Trim(), server),
                CancellationToken.None
            );

            // The pause is that of a cluster which this host has left, or of managers that are lost. Nobody could end it.
            if (identity.Token != $"{earlier?["Server"]?["Token"]}")
            {
                StateStore.DeletePause(new AgentOptions().StateFolder);
            }

            var isChanged = await identity.SaveAsync(client.Authority, answer, account);
            isChanged = await installation.StartAsync(identity.Token, isChanged);
            Console.WriteLine(
                isChanged ? $"{name} has joined with {server}." : $"{name} has already joined with {server}."
            );
        }

        return 0;
    }

    private static string[] SplitValue(string word) => word is ['-', '-', ..] ? word.Split('=', 2) : [word];

    private static Dictionary<string, string>? ParseOptions(List<string> words)
    {
        Dictionary<string, string> given = words.Remove("--replace") ? new() { ["--replace"] = "" } : [];
        foreach (var pair in words.Chunk(2))
        {
            if (
                pair is not [("--token" or "--address" or "--port") and var option, var value]
                || !given.TryAdd(option, value)
            )
            {
                return null;
            }
        }

        return given;
    }

    private static LocalServer Choose(List<LocalServer> servers, string? port)
    {
        var listed = string.Concat(servers.Select(server => $"\n  {server}"));
        if (port is null && servers.Count > 1 && !Console.IsInputRedirected)
        {
            Console.Write($"This host runs several servers:{listed}\nPort of the server to manage: ");
            port = Console.ReadLine()?.Trim();
        }

        return servers.FindAll(server => port is null || $"{server.Port}" == port) switch
        {
            [var only] => only,
            _ when servers.Count == 0 => throw new JoinException(
                "No MariaDB, MySQL, PostgreSQL or openGauss server runs on this host. Install and start it first."
            ),
            _ => throw new JoinException($"Choose one of this host's servers with --port:{listed}"),
        };
    }

    // The agent calls managers by the names that they advertise, whatever address was typed.
    private static async Task EnsureReachableAsync(List<string> managers, string authority)
    {
        var failure = new JoinException("The manager has not finished starting. Try again.");
        foreach (var manager in managers)
        {
            try
            {
                using var client = new JoinClient(new(manager), authority);
                await client.SendAsync("join", body: null, CancellationToken.None);
                return;
            }
            catch (JoinException exception)
            {
                failure = new($"Agents reach the manager at {manager}. {exception.Message}", isUnreachable: true);
            }
        }

        throw failure;
    }
}
