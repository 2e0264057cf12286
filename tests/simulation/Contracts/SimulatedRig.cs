using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Simulator.Engines;
using Ham4Db.Simulator.Judging;
using Ham4Db.Simulator.Scenarios;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Contracts;

/// <summary>Simulated servers. It runs in a worker, and returns its probes as the transcript.</summary>
internal sealed class SimulatedRig : Rig
{
    private const double SettlingSeconds = 8;

    private readonly World _world;
    private readonly List<string> _probes = [];

    private SimulatedRig(Scenario scenario)
        : base(scenario.Setup.Engine)
    {
        _world = new World(scenario.Seed, isVerbose: false);
        ServerSet.Provision(_world, scenario.Setup);
        var client = new SimProcess(_world.Scheduler, _world.AddHost("client"), "client");
        Time = client.Clock;
        Engine = scenario.Setup.IsMySqlFamily
            ? new BinlogEngine(_world, client)
            : new PostgreSqlEngine(_world, client, setBack: null);
    }

    public override IDatabaseEngine Engine { get; }

    public override TimeProvider Time { get; }

    public static RoundResult Run(Scenario scenario, string contract)
    {
        var rig = new SimulatedRig(scenario);
        try
        {
            rig._world.Scheduler.Run(RunAsync);
            return RoundResult.Of(scenario, violations: []) with { Transcript = rig._probes };
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            return RoundResult.Of(scenario, [new(ViolationKind.Simulator, exception.ToString())]);
        }

        async Task<bool> RunAsync()
        {
            await rig.DelayAsync(SettlingSeconds);
            await ServerContracts.RunAsync(contract, rig);
            return true;
        }
    }

    public override InstanceKey Key(int server) => At(server).Key();

    public override void Kill(int server) => At(server).Kill();

    public override Task ShutDownAsync(int server)
    {
        At(server).ShutDown();
        return _world.Scheduler.UntilAsync(() => At(server).Phase == ServerPhase.Down, Patience);
    }

    public override Task StartAsync(int server)
    {
        At(server).Start();
        return _world.Scheduler.UntilAsync(() => At(server).IsResponsive, Patience);
    }

    public override void Hang(int server) => At(server).Process.Stop(StopCauses.Hang);

    public override void Resume(int server) => At(server).Process.Continue(StopCauses.Hang);

    public override async Task<bool> InsertAsync(int server, long row)
    {
        bool? isAcknowledged = null;
        At(server).Insert(row, Answer);
        await _world.Scheduler.UntilAsync(() => isAcknowledged is not null || !IsWaiting(), TimeSpan.FromHours(1));
        return isAcknowledged == true;

        void Answer(bool result) => isAcknowledged = result;

        bool IsWaiting() => At(server).Waiting.Exists(commit => commit.Answer is not null);
    }

    public override Task<bool> HasRowAsync(int server, long row) =>
        Task.FromResult(At(server).AppliedRows.Contains(row));

    public override async Task CompareAsync()
    {
        await DelayAsync(SettlingSeconds);
        _probes.Add(await DescribeAsync());
    }

    private Server At(int server) => _world.Servers[server - 1];
}
