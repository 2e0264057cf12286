using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Manager;
using Ham4Db.Faults.Tests.Network;
using Ham4Db.Faults.Tests.Reporting;
using Ham4Db.Faults.Tests.Servers;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Faults;

/// <summary>What an operator does in several steps. A script ends early if the product does not take its part.</summary>
internal sealed class OperatorScripts(
    LabCluster cluster,
    ManagerGroup managers,
    LabNetwork network,
    StrikeLog log,
    Story story
)
{
    private static readonly TimeSpan StepWithin = TimeSpan.FromSeconds(40);

    private LabServer First => cluster.Fleet.Servers[0];

    public async Task SwitchOverAsync(bool isToFirstPrimary)
    {
        var primary = cluster.Primary;
        var strike = log.Add(new Strike(FaultKind.Takeover, primary.Host, RunClock.Now), "a takeover is requested");
        object body = isToFirstPrimary ? new { auto = true, to = First.Address } : new { auto = true };
        story.Tell(
            $"the takeover was answered: {await managers.First.Api.PostAsync($"clusters/{primary.Address}/takeover?wait=60", body)}"
        );
        log.End(strike);
    }

    /// <summary>
    /// The old primary returns with a transaction of its own, so the manager keeps it demoted. The operator wants that
    /// transaction, and points all servers at the old primary. The application is stopped meanwhile, so nothing is lost.
    /// </summary>
    public async Task FailBackAsync()
    {
        var fleet = (MySqlLabFleet)cluster.Fleet;
        var old = (MySqlLabServer)First;
        var crash = await FailOverQuietlyAsync();
        var heal = await network.ApplyAsync(network.Around([old.Host]));
        await old.StartAsync(isWritable: false);
        var hasFailedOver = cluster.Primary != old;
        if (hasFailedOver)
        {
            await old.WriteLocallyAsync($"INSERT INTO {fleet.Schema}ledger VALUES (-1, 0, 'only on the old primary')");
        }
        await heal();
        log.End(crash);
        if (hasFailedOver)
        {
            await Waits.ForAsync(
                () => cluster.Watch.Now.Any(said => said.Diverged.Contains(old.Host)),
                TimeSpan.FromSeconds(10)
            );
            await PointAllAtAsync(fleet, old);
        }
        cluster.Clients.Release();
    }

    /// <summary>The backup says that the first primary is demoted; by the time it is restored, that server has its role back.</summary>
    public async Task RestoreManagerAsync()
    {
        var manager = managers.First;
        var backup = manager.DataFolder + ".backup";
        var crash = await FailOverQuietlyAsync();
        cluster.Clients.Release();
        await WhileStoppedAsync(manager, () =>
            Shell.RunAsync("cp", ["-a", manager.DataFolder, backup], CancellationToken.None)
        );
        await new ServerHarm(cluster.Round, cluster.Fleet, First).UndoAsync(
            new Fault(FaultKind.Kill, FaultTarget.Primary, 0, 0),
            story
        );
        log.End(crash);
        var hasRejoined = await Waits.ForAsync(
            () =>
                cluster.Primary == First
                || (
                    cluster.Roles.SourceOf(First.Host) == cluster.Primary.Host
                    && cluster.Watch.Now.Any(said => !said.Troubled.Contains(First.Host))
                ),
            StepWithin
        );
        // A replica that has just rejoined may be refused for the lag that it last reported.
        for (var attempt = 0; attempt < 10 && hasRejoined && cluster.Primary != First; attempt++)
        {
            await SwitchOverAsync(isToFirstPrimary: true);
            await Waits.ForAsync(() => cluster.Primary == First, TimeSpan.FromSeconds(2));
        }
        // The restored manager will have forgotten them.
        await managers.RememberRecoveriesAsync();
        await WhileStoppedAsync(manager, RestoreAsync);
        await Waits.ForAsync(() => cluster.Watch.Now.Count > 0, StepWithin);

        Task RestoreAsync()
        {
            log.Add(
                new Strike(FaultKind.ManagerRestore, manager.Host, RunClock.Now) { BackAt = RunClock.Now },
                "the manager's backup is restored"
            );
            Directory.Delete(manager.DataFolder, recursive: true);
            Directory.Move(backup, manager.DataFolder);
            return Task.CompletedTask;
        }
    }

    /// <summary>Stops the clients, kills the primary, and waits for the end of its failover.</summary>
    private async Task<Strike> FailOverQuietlyAsync()
    {
        cluster.Clients.Hold();
        await Task.Delay(TimeSpan.FromSeconds(1));
        var crash = log.Add(
            new Strike(FaultKind.Kill, First.Host, RunClock.Now),
            "the clients are stopped, and the primary is killed"
        );
        First.Kill();
        await Waits.ForAsync(
            () =>
                cluster.Primary != First
                && cluster.Watch.Now.All(said => !said.IsRecovering && said.Primary == cluster.Primary.Host),
            StepWithin
        );
        return crash;
    }

    private async Task PointAllAtAsync(MySqlLabFleet fleet, MySqlLabServer old)
    {
        var strike = log.Add(
            new Strike(FaultKind.SqlFailback, cluster.Primary.Host, RunClock.Now),
            "an operator fails back with SQL"
        );
        // Without this the manager may rightly act on the half-finished change.
        await managers.First.Api.PostAsync("settings", new { areRecoveriesDisabled = true });
        var others = fleet
            .Servers.Where(server => server != old)
            .OrderByDescending(server => server == cluster.Primary)
            .ToList();
        foreach (var server in others)
        {
            await fleet.FollowAsync(server, old);
        }
        await Waits.ForAsync(() => others.All(server => cluster.Roles.SourceOf(server.Host) == old.Host), StepWithin);
        await old.MakePrimaryAsync(isSemiSync: cluster.Round.Settings.Waiting != Waiting.Nobody);
        cluster.Roles.Appoint(old.Host, RunClock.Now);
        log.End(strike);
        await managers.First.Api.PostAsync("settings", new { areRecoveriesDisabled = false });
    }

    private async Task WhileStoppedAsync(ServiceProcess manager, Func<Task> action)
    {
        var strike = log.Add(new Strike(FaultKind.ManagerKill, manager.Host, RunClock.Now), "the manager is stopped");
        await manager.StopAsync();
        await action();
        await manager.RestartAsync();
        log.End(strike);
    }
}
