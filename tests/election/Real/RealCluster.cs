using static Ham4Db.Election.Tests.Real.Eventually;

namespace Ham4Db.Election.Tests.Real;

/// <summary>Three real servers with their agents, under writes. A manager runs only while a test waits for it.</summary>
internal sealed class RealCluster : IAsyncDisposable
{
    private readonly Servers _servers;
    private readonly Dictionary<string, RealAgent> _agents;
    private readonly ElectionPass _pass;
    private Writers? _writers;
    private string _lastDecision = "";

    private RealCluster(Servers servers, int members)
    {
        _servers = servers;
        _agents = servers.Hosts.Take(members).ToDictionary(host => host.Name, host => new RealAgent(host));
        _pass = new ElectionPass(member => _agents[member.Name]);
        Rules = servers.Rules with { Members = [.. Members.Select(host => host.Member)] };
    }

    public ClusterRules Rules { get; set; }

    /// <summary>The record of the term that has opened last.</summary>
    public TermRecord Record { get; private set; } = null!;

    public RealHost Primary => this[Record.Primary];

    public IReadOnlyList<RealHost> Members => [.. _agents.Keys.Select(name => this[name])];

    public IReadOnlyList<RealHost> Replicas => [.. Members.Where(host => host != Primary)];

    public RealHost this[string name] => _servers[name];

    /// <summary>Servers beyond the third have no agent, and are no members.</summary>
    public static async Task<RealCluster> StartAsync(Engine engine, int count = 3)
    {
        var cluster = new RealCluster(await Servers.StartAsync(engine, count), members: 3);
        try
        {
            await cluster.EnrollAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    public RealAgent AgentOf(RealHost host) => _agents[host.Name];

    public async Task PowerOffAsync(RealHost host)
    {
        Transcript.Say($"{host.Name} loses power");
        await host.KillAsync();
        await AgentOf(host).StopAsync();
        await host.KillAsync();
        host.PretendBoot();
    }

    public async Task PowerOnAsync(RealHost host)
    {
        await host.StartAsync();
        AgentOf(host).Start();
    }

    public async Task<Decision> PassAsync(Intent intent)
    {
        var decision = await _pass.RunAsync(intent);
        var text = decision switch
        {
            Wait wait => $"waits: {wait.Obstacle} {string.Join(' ', wait.Awaited)}",
            Finish { Record: var record } => $"begins term {record.Term} on {record.Primary} at {record.Base}",
            Keep keep => $"keeps term {keep.Record.Term}, {(keep.IsOpen ? "open" : "closed")}",
            _ => $"{decision}",
        };
        if (text != _lastDecision)
        {
            Transcript.Say($"the manager {text}");
        }

        _lastDecision = text;
        Assert.False(decision is Finish { Record.MayLoseCommits: true }, "The election has reported a possible loss.");
        return decision;
    }

    /// <summary>Runs passes until a later term is open with the desired rules, and a client has committed in it.</summary>
    public async Task BeginTermAsync(Intent intent)
    {
        var before = Record?.Term ?? 0;
        await UntilAsync(async () =>
        {
            var kept = await PassAsync(intent) as Keep;
            Record = kept is { IsOpen: true } ? kept.Record : Record!;
            return Record?.Term > before && Record.Rules.Revision == intent.Rules.Revision;
        });
        await UntilWrittenAsync();
    }

    /// <summary>Acts as if the promotion gate had found the primary dead.</summary>
    public Task FailOverAsync() => BeginTermAsync(new(Rules) { FailedTerm = Record.Term });

    public async Task SwitchOverAsync(RealHost target)
    {
        var agent = AgentOf(Primary);
        Assert.NotNull(await agent.PauseAsync(Record.Term, Patience, (await agent.LookAsync())!.Ticket));
        await BeginTermAsync(new(Rules) { SwitchTo = target.Name });
    }

    public Task RenewAsync()
    {
        Rules = Rules with { Revision = Rules.Revision + 1 };
        return BeginTermAsync(new(Rules));
    }

    public Task UntilWrittenAsync()
    {
        _writers ??= new Writers(Members);
        var before = _writers.CountOn(Primary.Name);
        return UntilAsync(() => Task.FromResult(_writers.CountOn(Primary.Name) > before + 5));
    }

    /// <summary>Waits until every member is in one term, and asserts that each has every commit that a client has seen.</summary>
    /// <param name="openedByHand">A MySQL replica whose own commits waited for nobody, because an operator made it writable.</param>
    public async Task AssertWholeAsync(MySqlHost? openedByHand = null)
    {
        await UntilAsync(async () =>
        {
            var look = await _pass.LookAsync(Rules);
            Record = (await PassAsync(new(Rules)) as Keep)?.Record ?? Record;
            return look.Reports.Count(report =>
                    report.Log?.Term == Record.Term && report.Activity is (Activity.Following or Activity.Open)
                ) == Members.Count;
        });
        await UntilWrittenAsync();
        var ids = _writers!.Ids.Except(_writers.IdsOn(openedByHand?.Name ?? "")).ToList();
        Assert.Empty(ids.Except(await Primary.ReadIdsAsync()));
        foreach (var replica in Replicas)
        {
            await UntilAsync(async () => (await replica.ReadIdsAsync()).IsSupersetOf(ids));
        }
    }

    public async ValueTask DisposeAsync()
    {
        var clients = _writers?.StopAsync() ?? Task.CompletedTask;
        try
        {
            await Task.WhenAll(_agents.Values.Select(agent => agent.StopAsync()));
        }
        finally
        {
            await _servers.DisposeAsync();
        }

        await clients;
    }

    private async Task EnrollAsync()
    {
        Members.ToList().ForEach(host => AgentOf(host).Start());
        Survey look = new([]);
        await UntilAsync(async () =>
        {
            look = await _pass.LookAsync(Rules);
            return Rules.Voters().All(look.Runs);
        });
        var first = Planner.First(Rules, Rules.Voters().First(), look, Guid.NewGuid());
        await Task.WhenAll(_agents.Select(agent => agent.Value.EnrollAsync(first, look.Of(agent.Key)!.Ticket)));
        await Task.WhenAll(_agents.Values.Select(agent => agent.ForgetRouteAsync()));
        await BeginTermAsync(new(Rules));
        await AssertWholeAsync();
    }
}
