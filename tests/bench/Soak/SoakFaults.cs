using Ham4Db.Bench.Rivals;
using Ham4Db.Topologies;
using Ham4Db.Topologies.Routing;

namespace Ham4Db.Bench.Soak;

/// <summary>The faults of a soak, in turn. Only the last manager and the last agent restart, so that a leak shows in the others.</summary>
internal sealed class SoakFaults(BenchServers servers, Contender managers, RouterProgram router)
{
    private static readonly TimeSpan Down = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ShortPause = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan LongPause = TimeSpan.FromSeconds(25);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private (string Name, Func<Task> StrikeAsync)[] Faults =>
        [
            ("switchover", SwitchOverAsync),
            ("kill primary", async () => await KillAsync(await FindPrimaryAsync())),
            ("kill manager", managers.RestartLastAsync),
            ("pause primary", () => PausePrimaryAsync(ShortPause)),
            ("kill replica", async () => await KillAsync(await FindReplicaAsync())),
            ("hang primary", () => PausePrimaryAsync(LongPause)),
            ("kill agent", servers.Agents.RestartLastAsync),
            ("kill router", () => router.RestartAsync(CancellationToken.None)),
        ];

    /// <summary>Applies the next fault once the cluster has recovered from the last one.</summary>
    /// <returns>Its name, and what went wrong; null if nothing did.</returns>
    public async Task<(string Name, string? Problem)> StrikeAsync(int minute)
    {
        var (name, strikeAsync) = Faults[minute % Faults.Length];
        try
        {
            using var limit = new CancellationTokenSource(Patience);
            await managers.UntilProtectedAsync(limit.Token);
            await strikeAsync();
            return (name, null);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            return (name, exception.Message);
        }
    }

    public async Task<IDatabaseServer> FindPrimaryAsync()
    {
        foreach (var server in servers.All.Where(server => server.Listens))
        {
            await using var connection = await server.ConnectAsync(CancellationToken.None);
            if (await server.IsWritableAsync(connection))
            {
                return server;
            }
        }

        throw new InvalidOperationException("No server accepts writes.");
    }

    public async Task SwitchOverAsync() =>
        await managers.SwitchOverAsync(await FindPrimaryAsync(), await FindReplicaAsync(), CancellationToken.None);

    private static async Task KillAsync(IDatabaseServer server)
    {
        server.Kill();
        await Task.Delay(Down);
        await StartAsync(server);
    }

    private static Task StartAsync(IDatabaseServer server) =>
        server.Listens ? Task.CompletedTask : server.StartAgainAsync(CancellationToken.None);

    private async Task<IDatabaseServer> FindReplicaAsync()
    {
        var primary = await FindPrimaryAsync();
        return servers.All.SkipWhile(server => server != primary).Skip(1).FirstOrDefault() ?? servers.All[0];
    }

    // The agent kills a primary that was replaced meanwhile.
    private async Task PausePrimaryAsync(TimeSpan pause)
    {
        var primary = await FindPrimaryAsync();
        primary.Hang();
        await Task.Delay(pause);
        if (primary.Listens)
        {
            primary.Resume();
            await Task.Delay(Down);
        }

        await StartAsync(primary);
    }
}
