namespace Ham4Db.Production.Tests;

/// <summary>
/// <c>./bench.sh hosts --rivals</c>: a crash of the primary under Patroni or orchestrator, on the same kind of hosts. The
/// client tries the servers in turn, so no router adds to a rival's time.
/// </summary>
internal sealed class RivalsBench(Supplies supplies, int rounds)
{
    public const string Programs = $"curl {Supplies.Patroni}";

    private static readonly string[] Servers = ["db1", "db2", "db3"];

    // Patroni's default loop_wait.
    private static readonly TimeSpan PatroniLoop = TimeSpan.FromSeconds(10);

    private readonly Figures _figures = new();

    public Task RunAsync(string engine) => engine == "postgresql" ? MeasurePatroniAsync() : MeasureOrchestratorAsync();

    private static Task StartAsync(PooledClient client, Lab lab) =>
        client.StartAsync(Servers[0], lab.Port, ByHand.Password, Servers.Select(host => $"10.0.0.{Lab.Numbers[host]}"));

    private async Task MeasurePatroniAsync()
    {
        await using var lab = new Lab(supplies, "postgresql");
        await lab.AddAsync(["m1", "lb1", .. Servers]);
        var patroni = new Patroni(lab, Servers);
        await patroni.StartAsync(isSynchronous: true);
        using var client = new PooledClient(lab);
        await StartAsync(client, lab);
        for (var round = 0; round < rounds; round++)
        {
            // Each round begins when Patroni has acted, so a fixed wait would always meet the same part of its loop.
            await Task.Delay(HostsBench.Settling + (PatroniLoop * round / rounds));
            await CrashAsync(lab, await patroni.FindPrimaryAsync(), client);
            await patroni.UntilStreamingAsync();
        }

        _figures.Add("lost rows", await client.CountLostAsync(await patroni.FindPrimaryAsync()));
        _figures.Print("Patroni, synchronous");
    }

    // orchestrator does not rejoin a former primary, so each round has new hosts.
    private async Task MeasureOrchestratorAsync()
    {
        for (var round = 0; round < rounds; round++)
        {
            await using var lab = new Lab(supplies, "mariadb");
            await lab.AddAsync([Orchestrator.Host, .. Servers]);
            var orchestrator = new Orchestrator(lab, Servers);
            await orchestrator.ReplicateAsync();
            await orchestrator.StartAsync(Servers[0]);

            // It would return writable, and the client would take that for a failover.
            await lab.RunAsync(
                Servers[0],
                """
                mkdir -p /etc/systemd/system/mariadb.service.d
                printf '[Service]\nRestart=no\n' >/etc/systemd/system/mariadb.service.d/own.conf
                systemctl daemon-reload
                """
            );
            using var client = new PooledClient(lab);
            await StartAsync(client, lab);
            await Task.Delay(HostsBench.Settling);
            await CrashAsync(lab, Servers[0], client);
        }

        _figures.Print("orchestrator, asynchronous");
    }

    private async Task CrashAsync(Lab lab, string primary, PooledClient client)
    {
        var began = PooledClient.Now;
        await lab.CrashAsync(primary);
        await client.UntilWritingAsync();
        _figures.Add("crash, s without writes", client.GapSince(began).TotalSeconds);
    }
}
