using Ham4Db.Simulator.Managers;
using Ham4Db.Simulator.Scenarios;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Faults;

/// <summary>Begins each fault at its trigger, and chooses its target by the state at that moment.</summary>
internal sealed class FaultRunner
{
    // A trigger that counts events fires anyway after this time, because the events may never come.
    private static readonly TimeSpan TriggerPatience = TimeSpan.FromSeconds(4);

    private readonly Site _site;
    private readonly List<Strike> _strikes;
    private readonly ServerFaults _servers;
    private readonly NetworkFaults _network;
    private readonly ServiceFaults _services;
    private readonly OperatorActions _operator;
    private readonly SiteFaults _sites;
    private Server? _lastChanged;
    private Manager? _lastActive;
    private (FaultTrigger Trigger, int Left, TaskCompletionSource Reached)? _countdown;

    public FaultRunner(Site site, IReadOnlyList<Fault> faults, List<Strike> strikes)
    {
        _site = site;
        _strikes = strikes;
        var backups = new Backups(site, faults);
        _servers = new ServerFaults(site, backups);
        _network = new NetworkFaults(site);
        _services = new ServiceFaults(site, backups);
        _operator = new OperatorActions(site);
        _sites = new SiteFaults(site, _servers, _operator);
        site.Agents.ForEach(agent => agent.Fenced += OnFenced);
        World.ServerChanged += OnServerChanged;
        World.StoreWriting += () => Count(FaultTrigger.StoreWrites);
        World.WritesGranted += () => Count(FaultTrigger.MillisecondsAfterGrant);
        World.ServerStarted += () => Count(FaultTrigger.MillisecondsAfterStart);
    }

    /// <summary>The replicas that an operator has taken out of replication.</summary>
    public IReadOnlyCollection<Server> TakenOut => _operator.TakenOut;

    /// <summary>Those of them that the operator has told the managers to forget.</summary>
    public IReadOnlyCollection<Server> Forgotten => _operator.Forgotten;

    private World World => _site.World;

    /// <summary>Returns when every fault has ended.</summary>
    public async Task RunAsync(IReadOnlyList<Fault> faults)
    {
        List<Task> lasting = [];
        foreach (var fault in faults)
        {
            await TriggerAsync(fault);
            lasting.Add(StrikeAsync(fault));
        }

        await Task.WhenAll(lasting);
    }

    private void OnServerChanged(Host actor, Server server)
    {
        _lastChanged = server;
        _lastActive = _site.Managers.Find(manager => manager.Host == actor) ?? _lastActive;
        Count(FaultTrigger.ServerChanges);
    }

    // A watchdog turns the hang of an agent into a short one of its primary.
    private void OnFenced(Server server) =>
        _strikes.Add(new(FaultKind.HangServer, server, World.Now) { EndedAt = World.Now });

    private void Count(FaultTrigger happened)
    {
        if (_countdown is not var (trigger, left, reached) || trigger != happened)
        {
            return;
        }

        _countdown = left > 1 ? (trigger, left - 1, reached) : null;
        if (left <= 1)
        {
            World.Scheduler.Nature.Post(reached.SetResult);
        }
    }

    private async Task TriggerAsync(Fault fault)
    {
        if (fault.Trigger is FaultTrigger.ServerChanges or FaultTrigger.StoreWrites)
        {
            await CountAsync(fault.Trigger, fault.After);
            return;
        }

        if (fault.Trigger != FaultTrigger.Milliseconds)
        {
            await CountAsync(fault.Trigger, events: 1);
        }

        await World.Scheduler.DelayAsync(TimeSpan.FromMilliseconds(fault.After));
    }

    private async Task CountAsync(FaultTrigger trigger, int events)
    {
        var reached = new TaskCompletionSource();
        _countdown = (trigger, events, reached);
        await Task.WhenAny(reached.Task, World.Scheduler.DelayAsync(_site.Setup.Tolerance + TriggerPatience));
        _countdown = null;
    }

    private async Task StrikeAsync(Fault fault)
    {
        var server = ChooseServer(fault);
        var manager =
            fault.Variant % 3 == 0 || _lastActive is null
                ? _site.Managers[fault.Variant % _site.Managers.Count]
                : _lastActive;
        var strike = new Strike(fault.Kind, server, World.Now);
        _strikes.Add(strike);
        var blow = new Blow(fault, server, manager);
        await RunAsync(blow);
        strike.EndedAt = World.Now;
        World.Tell($"OVER  {fault.Kind}");
        _site.StartDaemons();
    }

    private Task RunAsync(Blow blow) =>
        blow.Kind switch
        {
            < FaultKind.IsolateServer => _servers.RunAsync(blow),
            < FaultKind.KillAgent => _network.RunAsync(blow),
            < FaultKind.Switchover => _services.RunAsync(blow),
            < FaultKind.LoseZone => _operator.RunAsync(blow),
            _ => _sites.RunAsync(blow),
        };

    private Server ChooseServer(Fault fault)
    {
        var byReign = World.Servers.OrderByDescending(server => server.Reign).ToList();
        var replica = byReign[1 + (fault.Variant % (byReign.Count - 1))];
        return fault switch
        {
            {
                Kind: FaultKind.Rebuild
                    or FaultKind.DetachReplica
                    or FaultKind.StopReplica
                    or FaultKind.ApplyLag
                    or FaultKind.CopyAgentFile
            } => replica,
            { Target: FaultTarget.Replica } => replica,
            { Target: FaultTarget.LastChanged } => _lastChanged ?? replica,
            { Target: FaultTarget.FormerPrimary } => byReign[1],
            _ => byReign[0],
        };
    }
}

/// <summary>A fault with its targets.</summary>
internal sealed record Blow(Fault Fault, Server Server, Manager Manager)
{
    public FaultKind Kind => Fault.Kind;

    public void Tell(string what) => Server.World.Tell($"FAULT {what}");

    /// <summary>Applies a fault, waits for its duration, and ends it.</summary>
    public async Task DuringAsync(string what, Action begin, Action end)
    {
        Tell($"{what} for {Fault.Duration.TotalSeconds:0.0} s");
        begin();
        await Server.World.Scheduler.DelayAsync(Fault.Duration);
        end();
    }

    public Task StepClockAsync(Host host)
    {
        int[] seconds = [-3600, -30, -5, 5, 30, 3600];
        var step = TimeSpan.FromSeconds(seconds[Fault.Variant % seconds.Length]);
        return DuringAsync(
            $"{host}'s clock is off by {step.TotalSeconds} s",
            () => host.ClockOffset += step,
            () => host.ClockOffset -= step
        );
    }
}
