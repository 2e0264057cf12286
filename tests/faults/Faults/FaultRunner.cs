using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Manager;
using Ham4Db.Faults.Tests.Network;
using Ham4Db.Faults.Tests.Reporting;
using Ham4Db.Faults.Tests.Servers;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Faults;

/// <summary>Applies a round's faults, each at its time, and undoes them at theirs.</summary>
internal sealed class FaultRunner(LabCluster cluster, ManagerGroup managers, LabNetwork network, Story story)
{
    private static readonly TimeSpan PrimaryWithin = TimeSpan.FromSeconds(10);
    private readonly List<Task> _returns = [];

    public StrikeLog Log { get; } = new(story);

    /// <summary>Returns when the last has happened and all are undone that are to be.</summary>
    public async Task RunAsync()
    {
        var last = RunClock.Now;
        foreach (var fault in cluster.Round.Faults)
        {
            await Waits.UntilAsync(last + TimeSpan.FromMilliseconds(fault.AfterMilliseconds));
            last = RunClock.Now;
            await StrikeAsync(fault);
        }

        await Task.WhenAll(_returns);
    }

    private async Task StrikeAsync(Fault fault)
    {
        var manager = fault.Target == FaultTarget.ManagerInCharge ? await managers.FindInChargeAsync() : managers.First;
        var script = new OperatorScripts(cluster, managers, network, Log, story);
        switch (fault.Kind)
        {
            case FaultKind.ManagerKill:
                manager.Kill();
                Begin(fault, new Strike(fault.Kind, manager.Host, RunClock.Now), manager.RestartAsync);
                break;
            case FaultKind.StoreLoss:
                var killedAt = RunClock.Now;
                managers.Store!.Kill();
                Begin(fault, new Strike(fault.Kind, Addresses.Store, killedAt), () =>
                    managers.Store.RestartAsync(readOnly: false)
                );
                break;
            case FaultKind.ClockStep when fault.BackAfterMilliseconds is not null:
                manager.Clock!.Step(fault.StepSeconds);
                Begin(fault, new Strike(fault.Kind, manager.Host, RunClock.Now), () =>
                    Task.Run(() => manager.Clock.Step(-fault.StepSeconds))
                );
                break;
            case FaultKind.ClockStep:
                manager.Clock!.Step(fault.StepSeconds);
                Log.Add(
                    new Strike(fault.Kind, manager.Host, RunClock.Now) { BackAt = RunClock.Now },
                    RoundStory.Text(fault)
                );
                break;
            case FaultKind.Partition:
                await CutAsync(fault, "", network.Around(fault.Sides!, fault.Mode));
                break;
            case FaultKind.Takeover:
                _returns.Add(script.SwitchOverAsync(isToFirstPrimary: false));
                break;
            case FaultKind.ChangedAccount when await FindAsync(fault.Target) is MySqlLabServer replica:
                await replica.SpoilPasswordAsync();
                Log.Add(
                    new Strike(fault.Kind, replica.Host, RunClock.Now) { BackAt = RunClock.Now },
                    RoundStory.Text(fault)
                );
                break;
            case FaultKind.AgentKill:
                var server = await FindAsync(fault.Target) ?? cluster.Primary;
                cluster.Fleet.KillAgent(server);
                Begin(fault, new Strike(fault.Kind, server.Host, RunClock.Now), () =>
                    cluster.Fleet.RestartAgentAsync(server)
                );
                break;
            case FaultKind.SqlFailback:
                await script.FailBackAsync();
                break;
            case FaultKind.ManagerRestore:
                await script.RestoreManagerAsync();
                break;
            default:
                await StrikeServerAsync(fault);
                break;
        }
    }

    private async Task StrikeServerAsync(Fault fault)
    {
        if (await FindAsync(fault.Target) is not { } server)
        {
            story.Tell($"there is nobody to strike: {RoundStory.Text(fault)}");
            return;
        }
        var cut = CutOf(fault.Kind, server);
        if (cut is not null && fault.Kind != FaultKind.Pause)
        {
            await CutAsync(fault, server.Host, cut);
            return;
        }
        var promisedNoLoss = await PromisesNoLossAsync(server);
        var harm = new ServerHarm(cluster.Round, cluster.Fleet, server);
        story.Tell(await harm.DoAsync(fault));
        var heal = cut is null ? null : await network.ApplyAsync(cut);
        Begin(
            fault,
            new Strike(fault.Kind, server.Host, harm.DoneAt) { Cut = cut, PromisedNoLoss = promisedNoLoss },
            UndoAsync
        );

        async Task UndoAsync()
        {
            if (heal is not null)
            {
                await heal();
            }
            await harm.UndoAsync(fault, story);
        }
    }

    private Cut? CutOf(FaultKind kind, LabServer server) =>
        kind switch
        {
            FaultKind.CableCut or FaultKind.Pause => network.Around([server.Host]),
            FaultKind.ManagerCutOff => new Cut(
                [server.Host],
                [.. managers.All.Select(manager => manager.Host), .. network.Clients]
            ),
            FaultKind.ReplicaCutOff => new Cut(
                [server.Host],
                [cluster.Fleet.Servers.First(other => other != server).Host]
            ),
            _ => null,
        };

    private async Task CutAsync(Fault fault, string host, Cut cut)
    {
        var at = RunClock.Now;
        var heal = await network.ApplyAsync(cut);
        Begin(fault, new Strike(fault.Kind, host, at) { Cut = cut }, heal);
    }

    private void Begin(Fault fault, Strike strike, Func<Task> undo)
    {
        Log.Add(strike, RoundStory.Text(fault));
        if (fault.BackAfterMilliseconds is { } milliseconds)
        {
            _returns.Add(ReturnAsync(strike, milliseconds, undo));
        }
    }

    private async Task ReturnAsync(Strike strike, int milliseconds, Func<Task> undo)
    {
        await Waits.UntilAsync(strike.At + TimeSpan.FromMilliseconds(milliseconds));
        await undo();
        Log.End(strike);
    }

    /// <summary>The server that a fault is for; for the primary, one that is up is waited for.</summary>
    private async Task<LabServer?> FindAsync(FaultTarget target)
    {
        if (target == FaultTarget.Replica)
        {
            return cluster.Fleet.Servers.FirstOrDefault(server =>
                IsSpared(server)
                && server != cluster.Primary
                && cluster.Round.Strangers.All(stranger => stranger.Server != server.Index)
            );
        }
        var isThere = await Waits.ForAsync(() => IsSpared(cluster.Primary), PrimaryWithin);
        return isThere ? cluster.Primary : null;
    }

    // Two faults at once on one process would undo each other.
    private bool IsSpared(LabServer server) =>
        server.IsWell
        && !Log.All.Any(strike => strike.Host == server.Host && strike.ImpairsHost && strike.BackAt is null);

    private async Task<bool> PromisesNoLossAsync(LabServer server)
    {
        // During another fault the plan rests on what the manager cannot see, and asking would delay this fault.
        if (server != cluster.Primary || Log.All.Any(strike => strike.BackAt is null))
        {
            return false;
        }
        var plan = await managers.First.Api.GetAsync($"clusters/{server.Address}/plan?failed={server.Address}");
        return plan?.Child("loss").Text("verdict") == "none";
    }
}
