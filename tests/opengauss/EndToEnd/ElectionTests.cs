using Ham4Db.Engines.OpenGauss.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Engines.OpenGauss.Tests.EndToEnd;

/// <summary>A protected cluster under writes. Its agents elect the primary.</summary>
public sealed class ElectionTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_switchover_a_crash_and_a_diverged_primary_lose_no_commit_and_need_no_operator()
    {
        await using var fleet = await StartAsync();
        await using var writer = fleet.StartWriter();

        // One standby is enough for commits, so the candidate may not have joined the first term yet.
        await WaitUntilWholeAsync(fleet, writer, primary: 0);
        await fleet.WaitForAsync("both standbys stream", async () =>
            await fleet
                .Topology.Nodes[0]
                .QueryAsync<long>("SELECT count(*) FROM pg_stat_replication WHERE lower(state) = 'streaming'") == 2
        );

        var switchover = await fleet.HandOverAsync(1);
        Assert.Empty(switchover.Errors);
        Assert.Equal(fleet.Key(1), switchover.Successor);
        await WaitUntilWholeAsync(fleet, writer, primary: 1);
        Assert.Empty((await fleet.StateAsync()).Rebuilds);

        // Without its standbys, the primary writes WAL that no other server gets.
        fleet.Agents[1].Kill();
        fleet.Topology.Nodes[0].Kill();
        fleet.Topology.Nodes[2].Kill();
        await fleet
            .Topology.Nodes[1]
            .ExecuteAsync(
                "SET synchronous_commit = local; INSERT INTO writes VALUES (-1, 'never acknowledged by a standby')",
                Cancellation
            );
        fleet.Topology.Nodes[1].Kill();
        await StartAfterKillAsync(fleet, fleet.Topology.Nodes[0], "standby");
        await StartAfterKillAsync(fleet, fleet.Topology.Nodes[2], "standby");
        await fleet.WaitForAsync("another primary", async () => (await fleet.StateAsync()).Term!.Key != fleet.Key(1));
        var successor = fleet.Node((await fleet.StateAsync()).Term!.Key);
        await WaitForCommitsAsync(fleet, writer, successor);
        await fleet.Agents[1].StartAsync();
        await WaitUntilWholeAsync(fleet, writer, successor);
        Assert.True(Assert.Single((await fleet.StateAsync()).Rebuilds).IsSaved);

        await writer.StopAsync();
        await AssertEveryServerHasTheCommitsAsync(fleet, writer);
    }

    [LongFact]
    public async Task An_orderly_restart_is_a_pause_and_the_servers_get_their_own_settings_back()
    {
        await using var fleet = await StartAsync();
        await using var writer = fleet.StartWriter();
        await WaitUntilWholeAsync(fleet, writer, primary: 0);
        var term = (await fleet.StateAsync()).Term!.Election!.Number;
        var data = fleet.Topology.Primary.DataFolder;

        await fleet.Topology.RunAsync("gs_ctl", "stop", "-D", data, "-m", "fast");
        await fleet.WaitForAsync("the agent allows a start as a primary", () =>
            Task.FromResult(!File.Exists(Path.Combine(data, "recovery.conf")))
        );
        await fleet.Topology.RunAsync("gs_ctl", "start", "-D", data, "-M", "primary");
        await WaitUntilWholeAsync(fleet, writer, primary: 0);
        Assert.Equal(term, (await fleet.StateAsync()).Term!.Election!.Number);

        await fleet.PostAsync($"clusters/{fleet.ClusterId}/desired", new { whenTooFew = "degrade" });
        await fleet.WaitForAsync("the elections end", async () => !(await fleet.StateAsync()).HoldsElections());
        await fleet.WaitForAsync("the files are ordinary", () =>
            Task.FromResult(fleet.Topology.Nodes.All(HasOrdinaryFiles))
        );
        await WaitUntilWholeAsync(fleet, writer, primary: 0);

        await writer.StopAsync();
        await AssertEveryServerHasTheCommitsAsync(fleet, writer);

        static bool HasOrdinaryFiles(PostgreSqlNode node) =>
            !File.Exists(Path.Combine(node.DataFolder, "recovery.conf"))
            && !File.ReadLines(Path.Combine(node.DataFolder, "postgresql.conf"))
                .Any(line => line.StartsWith("include", StringComparison.Ordinal));
    }

    [LongFact]
    public async Task A_crashed_primary_that_is_started_as_a_primary_writes_nothing_until_it_is_elected()
    {
        await using var fleet = await StartAsync();
        await using var writer = fleet.StartWriter();
        await WaitUntilWholeAsync(fleet, writer, primary: 0);
        var primary = fleet.Topology.Primary;

        // Without a majority of the agents, nobody can be elected.
        fleet.Agents[0].Kill();
        fleet.Agents[1].Kill();
        primary.Kill();
        await StartAfterKillAsync(fleet, primary, "primary");
        Assert.True(await primary.QueryAsync<bool>("SELECT pg_is_in_recovery()", Cancellation));

        await fleet.Agents[0].StartAsync();
        await fleet.Agents[1].StartAsync();
        var failedAt = RunClock.Now;
        await writer.WaitForAsync(write => write.AcknowledgedAt > failedAt && !write.Late, Cancellation);
        await fleet.WaitForAsync("a recovery", async () => (await fleet.StateAsync()).LastRecovery is not null);
        await WaitUntilWholeAsync(fleet, writer, fleet.Node((await fleet.StateAsync()).Term!.Key));

        await writer.StopAsync();
        await AssertEveryServerHasTheCommitsAsync(fleet, writer);
    }

    private static async Task<OpenGaussFleet> StartAsync()
    {
        var fleet = await OpenGaussFleet.StartAsync(
            new()
            {
                Layout = TopologyLayout.ThreeNodes,
                SynchronousStandbyNames = "ANY 1 (*)",
                ExtraSettings = ["fsync = on"],
            },
            isProtected: true
        );
        try
        {
            await fleet.WaitForAsync("the agents have elected a term", async () =>
                (await fleet.StateAsync()).Term?.Election is { Number: > 0 }
            );
            return fleet;
        }
        catch
        {
            await fleet.DisposeAsync();
            throw;
        }
    }

    private static async Task StartAfterKillAsync(OpenGaussFleet fleet, PostgreSqlNode node, string role)
    {
        node.WaitUntilReaped();
        await fleet.Topology.RunAsync("gs_ctl", "start", "-D", node.DataFolder, "-M", role);
    }

    private static async Task WaitForCommitsAsync(OpenGaussFleet fleet, WriterProbe writer, int primary)
    {
        var since = RunClock.Now;
        var committed = writer.WaitForAsync(
            write => write.AcknowledgedAt > since && write.Host == fleet.Key(primary).Host && !write.Late,
            Cancellation
        );
        await fleet.WaitForAsync($"node {primary} commits", () => Task.FromResult(committed.IsCompleted));
        await committed;
    }

    private static async Task WaitUntilWholeAsync(OpenGaussFleet fleet, WriterProbe writer, int primary)
    {
        await WaitForCommitsAsync(fleet, writer, primary);
        foreach (var node in Enumerable.Range(0, fleet.Agents.Count).Where(node => node != primary))
        {
            await fleet.WaitForRejoinAsync(node, primary);
        }
    }

    private static async Task AssertEveryServerHasTheCommitsAsync(OpenGaussFleet fleet, WriterProbe writer)
    {
        foreach (var node in fleet.Topology.Nodes)
        {
            await fleet.WaitForAsync($"{node.Name} has every acknowledged row", async () =>
                (await writer.VerifyNoneLostAsync(node, Cancellation)).Count == 0
            );
        }
    }
}
