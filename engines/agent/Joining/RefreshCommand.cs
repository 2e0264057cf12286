using Ham4Db.Engines.Shared.Joining;

namespace Ham4Db.Agent.Joining;

/// <summary><c>ham4db-agent refresh</c>: follows a server that has new paths or a new unit, as after a major upgrade.</summary>
internal static class RefreshCommand
{
    /// <returns>The exit code.</returns>
    /// <exception cref="JoinException">Nothing was changed, or the agent has not started.</exception>
    public static async Task<int> RunAsync()
    {
        SystemSetup.EnsureRootAndSystemd("ham4db-agent refresh");
        if (
            await AgentInstallation.ReadConfigurationAsync() is not { } earlier
            || earlier["HostFolder"] is null
            || earlier["AdvertisedAddress"]?.ToString() is not { } name
            || earlier["Server"]?["Token"]?.ToString() is not { } token
        )
        {
            throw new JoinException("This host has not joined. Run 'ham4db-agent join'.");
        }

        // The managers know the host by its engine and its port, so those take a join to change.
        var (engine, port) = ($"{earlier["Database"]?["Engine"]}", $"{earlier["Database"]?["Port"]}");
        var server = (await LocalServer.FindAllAsync()).Find(found =>
            found.Product == engine && $"{found.Port}" == port
        ) ?? throw new JoinException($"No {engine} server runs on port {port}. Start it there first.");
        var account = await server.ReadAccountAsync();
        var installation = new AgentInstallation(server, name, account[0], account[1]);
        await installation.CheckAsync();
        await installation.StartAsync(token, isChanged: true);
        Console.WriteLine($"The agent of {name} manages {server}.");
        return 0;
    }
}
