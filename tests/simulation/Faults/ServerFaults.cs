using Ham4Db.Simulator.Engines;
using Ham4Db.Simulator.Scenarios;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Faults;

/// <summary>The faults of database servers and their hosts.</summary>
internal sealed class ServerFaults(Site site, Backups backups)
{
    private static readonly TimeSpan ShutdownPatience = TimeSpan.FromSeconds(90);

    private World World => site.World;

    public Task RunAsync(Blow blow)
    {
        var (server, host) = (blow.Server, blow.Server.Host);
        var process = server.Process;
        return blow.Kind switch
        {
            FaultKind.KillServer => blow.DuringAsync(
                $"kill -9 {server}; it stays down",
                () => Crash(server, server.Kill),
                server.Start
            ),
            FaultKind.RestartServer => RestartAsync(blow),
            FaultKind.HangServer => blow.DuringAsync(
                $"{server} hangs",
                () => process.Stop(StopCauses.Hang),
                () => process.Continue(StopCauses.Hang)
            ),
            FaultKind.PauseHost => blow.DuringAsync($"the host of {server} pauses", host.Pause, host.Resume),
            FaultKind.PowerFailure => FailPowerAsync(blow, $"{server} loses power", [host]),
            FaultKind.PowerFailureInRack => FailRackAsync(blow),
            FaultKind.PowerFailureEverywhere => FailPowerAsync(blow, "every host loses power", World.Hosts),
            FaultKind.RestoreServer => blow.DuringAsync(
                $"{server} is killed and restored from a backup; it stays down",
                () => Restore(blow),
                server.Start
            ),
            FaultKind.ServerDiskFull => FillDiskAsync(blow),
            FaultKind.ApplyLag => LagAsync(blow),
            FaultKind.StepServerClock => blow.StepClockAsync(host),
            _ => throw new NotSimulatedException($"The fault {blow.Kind}"),
        };
    }

    // A busy server always has a commit that is logged and not sent yet.
    private void Crash(Server server, Action crash)
    {
        if (server.IsResponsive && World.Scheduler.Chance(40))
        {
            site.Application.Insert(server);
        }

        crash();
    }

    private void Restore(Blow blow)
    {
        blow.Server.Kill();
        backups.Restore(blow.Server, blow.Fault);
    }

    private async Task RestartAsync(Blow blow)
    {
        var (server, process) = (blow.Server, blow.Server.Process);
        await blow.DuringAsync($"an operator stops {server}", server.ShutDown, () => { });

        // systemd kills a server that does not stop, such as a suspended one.
        await World.Scheduler.UntilAsync(() => process.IsDead, ShutdownPatience);
        process.Kill();
        server.Start();
    }

    public async Task FailPowerAsync(Blow blow, string what, List<Host> hosts, Func<Task>? beforeReturn = null)
    {
        var servers = World.Servers.FindAll(server => hosts.Contains(server.Host));
        await blow.DuringAsync(what, () => Crash(blow.Server, Cut), () => { });
        await (beforeReturn?.Invoke() ?? Task.CompletedTask);
        await Task.WhenAll(hosts.Select(BootAsync));

        void Cut()
        {
            hosts.ForEach(host => host.PowerOff());
            servers.ForEach(server => server.OnPowerFailure());
        }

        async Task BootAsync(Host host)
        {
            await World.Scheduler.DelayAsync(World.Scheduler.Between(0, hosts.Count > 1 ? 5000 : 0));
            host.PowerOn();
            site.Agents.Find(agent => agent.Host == host)?.RunBootUnit();
            site.StartDaemons();
            servers.Find(server => server.Host == host)?.Start();
        }
    }

    // A neighbor loses power at the same moment, and returns first.
    private Task FailRackAsync(Blow blow)
    {
        var others = World.Servers.FindAll(server => server != blow.Server);
        var neighbor = others[blow.Fault.Variant % others.Count];
        var brief = blow.Fault with { LastsMilliseconds = Math.Min(blow.Fault.LastsMilliseconds, 200) };
        return Task.WhenAll(
            FailPowerAsync(blow, $"{blow.Server} loses power", [blow.Server.Host]),
            FailPowerAsync(blow with { Fault = brief, Server = neighbor }, $"{neighbor} loses power", [neighbor.Host])
        );
    }

    // MySQL and MariaDB wait for space. PostgreSQL and openGauss panic, and cannot start.
    private Task FillDiskAsync(Blow blow)
    {
        var (server, process) = (blow.Server, blow.Server.Process);
        return blow.DuringAsync($"the disk of {server} is full", Fill, Free);

        void Fill()
        {
            server.Host.IsDiskFull = true;
            server.IsDiskFull = true;
            server.StartBlockers++;
            if (server is WalServer)
            {
                server.Kill();
            }
            else if (!server.AcceptsWrites)
            {
                process.Stop(StopCauses.Hang);
            }
        }

        void Free()
        {
            server.Host.IsDiskFull = false;
            server.IsDiskFull = false;
            server.StartBlockers--;
            process.Continue(StopCauses.Hang);
            server.Start();
        }
    }

    // The lag of one replica rarely matters, so half of these faults slow down all of them.
    private Task LagAsync(Blow blow)
    {
        var lag = TimeSpan.FromSeconds(1 + (blow.Fault.Variant % 5));
        var servers = blow.Fault.Variant % 2 == 0 ? [blow.Server] : World.Servers;
        return blow.DuringAsync(
            $"{(servers.Count == 1 ? blow.Server : "every replica")} applies {lag.TotalSeconds} s late",
            () => servers.ForEach(server => server.ApplyLag = lag),
            () => servers.ForEach(server => server.ApplyLag = site.Setup.ApplyLag)
        );
    }
}
