using Ham4Db.Simulator.Commands;
using Ham4Db.Simulator.Faults;
using Ham4Db.Simulator.Judging;
using Ham4Db.Simulator.Scenarios;

namespace Ham4Db.Simulator;

/// <summary>Plays one scenario: the cluster settles, the faults strike and end, and the cluster must converge.</summary>
internal sealed class Round(Scenario scenario, Detail detail, Sabotage sabotage = Sabotage.None)
{
    private static readonly TimeSpan RestartInterval = TimeSpan.FromSeconds(2);

    private readonly World _world = new(scenario.Seed, isVerbose: detail == Detail.EventsAndLogs);

    public RoundResult Play()
    {
        var scheduler = _world.Scheduler;
        using var site = new Site(_world, scenario.Setup);
        using var judge = new Judge(site);
        try
        {
            scheduler.Run(() => RunAsync(site, judge));
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            judge.Truth.Report(ViolationKind.Simulator, exception.ToString());
        }

        var violations = judge.Truth.Violations.ConvertAll(violation =>
            violation with
            {
                Text = WithNames(violation.Text),
            }
        );
        var result = RoundResult.Of(scenario, violations) with
        {
            Trace = $"{scheduler.Trace:x16}",
            Steps = scheduler.Steps,
            DelaySeconds = judge.LongestDelay.TotalSeconds,
            SimulatedSeconds = scheduler.Now.TotalSeconds,
            Transcript = detail == Detail.None ? [] : _world.Transcript.ConvertAll(Format),
        };
        var hasPostmortem =
            _world.IsVerbose
            && violations.Count > 0
            && violations.TrueForAll(one => one.Kind != ViolationKind.Simulator);
        return hasPostmortem
            ? result with
            {
                Postmortem = scheduler.Run(() => Postmortem.ReadAsync(site)).ConvertAll(WithNames),
            }
            : result;
    }

    private async Task<bool> RunAsync(Site site, Judge judge)
    {
        // The servers connect before a manager looks, and managers do not all begin on a whole second.
        await _world.Scheduler.DelayAsync(_world.Scheduler.Between(100, 1100));
        site.Application.Start();
        site.StartDaemons();
        _world.Scheduler.Nature.Every(RestartInterval, site.StartDaemons);
        if (!await judge.SettleAsync())
        {
            return false;
        }

        // What precedes the first fault is the same in every round.
        _world.Transcript.Clear();
        _world.Tell("The cluster is healthy, and db1 is its primary");
        sabotage.Commit(site);
        var faults = new FaultRunner(site, scenario.Faults, judge.Truth.Strikes);
        judge.Truth.TakenOut = faults.TakenOut;
        judge.Truth.Forgotten = faults.Forgotten;
        await faults.RunAsync(scenario.Faults);
        await judge.ConcludeAsync();
        return true;
    }

    private string Format((TimeSpan At, string Text) line) =>
        $"{line.At.TotalSeconds, 8:0.000}  {WithNames(line.Text)}";

    private string WithNames(string text) =>
        _world.Servers.Aggregate(text, (named, server) =>
            named.Replace($"{server.Host.Address}:{server.Port}", server.Host.Name)
        );
}
