using Ham4Db.Topologies;

namespace Ham4Db.Election.Tests.Real;

/// <summary>Sealed servers with the same data, which a test leads through terms by hand.</summary>
internal sealed class Servers : IAsyncDisposable
{
    private IAsyncDisposable? _topology;

    public IReadOnlyList<RealHost> Hosts { get; private set; } = [];

    public ClusterRules Rules => new(Revision: 1, [.. Hosts.Select(host => host.Member)]);

    public RealHost this[string name] => Hosts.Single(host => host.Name == name);

    public static async Task<Servers> StartAsync(Engine engine, int count)
    {
        var servers = new Servers();
        try
        {
            await servers.LaunchAsync(engine, new TopologyLayout([-1, .. new int[count - 1]]));
            return servers;
        }
        catch
        {
            await servers.DisposeAsync();
            throw;
        }
    }

    /// <summary>The file of an agent that has no duty.</summary>
    public static VoterState Enrolled(long acted) =>
        new()
        {
            Id = "",
            IsEnrolled = true,
            Charter = new(0, Guid.Parse("3e11fa47-71ca-11e1-9e33-c80aa9429562")),
            Acted = acted,
        };

    /// <summary>Waits until a server has applied everything and can tell the end of its log.</summary>
    public static async Task<ServerLook> LookAsync(RealHost host)
    {
        ServerLook look = new(ServerRole.Down);
        await Eventually.UntilAsync(async () =>
            (look = await host.Adapter.LookAsync(Servers.Enrolled(acted: 0))) is { Log: not null, Backlog: null }
        );
        return look;
    }

    public static async Task<Position> LogOfAsync(RealHost host) => (await LookAsync(host)).Log!.Value;

    public static async Task FollowAsync(RealHost follower, TermRecord record)
    {
        await follower.Adapter.SealAsync();
        await LookAsync(follower);
        await Eventually.UntilAsync(async () => await follower.Adapter.AskSourceAsync(record) is not null);
        await follower.Adapter.FollowAsync(record, ReplicaRoute.Direct);
    }

    public static Task UntilReplicatedAsync(RealHost primary, TermRecord record) =>
        Eventually.UntilAsync(() => primary.Adapter.IsReplicatedAsync(record));

    public TermRecord Record(long term, RealHost primary) =>
        new()
        {
            Term = term,
            Primary = primary.Name,
            Rules = Rules,
            Ids = Hosts.ToDictionary(host => host.Name, host => host.Name),
        };

    public async Task<TermRecord> LeadAsync(long term, RealHost primary)
    {
        var record = Record(term, primary);
        await LookAsync(primary);
        await primary.Adapter.LeadAsync(record);
        return record;
    }

    /// <summary>Returns when the primary accepts writes.</summary>
    public async Task<TermRecord> OpenAsync(long term, RealHost primary, params RealHost[] followers)
    {
        var record = await LeadAsync(term, primary);
        foreach (var follower in followers)
        {
            await FollowAsync(follower, record);
        }

        await UntilReplicatedAsync(primary, record);
        await primary.Adapter.OpenAsync(record);
        return record;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var host in Hosts)
        {
            var log = File.Exists(host.LogPath) ? await File.ReadAllTextAsync(host.LogPath) : "";
            TestContext.Current.TestOutputHelper?.WriteLine($"--- {host.Name}\n{Shell.Tail(log)}");
            await host.DisposeAsync();
        }

        await (_topology?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    private async Task LaunchAsync(Engine engine, TopologyLayout layout)
    {
        (_topology, Hosts) = await (
            engine switch
            {
                Engine.PostgreSql => PostgreSqlHost.StartAllAsync(version: null, layout, name => this[name]),
                Engine.PostgreSql13 => PostgreSqlHost.StartAllAsync(13, layout, name => this[name]),
                Engine.PostgreSql18 => PostgreSqlHost.StartAllAsync(18, layout, name => this[name]),
                _ => MySqlHost.StartAllAsync(Enum.Parse<ServerFlavor>($"{engine}"), layout, name => this[name]),
            }
        );
        foreach (var host in Hosts)
        {
            await host.PrepareAsync();
        }

        await Task.WhenAll(Hosts.Select(host => host.Adapter.SealAsync()));
    }
}
