using Ham4Db.Managers.Tests.Support;
using Ham4Db.Storage.Tests.Sql;
using Ham4Db.Topologies;
using MySqlConnector;

namespace Ham4Db.Managers.Tests;

/// <summary>Managers on machines of one's own that share a store on MariaDB or PostgreSQL.</summary>
public sealed class SharedStoreTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_one_in_charge_dies_together_with_the_primary_and_another_hangs_in_the_next_failover()
    {
        await using var house = await House.StartAsync(new MariaDbStoreServer(), count: 3);
        await AnswerAsOrchestratorAsync(house);
        await using var writer = new WriterProbe(house.FindPrimaryAsync);
        await house.UntilAsync("rows are written", () => Task.FromResult(writer.Acknowledged.Count > 10));

        var (old, prober) = (await house.PrimaryAsync(), await house.FindProberAsync());
        prober.Kill();
        old.Kill();
        var outage = await RecoverAsync(house, writer, old, recoveries: 1);
        Output($"manager and primary killed together: {outage.TotalSeconds:F1} s without a write");
        Assert.InRange(outage, TimeSpan.Zero, TimeSpan.FromSeconds(15));
        Assert.Contains(house.Managers, manager =>
            manager.ReadLog().Contains("has closed its port", StringComparison.Ordinal)
        );
        await old.RestartAsync(cancellationToken: Cancelled);
        await house.UntilWholeAsync();

        // The former primary replicates before its rejoin has ended, and before any manager has seen that.
        await house.UntilWellAsync();
        (old, prober) = (await house.PrimaryAsync(), await house.FindProberAsync());
        prober.Signal("STOP");
        old.Kill();
        outage = await RecoverAsync(house, writer, old, recoveries: 2);
        Output($"manager hung and primary killed: {outage.TotalSeconds:F1} s without a write");
        prober.Signal("CONT");
        await old.RestartAsync(cancellationToken: Cancelled);
        await house.UntilWholeAsync();
        await house.UntilAsync("the one that was hung shows what the other sees", async () =>
            (await prober.TryGetAsync("api/v2/recoveries"))?.GetArrayLength() == 2
            && (await prober.TryGetAsync("api/v2/clusters"))?[0].GetProperty("instancesWithProblems").GetInt32() == 0
        );

        await writer.StopAsync();
        await UntilNoneLacksARowAsync(house, writer);
        Assert.Equal(1, house.MostWritable);
        // Webhooks are sent after the recovery, by whoever has their lease.
        await house.UntilAsync("both failovers are told", () =>
            Task.FromResult(house.Inbox.Types.Count(type => type == "io.ham4db.post-primary-failover") >= 2)
        );
        // Whether a fault is noted before its recovery ends depends on who is quicker.
        Assert.InRange(house.Inbox.Types.Count(type => type == "io.ham4db.detection"), 1, 2);
        Assert.Equal(2, house.Inbox.Types.Count(type => type == "io.ham4db.post-primary-failover"));
    }

    [LongFact]
    public async Task The_store_is_lost_and_with_it_a_primary_which_is_replaced_once_and_told_of_when_the_store_is_back()
    {
        var store = new PostgreSqlStoreServer();
        await using var house = await House.StartAsync(store, count: 3);
        await using var writer = new WriterProbe(house.FindPrimaryAsync);
        await house.UntilAsync("rows are written", () => Task.FromResult(writer.Acknowledged.Count > 10));

        store.Node.Kill();
        await house.UntilAsync("the managers say that they are on their own", async () =>
            (
                await Task.WhenAll(
                    house.Managers.Select(async m =>
                        (await m.StatusAsync("health/ready"), await m.StatusAsync("api/raft-health"))
                    )
                )
            ).All(status => status == (503, 500))
        );
        var old = await house.PrimaryAsync();
        old.Kill();
        var outage = await RecoverAsync(house, writer, old, recoveries: null);
        Output($"primary killed without a store: {outage.TotalSeconds:F1} s without a write");
        await old.RestartAsync(cancellationToken: Cancelled);
        await house.UntilWholeAsync();

        await store.Node.StartAsync(Cancelled);
        await house.UntilAsync("all tell of the one recovery", async () =>
            (await Task.WhenAll(house.Managers.Select(m => m.TryGetAsync("api/v2/recoveries")))).All(all =>
                all is { } recoveries
                && recoveries.EnumerateArray().Count(r => r.GetProperty("status").GetString() == "succeeded") == 1
            )
        );
        await house.UntilAsync("all are ready", async () =>
            (await Task.WhenAll(house.Managers.Select(m => m.StatusAsync("health/ready")))).All(status => status == 200)
        );
        await house.UntilWholeAsync();
        await writer.StopAsync();
        await UntilNoneLacksARowAsync(house, writer);
        Assert.Equal(1, house.MostWritable);
    }

    [Fact]
    public async Task The_store_lies_on_the_servers_that_are_watched_and_their_primary_is_replaced_all_the_same()
    {
        await using var house = await House.StartAsync(store: null, count: 3);
        await using var writer = new WriterProbe(house.FindPrimaryAsync);
        await house.UntilAsync("rows are written", () => Task.FromResult(writer.Acknowledged.Count > 10));
        var old = await house.PrimaryAsync();
        old.Kill();
        var outage = await RecoverAsync(house, writer, old, recoveries: null);
        Output($"primary killed on which the store was: {outage.TotalSeconds:F1} s without a write");
        await house.UntilAsync("the store is used again", async () =>
            (await Task.WhenAll(house.Managers.Select(m => m.StatusAsync("health/ready")))).All(status => status == 200)
        );
        await old.RestartAsync(cancellationToken: Cancelled);
        await house.UntilWholeAsync();
        await house.UntilAsync("all tell of the recovery", async () =>
            (await Task.WhenAll(house.Managers.Select(m => m.TryGetAsync("api/v2/recoveries")))).All(all =>
                all is { } recoveries
                && recoveries.EnumerateArray().Any(r => r.GetProperty("status").GetString() == "succeeded")
            )
        );
        await writer.StopAsync();
        await UntilNoneLacksARowAsync(house, writer);
        Assert.Equal(1, house.MostWritable);
    }

    [LongFact]
    public async Task A_switchover_succeeds_with_the_store_on_the_same_cluster()
    {
        await using var house = await House.StartAsync(store: null, count: 2);
        await using var writer = new WriterProbe(house.FindPrimaryAsync);
        await house.UntilAsync("rows are written", () => Task.FromResult(writer.Acknowledged.Count > 10));
        var old = await house.PrimaryAsync();

        await house.Managers[0].PostAsync($"api/v2/clusters/{old.Host}:{old.Port}/takeover", new { auto = true });

        await house.UntilAsync("both managers report that the switchover has ended", async () =>
            (await Task.WhenAll(house.Managers.Select(m => m.TryGetAsync("api/v2/recoveries")))).All(all =>
                all?.EnumerateArray().ToList() is [var only] && only.GetProperty("status").GetString() != "running"
            )
        );
        var recovery = Assert.Single(await house.RecoveriesAsync());
        Assert.True(recovery.GetProperty("status").GetString() == "succeeded", await house.DescribeAsync());
        await house.UntilWholeAsync();
        var successor = await house.PrimaryAsync();
        Assert.NotEqual(old, successor);
        await house.UntilAsync("the timeline has the real steps in place of the intents", async () =>
            $"{await house.AnyAsync($"api/v2/recoveries/{recovery.GetProperty("uid")}")}" is var timeline
            && timeline.Contains("reset replication", StringComparison.Ordinal)
            && !timeline.Contains("in advance", StringComparison.Ordinal)
        );
        await writer.StopAsync();
        Assert.Empty(await writer.VerifyNoneLostAsync(successor, Cancelled));
        Assert.Equal(1, house.MostWritable);
    }

    [Fact]
    public async Task Another_manager_ends_a_write_stop_that_has_stopped_the_store_too()
    {
        await using var house = await House.StartAsync(store: null, count: 2);
        await using var writer = new WriterProbe(house.FindPrimaryAsync);
        var old = await house.PrimaryAsync();
        var manager = house.Managers[0];
        await old.ExecuteAsync("CREATE TABLE ham4db.held (id INT PRIMARY KEY)", Cancelled);
        await house.UntilAsync("rows are written", () => Task.FromResult(writer.Acknowledged.Count > 10));

        // The lock holds up the manager's statement, which therefore takes effect only after the manager has hung.
        Task requesting;
        await using (var holder = await old.OpenAsync(Cancelled))
        {
            await using var locking = new MySqlCommand("LOCK TABLES ham4db.held WRITE", holder);
            await locking.ExecuteNonQueryAsync(Cancelled);
            var takeover = new { auto = true, budgetMilliseconds = 60_000 };
            requesting = manager.PostAsync($"api/v2/clusters/{old.Host}:{old.Port}/takeover", takeover);
            await house.UntilAsync("the write stop has begun", async () =>
                await old.QueryAsync<long>(
                    "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE INFO LIKE 'SET GLOBAL %read_only = ON%'",
                    Cancelled
                ) > 0
            );
            manager.Signal("STOP");
            await using var unlocking = new MySqlCommand("UNLOCK TABLES", holder);
            await unlocking.ExecuteNonQueryAsync(Cancelled);
        }

        await house.UntilAsync("writes stop", async () =>
            await old.QueryAsync<long>("SELECT @@read_only + 0", Cancelled) == 1
        );
        var stoppedAt = RunClock.Now;
        await writer.WaitForAsync(row => row.SentAt > stoppedAt, Cancelled);

        // Heartbeats alone would give the manager 30 s.
        Assert.InRange((RunClock.Now - stoppedAt).TotalSeconds, 0, 28);
        await house.UntilWholeAsync();
        manager.Signal("CONT");
        await Task.WhenAny(requesting);
        await writer.StopAsync();
        await UntilNoneLacksARowAsync(house, writer);
        Assert.Equal(1, house.MostWritable);
    }

    [LongFact]
    public async Task A_manager_that_is_cut_off_from_the_databases_or_from_the_store_leaves_the_next_failover_to_the_others()
    {
        Assert.Null(await TopologyNetwork.WhyUnavailableAsync(Cancelled));
        await using var house = await House.StartApartAsync();
        var network = house.Topology.Network!;
        await using var writer = new WriterProbe(house.FindPrimaryAsync);
        await house.UntilAsync("rows are written", () => Task.FromResult(writer.Acknowledged.Count > 10));

        var blind = await house.FindProberAsync();
        var since = RunClock.Now;
        for (var server = 0; server < house.Topology.Servers.Count; server++)
        {
            await network.CutAsync(house.HostOf(blind), server, Cancelled);
        }
        await house.UntilAsync("another one probes", async () => await house.FindProberAsync() != blind);
        Output($"cut off from the databases: another manager probes after {(RunClock.Now - since).TotalSeconds:F1} s");
        var old = await house.PrimaryAsync();
        old.Kill();
        var outage = await RecoverAsync(house, writer, old, recoveries: 1);
        Output($"primary killed while one manager sees nothing: {outage.TotalSeconds:F1} s without a write");
        await network.HealAsync(Cancelled);
        await old.RestartAsync(cancellationToken: Cancelled);
        await house.UntilWholeAsync();

        var alone = await house.FindProberAsync();
        await network.CutFromManagerAsync(house.HostOf(alone), Cancelled);
        foreach (var other in house.Managers.Where(manager => manager != alone))
        {
            await network.CutAsync(house.HostOf(alone), house.HostOf(other), Cancelled);
        }
        await house.UntilAsync("another one probes", async () => await house.FindProberAsync() != alone);
        old = await house.PrimaryAsync();
        old.Kill();
        outage = await RecoverAsync(house, writer, old, recoveries: null);
        Output($"primary killed while one manager has no store: {outage.TotalSeconds:F1} s without a write");
        await network.HealAsync(Cancelled);
        await old.RestartAsync(cancellationToken: Cancelled);
        await house.UntilWholeAsync();
        await house.UntilAsync("all are ready", async () =>
            (await Task.WhenAll(house.Managers.Select(m => m.StatusAsync("health/ready")))).All(status => status == 200)
        );
        await house.UntilWholeAsync();
        await writer.StopAsync();
        await UntilNoneLacksARowAsync(house, writer);
        Assert.Equal(1, house.MostWritable);
    }

    [LongFact]
    public async Task A_manager_that_still_reaches_the_primary_vetoes_its_failover()
    {
        Assert.Null(await TopologyNetwork.WhyUnavailableAsync(Cancelled));
        await using var house = await House.StartApartAsync();
        var network = house.Topology.Network!;
        var prober = await house.FindProberAsync();

        foreach (var host in new[] { house.HostOf(prober), 1, 2 })
        {
            await network.CutAsync(0, host, Cancelled);
        }

        var cluster = $"api/v2/clusters/{house.Topology.Primary.Host}:{house.Topology.Primary.Port}";
        await house.UntilAsync("the veto is shown", async () =>
            (await prober.TryGetAsync(cluster))?.ToString().Contains("still reaches", StringComparison.Ordinal) == true
        );
        Assert.Empty(await house.RecoveriesAsync());
        Assert.Equal(1, house.MostWritable);
    }

    [LongFact]
    public async Task A_zone_with_one_replica_and_one_manager_does_not_promote_itself()
    {
        Assert.Null(await TopologyNetwork.WhyUnavailableAsync(Cancelled));
        await using var house = await House.StartApartAsync(isStoreOnCluster: true);
        var network = house.Topology.Network!;
        int[] zone = [2, house.HostOf(await house.FindProberAsync())];
        foreach (var inside in zone)
        {
            foreach (var outside in Enumerable.Range(0, 6).Except(zone))
            {
                await network.CutAsync(inside, outside, Cancelled);
            }
        }

        await Task.Delay(TimeSpan.FromSeconds(20), Cancelled);
        await network.HealAsync(Cancelled);

        await house.UntilWholeAsync();
        Assert.Same(house.Topology.Primary, await house.PrimaryAsync());
        Assert.Equal(1, house.MostWritable);
    }

    private static Task UntilNoneLacksARowAsync(House house, WriterProbe writer) =>
        house.UntilAsync("every server has every row that was acknowledged", async () =>
            (
                await Task.WhenAll(
                    house.Topology.Servers.Select(server => writer.VerifyNoneLostAsync(server, Cancelled))
                )
            ).All(lost => lost.Count == 0)
        );

    // What scripts and load balancers ask, whichever manager they have. Each answers from its last look at the store,
    // and a manager that is slow for three seconds drops out of the others' lists for that time.
    private static async Task AnswerAsOrchestratorAsync(House house)
    {
        ManagerProcess? lead = null;
        await house.UntilAsync("all name the same leader and peers", async () =>
            (lead = await house.FindLeadAsync()) is { } found
            && (await Task.WhenAll(house.Managers.Select(manager => AgreesAsync(house, manager, found)))).All(agrees =>
                agrees
            )
        );

        var next = house.Managers.First(manager => manager != lead);
        Assert.StartsWith("200", await next.PostAsync($"api/raft-yield/{next.Address.Authority}", new { }));
        await house.UntilAsync("the lead was handed over", async () => await house.FindLeadAsync() == next);
    }

    private static async Task<bool> AgreesAsync(House house, ManagerProcess manager, ManagerProcess lead)
    {
        var isLead = manager == lead;
        var peers = (await manager.TryGetAsync("api/raft-peers"))?.EnumerateArray().Select(peer => peer.GetString())
            ?? [];
        var details = (await manager.TryGetAsync("api/status"))?.GetProperty("Details");
        return peers.Order().SequenceEqual(house.Managers.Select(m => m.Address.Authority).Order())
            && (await manager.TryGetAsync("api/raft-state"))?.GetString() == (isLead ? "Leader" : "Follower")
            && (await manager.TryGetAsync("api/raft-leader"))?.GetString() == lead.Address.Authority
            && (await manager.TryGetAsync("api/raft-health"))?.GetString() == "healthy"
            && await manager.StatusAsync("api/leader-check/503") == (isLead ? 200 : 503)
            && details?.GetProperty("IsRaftLeader").GetBoolean() == isLead
            && details?.GetProperty("AvailableNodes").GetArrayLength() == 3;
    }

    private static async Task<TimeSpan> RecoverAsync(
        House house,
        WriterProbe writer,
        DatabaseServer old,
        int? recoveries
    )
    {
        var (since, last) = (RunClock.Now, writer.Acknowledged[^1].AcknowledgedAt);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        limit.CancelAfter(TimeSpan.FromSeconds(60));
        AcknowledgedWrite first;
        try
        {
            first = await writer.WaitForAsync(
                write => write.SentAt > since && (write.Port, write.Host) != (old.Port, old.Host),
                limit.Token
            );
        }
        catch (OperationCanceledException exception) when (!Cancelled.IsCancellationRequested)
        {
            throw new TimeoutException(
                $"No write for a minute: {writer.LastError}\n{await house.DescribeAsync()}",
                exception
            );
        }

        if (recoveries is not null)
        {
            await house.UntilAsync("the recovery ended", async () =>
                await house.RecoveriesAsync() is { } all
                && all.Count == recoveries
                && all.All(recovery => recovery.GetProperty("status").GetString() == "succeeded")
            );
        }
        return first.AcknowledgedAt - last;
    }

    private static void Output(string line) => TestContext.Current.TestOutputHelper?.WriteLine(line);
}
