using System.Text.Json.Nodes;
using Ham4Db.Simulator.Scenarios;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Faults;

/// <summary>The loss of zones and sites, and what operators do with sites and drills.</summary>
internal sealed class SiteFaults(Site site, ServerFaults servers, OperatorActions operators)
{
    // No round draws this variant, because the operator ignores the manual, and only a busy primary gives itself away.
    private const int MistakenPromotion = 60;

    private static readonly TimeSpan TimeBetweenStarts = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan TimeToDecide = TimeSpan.FromSeconds(15);

    private World World => site.World;

    private Server Primary => World.Servers.MaxBy(server => server.Reign)!;

    private List<Server> Standbys =>
        World.Servers.FindAll(server => server.Host.IsAtSecondSite != Primary.Host.IsAtSecondSite);

    private string Cluster => $"clusters/{site.ClusterId}";

    public Task RunAsync(Blow blow) =>
        blow.Kind switch
        {
            FaultKind.LoseZone => LoseZoneAsync(blow),
            FaultKind.IsolateStandbySite when blow.Fault.Variant % 5 == 4 => CutFollowersAsync(blow),
            FaultKind.IsolateStandbySite => IsolateAsync(blow),
            FaultKind.SwitchSite => operators.RequestAsync(
                blow,
                "switches the site",
                $"{Cluster}/switch-site?wait=20",
                $$"""{"site":"{{site.Setup.SiteOf(Standbys[0].Number)}}"}"""
            ),
            FaultKind.LoseSite => LoseSiteAsync(blow),
            _ => DrillAsync(blow),
        };

    private Task LoseZoneAsync(Blow blow)
    {
        var zones = site.Setup.Zones;
        var zone = zones[blow.Server.Number - 1];
        return servers.FailPowerAsync(
            blow,
            $"zone {zone} loses power",
            [.. World.Servers.Where(server => zones[server.Number - 1] == zone).Select(server => server.Host)]
        );
    }

    private Task IsolateAsync(Blow blow)
    {
        var inside = Standbys.ConvertAll(server => server.Host);
        var cut = new Cut(inside, [.. World.Hosts.Except(inside)]);
        return blow.DuringAsync(
            "the standby site is isolated",
            () => World.Network.Cuts.Add(cut),
            () => World.Network.Cuts.Remove(cut)
        );
    }

    private Task CutFollowersAsync(Blow blow)
    {
        var leader = Standbys.Find(server => server.WantedSource == Primary) ?? Standbys[0];
        var cut = new Cut([leader.Host], [.. Standbys.Except([leader]).Select(server => server.Host)]);
        return blow.DuringAsync(
            $"{leader} is cut off from the rest of its site",
            () => World.Network.Cuts.Add(cut),
            () => World.Network.Cuts.Remove(cut)
        );
    }

    // The manual requires that the old site stays down until the promotion has ended.
    private async Task LoseSiteAsync(Blow blow)
    {
        var (standby, lost) = (
            site.Setup.SiteOf(Standbys[0].Number),
            World.Servers.Except(Standbys).Select(server => server.Host).ToList()
        );
        if (blow.Fault.Variant == MistakenPromotion)
        {
            await HideFromManagersAsync(blow, lost, PromoteAsync);
            return;
        }

        if (blow.Fault.Variant % 4 == 3)
        {
            await StopBehindPartitionAsync(blow, lost, PromoteAsync);
            return;
        }
        if (blow.Fault.Variant % 8 is 5 or 6)
        {
            await LoseWithManagersAsync(blow, lost, PromoteAsync);
            return;
        }

        await servers.FailPowerAsync(blow with { Server = Primary }, "the active site loses power", lost, PromoteAsync);

        async Task PromoteAsync() =>
            await operators.RequestAsync(
                blow,
                $"promotes the site {standby}",
                $"{Cluster}/promote-site?wait=20",
                $$"""{"site":"{{standby}}","confirm":true}"""
            );
    }

    private async Task HideFromManagersAsync(Blow blow, List<Host> hosts, Func<Task> promoteAsync)
    {
        var cut = new Cut(hosts, site.Managers.ConvertAll(manager => manager.Host));
        await blow.DuringAsync("only the managers lose the active site", () => World.Network.Cuts.Add(cut), () => { });
        await promoteAsync();
        World.Network.Cuts.Remove(cut);
    }

    // The manager at the standby site starts from a backup, so it has missed the last changes of the primary.
    // The agents there have missed them too if the link failed first.
    private async Task LoseWithManagersAsync(Blow blow, List<Host> hosts, Func<Task> promoteAsync)
    {
        var restore = Backups.StoreOf(site).TakeBackup();
        var standbys = Standbys.ConvertAll(server => server.Host);
        var cut = new Cut(standbys, [.. World.Hosts.Except(standbys)]);
        if (blow.Fault.Variant % 8 == 6)
        {
            blow.Tell("the standby site is isolated");
            World.Network.Cuts.Add(cut);
        }

        for (var count = 0; count <= blow.Fault.Variant % 3; count++)
        {
            await operators.RequestAsync(
                blow,
                "requests a switchover",
                $"{Cluster}/takeover?wait=20",
                """{"auto":true}"""
            );
            await World.Scheduler.DelayAsync(TimeBetweenStarts);
        }

        site.Managers.ForEach(manager => manager.StartBlockers++);
        site.Managers.ForEach(manager => manager.Process?.Kill());
        await servers.FailPowerAsync(
            blow with
            {
                Server = Primary,
            },
            "the active site and its managers lose power",
            hosts,
            RestoreAndPromoteAsync
        );

        async Task RestoreAndPromoteAsync()
        {
            World.Tell("the managers start from a backup");
            World.Network.Cuts.Remove(cut);
            restore();
            site.Managers.ForEach(manager => manager.DeleteRuntime());
            site.Managers.ForEach(manager => manager.StartBlockers--);
            site.StartDaemons();
            await World.Scheduler.DelayAsync(TimeToDecide);
            await promoteAsync();
        }
    }

    // The servers are started again before the link is back, and before any agent that was stopped with them.
    private async Task StopBehindPartitionAsync(Blow blow, List<Host> hosts, Func<Task> promoteAsync)
    {
        var cut = new Cut(hosts, [.. World.Hosts.Except(hosts)]);
        var stopped = World.Servers.FindAll(server => hosts.Contains(server.Host));
        World.Network.Cuts.Add(cut);
        var agents = site.Agents.FindAll(agent => blow.Fault.Variant % 8 == 7 && hosts.Contains(agent.Host));
        agents.ForEach(agent => agent.StartBlockers++);
        agents.ForEach(agent => agent.Stop());
        stopped.ForEach(server => server.StartBlockers++);
        await blow.DuringAsync(
            "the active site is cut off, and an operator stops its servers",
            () => stopped.ForEach(server => server.Kill()),
            () => { }
        );
        await promoteAsync();
        foreach (var server in stopped.OrderBy(server => server.Reign))
        {
            server.StartBlockers--;
            server.Start();
            await World.Scheduler.DelayAsync(TimeBetweenStarts);
        }
        agents.ForEach(agent => agent.StartBlockers--);
        site.StartDaemons();
        await World.Scheduler.DelayAsync(TimeBetweenStarts);
        World.Network.Cuts.Remove(cut);
    }

    private Task DrillAsync(Blow blow)
    {
        var fault = blow.Fault.Variant % 2 == 0 ? "kill" : "isolate";
        var job = new JsonObject
        {
            ["kind"] = "drill",
            ["fault"] = fault,
            ["switchBack"] = blow.Fault.Variant % 3 == 0,
            ["confirm"] = true,
        };
        return operators.RunJobAsync(blow, $"a drill that will {fault} the primary", job);
    }
}
