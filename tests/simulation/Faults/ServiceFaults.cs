using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Records;
using Ham4Db.Simulator.Agents;
using Ham4Db.Simulator.Engines;
using Ham4Db.Simulator.Scenarios;
using Ham4Db.Simulator.Servers;
using Ham4Db.Storage;

namespace Ham4Db.Simulator.Faults;

/// <summary>The faults of Ham4Db's own parts: managers, their store, agents and the router.</summary>
internal sealed class ServiceFaults(Site site, Backups backups)
{
    // No round draws this variant. It stands for the merge of a manager whose promotion the others have undone.
    private const int OutdatedRoute = 60;

    public Task RunAsync(Blow blow)
    {
        var manager = blow.Manager;
        var agent = site.Agents.Find(one => one.Host == blow.Server.Host)!;
        return blow.Kind switch
        {
            FaultKind.KillManager => KillAsync(blow, manager),
            FaultKind.KillAgent => KillAsync(blow, agent),
            FaultKind.StopStore => KillAsync(blow, site.Store!),
            FaultKind.RestartRouter => KillAsync(blow, site.Router!),
            FaultKind.RouterLacksMember => blow.DuringAsync(
                $"haproxy does not list {blow.Server}",
                () => site.Router!.Unlisted.Add(blow.Server),
                () => site.Router!.Unlisted.Remove(blow.Server)
            ),
            FaultKind.RestartManager => KeepDownAsync(blow, $"an operator stops {manager}", manager, manager.Stop),
            FaultKind.RestartAgent => KeepDownAsync(blow, $"an operator stops {agent}", agent, agent.Stop),
            FaultKind.PauseManager => HangAsync(blow, manager),
            FaultKind.HangAgent => HangAsync(blow, agent),
            FaultKind.ManagerDiskFull => blow.DuringAsync(
                $"the disk of {manager} is full",
                () => manager.SetDiskFull(true),
                () => manager.SetDiskFull(false)
            ),
            FaultKind.AgentDiskFull => blow.DuringAsync(
                $"the disk of {agent} is full",
                () => agent.Host.IsDiskFull = true,
                () => agent.Host.IsDiskFull = false
            ),
            FaultKind.CopyAgentFile => CopyAgentFileAsync(blow, agent),
            FaultKind.CloseAgentPorts => blow.DuringAsync(
                "a firewall closes the agents' ports to each other",
                () => site.AgentPortBlockers++,
                () => site.AgentPortBlockers--
            ),
            FaultKind.StepManagerClock => blow.StepClockAsync(manager.Host),
            FaultKind.StallStore => blow.DuringAsync(
                "writes to the store stall",
                () => Backups.StoreOf(site).StalledUntil = site.World.Now + blow.Fault.Duration,
                () => { }
            ),
            FaultKind.RestoreStore when blow.Fault.Variant == OutdatedRoute => blow.DuringAsync(
                $"the store gets a route to {blow.Server}",
                () => Misroute(blow.Server),
                () => { }
            ),
            FaultKind.RestoreStore => RestoreStoreAsync(blow),
            FaultKind.LoseStore => LoseStoreAsync(blow),
            _ => throw new NotSimulatedException($"The fault {blow.Kind}"),
        };
    }

    private static Task KillAsync(Blow blow, Daemon daemon) =>
        KeepDownAsync(blow, $"kill -9 {daemon}", daemon, () => daemon.Process?.Kill());

    private static Task KeepDownAsync(Blow blow, string what, Daemon daemon, Action stop)
    {
        daemon.StartBlockers++;
        return blow.DuringAsync($"{what}; it stays down", stop, () => daemon.StartBlockers--);
    }

    private static Task HangAsync(Blow blow, Daemon daemon)
    {
        var process = daemon.Process;
        return blow.DuringAsync(
            $"{daemon} hangs",
            () => process?.Stop(StopCauses.Hang),
            () => process?.Continue(StopCauses.Hang)
        );
    }

    private Task CopyAgentFileAsync(Blow blow, HostAgent agent)
    {
        var primary = site.World.Servers.MaxBy(server => server.Reign)!;
        return blow.DuringAsync(
            $"{agent} runs with the AdvertisedAddress of {primary}",
            () => Advertise(primary.Host),
            () => Advertise(agent.Host)
        );

        void Advertise(Host host)
        {
            agent.AdvertisedAddress = host.Address;
            agent.Process?.Kill();
            agent.Start();
        }
    }

    // Managers that share a store keep running while it is restored. A single one is stopped for that.
    private Task RestoreStoreAsync(Blow blow)
    {
        Daemon owner = site.Store is { } store ? store : blow.Manager;
        return KeepDownAsync(blow, $"{owner} is restored from a backup", owner, Restore);

        void Restore()
        {
            owner.Process?.Kill();
            backups.Restore(Backups.StoreOf(site), blow.Fault);
            (owner as Managers.Manager)?.DeleteRuntime();
        }
    }

    // The managers are installed again, with nothing but their configuration.
    private Task LoseStoreAsync(Blow blow)
    {
        site.Managers.ForEach(manager => manager.StartBlockers++);
        return blow.DuringAsync("the managers are lost with their store; they stay down", Lose, () =>
            site.Managers.ForEach(manager => manager.StartBlockers--)
        );

        void Lose()
        {
            foreach (var manager in site.Managers)
            {
                manager.Process?.Kill();
                manager.DeleteRuntime();
            }

            Backups.StoreOf(site).Clear();
        }
    }

    private void Misroute(Server replica)
    {
        var tables = Backups.StoreOf(site);
        var row = tables.Get(FleetTables.Routes, FleetTables.Routes, site.ClusterId)!;
        var route = FleetJson.Read<ClusterRoute>(row.Json) with { Primary = replica.Key() };
        tables.Write(
            FleetTables.Routes,
            [new RowWrite(WriteKind.Upsert, row.PartitionKey, row.RowKey, FleetJson.Write(route))]
        );
        site.Router!.Set(replica, isHeld: false);
    }
}
