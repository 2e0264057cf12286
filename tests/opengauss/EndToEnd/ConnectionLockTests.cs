using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Engines.OpenGauss.Tests.Support;
using Ham4Db.Functions.Records;
using Ham4Db.Topologies;
using Ham4Db.Topologies.OpenGauss;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Engines.OpenGauss.Tests.EndToEnd;

/// <summary>A standby takes the first primary that answers, so a failover has to lock it out of the old one.</summary>
public sealed class ConnectionLockTests
{
    private const string Polling = "polling_connection";

    private static readonly PostgreSqlTopologyOptions Three = new()
    {
        Layout = new TopologyLayout([-1, 0, 0]),
        SynchronousStandbyNames = "ANY 1 (*)",
    };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_unfenced_primary_that_resumes_during_the_promotion_acknowledges_no_commit()
    {
        await using var fleet = await OpenGaussFleet.StartAsync(Three, needsStandIn: true);
        var (old, nodes) = (fleet.Topology.Primary, fleet.Topology.Nodes);
        OpenGaussTopology.DelayLock(nodes[1], seconds: 3);
        fleet.Topology.HoldFailovers(true);
        fleet.Agents[0].Kill();
        old.Hang();
        await fleet.WaitForAsync("a promotion has begun", () =>
            Task.FromResult(fleet.Topology.ToldToFailOver().Count > 0)
        );
        var successor = fleet.Topology.ToldToFailOver()[0];

        // A standby that is free to return does so within this time.
        old.Resume();
        await Task.Delay(TimeSpan.FromSeconds(3), Cancelled);
        fleet.Topology.HoldFailovers(false);
        await fleet.WaitForAsync("the candidate is promoted", async () =>
            !await nodes[successor].QueryAsync<bool>("SELECT pg_is_in_recovery()", Cancelled)
        );

        Assert.False(await CommitsAsync(old, id: 1), "The old primary acknowledged a row that its successor lacks.");
        await fleet.WaitForSourceAsync(3 - successor, successor);
        Assert.True(await CommitsAsync(nodes[successor], id: 2), "The new primary cannot commit.");

        // The standby stays with the new primary across a restart, and is released when the old one is fenced.
        await fleet.WaitForRecoveryAsync(OpenGaussFleet.Generous);
        await nodes[3 - successor].RestartAsync(Cancelled);
        Assert.True(await CommitsAsync(nodes[successor], id: 3), "The standby did not return to the new primary.");
        await fleet.Agents[0].StartAsync();
        await fleet.WaitForAsync("no lock remains", async () =>
            await ModeAsync(nodes[1]) == Polling && await ModeAsync(nodes[2]) == Polling
        );
        Assert.DoesNotContain(await StepsAsync(fleet), step => step.Step == "end-clients");
    }

    // Without its agent, a manager cannot tell a dead server from one that hangs.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_refused_lock_is_not_done_and_leaves_a_loss_possible(bool isKilled)
    {
        await using var fleet = await StartWithRefusingStandbyAsync(DataLossPolicy.Prefer);
        if (isKilled)
        {
            fleet.Topology.Primary.Kill();
        }

        var recovery = await fleet.WaitForRecoveryAsync(OpenGaussFleet.Generous);

        Assert.Equal(LossVerdict.Possible, recovery.Plan!.Loss.Verdict);
        Assert.Contains($"{fleet.Key(2)} did not stop", recovery.Plan.Loss.Description, StringComparison.Ordinal);
        var stops = (await StepsAsync(fleet)).Where(step => step.Step == "stop-receiver").ToList();
        Assert.Empty(stops.Single(step => step.Target == fleet.Key(1)).Error);
        Assert.Contains("redo done", stops.Single(step => step.Target == fleet.Key(2)).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refused_lock_ends_a_failover_that_may_lose_nothing_and_the_other_lock_is_released()
    {
        await using var fleet = await StartWithRefusingStandbyAsync(DataLossPolicy.Require);

        var recovery = await fleet.WaitForRecoveryAsync(OpenGaussFleet.Generous);
        fleet.Topology.Primary.Resume();
        await fleet.Agents[0].StartAsync();

        Assert.Equal(RecoveryStatus.Failed, recovery.Status);
        Assert.Contains(recovery.Errors, error => error.Contains("did not stop receiving", StringComparison.Ordinal));
        await fleet.WaitForSourceAsync(1, 0);
        await fleet.WaitForSourceAsync(2, 0);
        Assert.Empty(fleet.Topology.ToldToFailOver());
    }

    [Fact]
    public async Task Locks_that_were_left_behind_survive_neither_a_start_of_replication_nor_a_switchover_nor_a_build()
    {
        await using var fleet = await OpenGaussFleet.StartAsync(Three, needsStandIn: true);
        var standby = fleet.Topology.Nodes[2];
        await ProhibitAsync();
        await standby.RestartAsync(Cancelled);
        await fleet.WaitForAsync("its receiver is shown as stopped", async () =>
            (await fleet.MemberAsync(2)).Snapshot.Replication
                is { Receiver: ReplicationThreadState.Stopped, IsFailingToConnect: false }
        );
        await CallAsync(HttpMethod.Get, $"/api/start-replica/{standby.Host}/{standby.Port}");
        await fleet.WaitForSourceAsync(2, 0);

        await LockAsync(standby, "specify_connection", fleet.Topology.Primary);
        await fleet.WaitForAsync("it streams again", async () =>
            await standby.QueryAsync<bool>(
                "SELECT count(*) = 1 FROM pg_stat_wal_receiver WHERE status = 'streaming' AND conninfo !~ ','",
                Cancelled
            )
        );
        await fleet.WaitForSourceAsync(2, 0);
        Assert.Empty((await fleet.HandOverAsync(1)).Errors);
        await fleet.WaitForSourceAsync(2, 1);
        await fleet.WaitForRejoinAsync(0, 1);
        Assert.Equal(Polling, await ModeAsync(standby));
        Assert.DoesNotContain(await StepsAsync(fleet), step =>
            step.Message.Contains("client connections", StringComparison.Ordinal)
        );

        await LockAsync(standby, "specify_connection", fleet.Topology.Primary);
        await CallAsync(
            HttpMethod.Put,
            $"/api/opengauss/build/{fleet.ClusterId}/{standby.Host}/{standby.Port}/standby"
        );
        Assert.Equal(Polling, await ModeAsync(standby));

        // Only a standby without a source takes the lock.
        async Task ProhibitAsync()
        {
            OpenGaussTopology.DelayLock(standby, seconds: 0);
            await LockAsync(standby, "specify_connection", fleet.Topology.Nodes[1]);
            await fleet.WaitForAsync("it has lost its source", async () =>
                (await fleet.MemberAsync(2)).Snapshot.Replication is { IsConnected: false }
            );
            await LockAsync(standby, "prohibit_connection", standby);
        }

        async Task CallAsync(HttpMethod method, string path)
        {
            using var http = new HttpClient { BaseAddress = new Uri($"http://{fleet.Options.ListenAddress}") };
            using var request = new HttpRequestMessage(method, path);
            using var answer = await http.SendAsync(request, Cancelled);
            Assert.Contains("\"OK\"", await answer.Content.ReadAsStringAsync(Cancelled), StringComparison.Ordinal);
        }
    }

    private static async Task<OpenGaussFleet> StartWithRefusingStandbyAsync(DataLossPolicy policy)
    {
        var fleet = await OpenGaussFleet.StartAsync(
            Three,
            configure: options => options with { DataLossPolicy = policy },
            needsStandIn: true
        );
        OpenGaussTopology.DelayLock(fleet.Topology.Nodes[2], seconds: 1000);
        fleet.Agents[0].Kill();
        fleet.Topology.Primary.Hang();
        return fleet;
    }

    private static async Task<IReadOnlyList<RecoveryStepRecord>> StepsAsync(OpenGaussFleet fleet) =>
        await fleet.Store.Steps.ListAsync((await fleet.StateAsync()).LastRecovery!.Uid, Cancelled);

    private static Task LockAsync(PostgreSqlNode node, string mode, PostgreSqlNode source) =>
        node.ExecuteAsync($"SELECT opengauss.disable_conn('{mode}', '{source.Host}', {source.Port})", Cancelled);

    private static Task<string?> ModeAsync(PostgreSqlNode node) =>
        node.QueryAsync<string>("SELECT disconn_mode FROM opengauss.read_disable_conn_file()", Cancelled);

    private static async Task<bool> CommitsAsync(PostgreSqlNode node, int id)
    {
        // A canceled wait for a standby would look like an acknowledgment.
        var insert = node.ExecuteAsync($"INSERT INTO writes VALUES ({id}, 'x')", CancellationToken.None);
        await Task.WhenAny(insert, Task.Delay(TimeSpan.FromSeconds(5), Cancelled));
        return insert.IsCompletedSuccessfully;
    }
}
