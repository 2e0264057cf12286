using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Judging;
using Ham4Db.Faults.Tests.Manager;
using Ham4Db.Faults.Tests.Reporting;
using Ham4Db.Faults.Tests.Servers;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Faults;

/// <summary>Does a round's faults, each at its time, and undoes them at theirs.</summary>
internal sealed class FaultRunner(
    Round round,
    LabFleet fleet,
    ReignWatch reigns,
    ServiceProcess service,
    ManagerApi api,
    ManagerWatch watch,
    Story story
)
{
    private static readonly TimeSpan PrimaryWithin = TimeSpan.FromSeconds(10);
    private readonly List<Strike> _strikes = [];
    private readonly List<Task> _returns = [];

    /// <summary>In their order.</summary>
    public IReadOnlyList<Strike> Strikes => _strikes;

    /// <summary>Returns when the last has happened and all are undone that are to be.</summary>
    public async Task RunAsync()
    {
        var last = RunClock.Now;
        foreach (var fault in round.Faults)
        {
            var wait = last + TimeSpan.FromMilliseconds(fault.AfterMilliseconds) - RunClock.Now;
            if (wait > TimeSpan.Zero)
            {
                await Task.Delay(wait);
            }
            last = RunClock.Now;
            await StrikeAsync(fault);
        }

        await Task.WhenAll(_returns);
    }

    private async Task StrikeAsync(Fault fault)
    {
        if (fault.Kind == FaultKind.ManagerKill)
        {
            service.Kill();
            watch.HasEnded();
            Begin(
                new Strike(fault, null, WasPrimary: false, RunClock.Now),
                "the manager is killed",
                service.StartAsync,
                "the manager is started"
            );
            return;
        }

        if (await FindAsync(fault.Target) is not { } server)
        {
            story.Tell($"there is nobody to strike: {RoundStory.Text(fault)}");
            return;
        }

        var loss = await ForecastAsync(server);
        var wasPrimary = reigns.Primaries.Contains(server);
        if (fault.Kind == FaultKind.Takeover)
        {
            _strikes.Add(new Strike(fault, server, wasPrimary, RunClock.Now) { BackAt = RunClock.Now });
            story.Tell("a takeover is asked for");
            _returns.Add(TakeOverAsync(server));
            return;
        }

        var harm = new ServerHarm(round, fleet, server);
        var what = await harm.DoAsync(fault);
        Begin(
            new Strike(fault, server, wasPrimary, harm.DoneAt)
            {
                Forecast = loss.Text,
                PromisedNoLoss = loss.IsPromise,
            },
            what,
            () => harm.UndoAsync(fault, story),
            $"{server.Name} is back"
        );
    }

    private void Begin(Strike strike, string what, Func<Task> undo, string back)
    {
        _strikes.Add(strike);
        story.Tell(strike.At, what);
        if (strike.Fault.BackAfterMilliseconds is { } milliseconds)
        {
            _returns.Add(ReturnAsync(strike, milliseconds, undo, back));
        }
    }

    private async Task ReturnAsync(Strike strike, int milliseconds, Func<Task> undo, string back)
    {
        var wait = strike.At + TimeSpan.FromMilliseconds(milliseconds) - RunClock.Now;
        if (wait > TimeSpan.Zero)
        {
            await Task.Delay(wait);
        }
        await undo();
        strike.BackAt = RunClock.Now;
        story.Tell(back);
    }

    private async Task TakeOverAsync(LabServer primary)
    {
        try
        {
            story.Tell(
                $"the takeover was answered: {await api.PostAsync($"clusters/{primary.Address}/takeover?wait=60", new { auto = true })}"
            );
        }
        catch (Exception exception) when (exception is HttpRequestException or TaskCanceledException)
        {
            story.Tell($"the takeover was not answered: {exception.Message}");
        }
    }

    /// <summary>Whom a fault is for; for the primary, one is waited for.</summary>
    private async Task<LabServer?> FindAsync(FaultTarget target)
    {
        if (target == FaultTarget.Replica)
        {
            return fleet.Servers.FirstOrDefault(server =>
                server.IsWell
                && !reigns.Primaries.Contains(server)
                && round.Strangers.All(stranger => stranger.Server != server.Index)
            );
        }
        for (var end = RunClock.Now + PrimaryWithin; RunClock.Now < end; await Task.Delay(20))
        {
            if (reigns.Primaries.FirstOrDefault(server => server.IsWell) is { } primary)
            {
                return primary;
            }
        }

        return null;
    }

    private async Task<(string Text, bool IsPromise)> ForecastAsync(LabServer server)
    {
        try
        {
            var loss = (await api.GetAsync($"clusters/{server.Address}/plan?failed={server.Address}")).GetProperty(
                "loss"
            );
            var text = loss.Text("description");
            // The only verdict with which it takes on an obligation.
            return (text, loss.Text("verdict") == "none");
        }
        // It was killed, or there is nobody below that server: nothing is promised.
        catch (Exception exception) when (exception is HttpRequestException or TimeoutException)
        {
            return ("", false);
        }
    }
}
