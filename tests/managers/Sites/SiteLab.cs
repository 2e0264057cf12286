using System.Text.Json;
using Ham4Db.Managers.Tests.Protection;
using Ham4Db.Managers.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.Sites;

namespace Ham4Db.Managers.Tests.Sites;

/// <summary>
/// A protected cluster with agents and a writer. Servers 0 and 1 share zone a, 2 and 3 have a zone each, and any
/// further servers form the site "dr", 30 ms away.
/// </summary>
internal abstract class SiteLab : IAsyncDisposable
{
    private const int Near = 4;

    public static readonly int[] MainSite = [0, 1, 2, 3];
    public static readonly int[] StandbySite = [4, 5, 6];

    private TwoSiteNetwork? _sites;
    private WatchedCluster? _cluster;
    private WriterProbe? _writer;

    public WatchedCluster Cluster => _cluster!;

    public ManagerProcess Manager => Cluster.Manager;

    public WriterProbe Writer => _writer!;

    public TopologyNetwork Network => _sites!.Network;

    public abstract IReadOnlyList<IDatabaseServer> Servers { get; }

    /// <summary>Commands name the cluster by any of its members.</summary>
    public string Name => Address(0);

    protected static CancellationToken Token => TestContext.Current.CancellationToken;

    protected abstract WriterOptions Writing { get; }

    public static async Task<SiteLab> StartAsync(string engine, int far, bool isPlaced = true)
    {
        var problem = await TwoSiteNetwork.WhyUnavailableAsync(Token);
        Assert.SkipWhen(problem is not null, problem ?? "");
        SiteLab lab = engine == "postgresql" ? new PostgreSqlSiteLab() : new MariaDbSiteLab();
        try
        {
            await lab.SetUpAsync(far, isPlaced);
            return lab;
        }
        catch
        {
            await lab.DisposeAsync();
            throw;
        }
    }

    public string Address(int server) => $"{Servers[server].Host}:{Servers[server].Port}";

    /// <summary>The number of inserted rows in the export of a server that its successor lacks.</summary>
    public abstract Task<int> CountExportedRowsAsync(int server, int successor);

    /// <summary>The servers whose acknowledgment ends a commit on a primary, as the databases report it.</summary>
    public abstract Task<IEnumerable<int>> ReadAcknowledgersAsync(int primary);

    /// <summary>The server that a replica streams from, as the database reports it; -1 for none.</summary>
    public async Task<int> ReadSourceAsync(int server)
    {
        var host = await ReadSourceHostAsync(server);
        return Servers.ToList().FindIndex(source => source.Host == host);
    }

    public Task AwaitAcknowledgersAsync(int primary, params int[] servers) =>
        Cluster.WaitAsync($"only {string.Join(", ", servers)} acknowledge", async () =>
            (await ReadAcknowledgersAsync(primary)).Order().SequenceEqual(servers)
        );

    /// <summary>Waits until a site follows the primary through one of its servers, and returns that server.</summary>
    public async Task<int> AwaitLeaderAsync(int[] site, int primary)
    {
        var leader = -1;
        await Cluster.WaitAsync("a site that follows through one leader", async () =>
        {
            var sources = await Task.WhenAll(site.Select(ReadSourceAsync));
            leader = Array.IndexOf(sources, primary) is >= 0 and var index ? site[index] : -1;
            return leader >= 0 && sources.Count(source => source == leader) == site.Length - 1;
        });
        return leader;
    }

    public Task AwaitHealthAsync() =>
        Cluster.WaitAsync("a healthy cluster", async () =>
            await Cluster.FindAsync() is { } cluster
            && cluster.GetProperty("health").GetProperty("state").GetString() == "healthy"
        );

    /// <summary>Waits until the writer has committed another 20 rows, and returns the server that took the last one.</summary>
    public async Task<int> AwaitWritesAsync()
    {
        var goal = Writer.Acknowledged.Count + 20;
        await Cluster.WaitAsync("commits", () => Task.FromResult(Writer.Acknowledged.Count >= goal));
        return Servers.ToList().FindIndex(server => server.Host == Writer.Acknowledged[^1].Host);
    }

    public async Task<JsonElement> GetAsync(string part) =>
        await Manager.TryGetAsync($"api/v2/clusters/{Name}/{part}") ?? JsonElement.Parse("null");

    /// <summary>Kills a server together with its agent.</summary>
    public void Kill(int server)
    {
        KillAgent(server);
        Servers[server].Kill();
    }

    /// <summary>Disconnects the hosts first, because their kernels would still deliver what the servers had sent.</summary>
    public async Task PowerOffAsync(params int[] servers)
    {
        await Task.WhenAll(servers.Select(server => Network.IsolateAsync(server, Token)));
        Array.ForEach(servers, Kill);
    }

    public async Task PowerOnAsync(params int[] servers)
    {
        await Network.HealAsync(Token);
        foreach (var server in servers)
        {
            await PrepareStartAsync(server);
            await Servers[server].StartAgainAsync(Token);
            await StartAgentAsync(server);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await (_writer?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_cluster?.DisposeAsync() ?? ValueTask.CompletedTask);
        await StopAsync();
        await (_sites?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    /// <returns>The manager's settings for these servers.</returns>
    protected abstract Task<Dictionary<string, object>> StartServersAsync(
        TopologyLayout layout,
        IReadOnlyList<NetworkHost> hosts
    );

    protected abstract Task StartAgentAsync(int server);

    /// <summary>Does what the server's unit would do before a start.</summary>
    protected virtual Task PrepareStartAsync(int server) => Task.CompletedTask;

    protected abstract void KillAgent(int server);

    protected abstract Task<string?> ReadSourceHostAsync(int server);

    protected abstract Task StopAsync();

    private async Task SetUpAsync(int far, bool isPlaced)
    {
        _sites = await TwoSiteNetwork.CreateAsync(Near, far, TimeSpan.FromMilliseconds(30), Token);
        var settings = await StartServersAsync(new([-1, .. Enumerable.Repeat(0, Near + far - 1)]), _sites.Hosts);
        settings["AgentAllowPlaintext"] = true;
        _cluster = new(Name, settings, Network.HostAddress);
        await Manager.StartAsync();
        await Task.WhenAll(Enumerable.Range(0, Servers.Count).Select(StartAgentAsync));
        await Cluster.CheckUntilAsync();
        if (isPlaced)
        {
            await PlaceAsync();
        }

        await AwaitHealthAsync();
        _writer = new(FindPrimaryAsync, Writing);
        await AwaitWritesAsync();
    }

    private async Task PlaceAsync()
    {
        await Manager.RunAsync("place", Address(0), Address(1), "--zone", "a");
        for (var server = 2; server < Servers.Count; server++)
        {
            var site = server < Near ? "main" : "dr";
            await Manager.RunAsync("place", Address(server), "--zone", $"z{server}", "--site", site);
        }

        await Manager.RunAsync("desired", Name, "--across-zones", "on");
        await AwaitAcknowledgersAsync(0, 2, 3);
    }

    private async ValueTask<(string Host, int Port)> FindPrimaryAsync(CancellationToken cancellationToken)
    {
        var primary = $"{(await Cluster.FindAsync())?.GetProperty("primary")}";
        var server = Servers.First(server => primary.Contains(server.Host, StringComparison.Ordinal));
        return (server.Host, server.Port);
    }
}
