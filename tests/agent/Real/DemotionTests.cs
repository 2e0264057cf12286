using System.Diagnostics;
using Grpc.Core;
using Ham4Db.Agent.Commands;
using Ham4Db.Agent.Parsing;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agent.Tests.Support;
using Ham4Db.Topologies.PostgreSql;
using Action = Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Agent.Tests.Real;

/// <summary>The clean shutdown of a PostgreSQL primary, its fence, and their undo.</summary>
public sealed class DemotionTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory, InlineData(null), InlineData(13), InlineData(18)]
    public async Task A_demoted_primary_starts_only_as_a_standby_until_it_is_resumed(int? version)
    {
        var options = new PostgreSqlTopologyOptions { Layout = new([-1, 0]), Version = version };
        Assert.SkipWhen(options.WhyUnavailable is not null, options.WhyUnavailable ?? "");
        await using var topology = await PostgreSqlTopology.StartAsync(options, Token);
        var (old, standby) = (topology.Nodes[0], topology.Nodes[1]);
        await using var agent = await RunningAgent.StartAsync(NodeAgents.OptionsFor(topology, old));

        var end = (await agent.SucceedAsync(Request(Action.Demote))).WalEnd;
        Assert.Equal(end, (await agent.SucceedAsync(Request(Action.Demote))).WalEnd);
        await WaitForReplayAsync(standby, end);
        await RunningAgent.EventuallyAsync("it has exited", () => Task.FromResult(!old.IsRunning));
        await old.StartAsync(Token);
        Assert.True(await old.QueryAsync<bool>("SELECT pg_is_in_recovery()", Token));

        await agent.SucceedAsync(Request(Action.Resume));
        await Assert.ThrowsAsync<RpcException>(() => agent.ActAsync(Request(Action.Demote)));
        await AssertIsPrimaryAsync(agent);
        await old.ExecuteAsync("INSERT INTO writes VALUES (1, 'resumed')", Token);
        await RunningAgent.EventuallyAsync("the standby follows", async () =>
            await standby.QueryAsync<long>("SELECT count(*) FROM writes", Token) == 1
        );
    }

    [Fact]
    public async Task Neither_the_archiver_nor_a_stuck_sender_holds_up_the_shutdown()
    {
        await using var topology = await PostgreSqlTopology.StartAsync(
            new()
            {
                Layout = new([-1, 0, 0]),
                ExtraSettings = ["archive_mode = on", "archive_command = 'sleep 100'", "wal_sender_timeout = 0"],
            },
            Token
        );
        await using var agent = await RunningAgent.StartAsync(NodeAgents.OptionsFor(topology, topology.Primary));
        topology.Nodes[2].Hang();
        await topology.Primary.ExecuteAsync(
            "SELECT pg_logical_emit_message(true, 'test', repeat('x', 1000000)) FROM generate_series(1, 40)",
            Token
        );
        await RunningAgent.EventuallyAsync("the other standby has caught up", async () =>
        {
            var primary = await agent.DescribeAsync();
            return primary.Senders.Any(sender => sender.Written == primary.Positions.Written);
        });

        var demotion = await agent.SucceedAsync(Request(Action.Demote));

        Assert.True(topology.Primary.IsRunning);
        await WaitForReplayAsync(topology.Nodes[1], demotion.WalEnd);
        await agent.SucceedAsync(Request(Action.Resume));
        await AssertIsPrimaryAsync(agent);
    }

    [Fact]
    public async Task A_stuck_shutdown_is_canceled_by_its_undo()
    {
        await using var topology = await PostgreSqlTopology.StartAsync(new() { Layout = new([-1]) }, Token);
        await using var agent = await RunningAgent.StartAsync(NodeAgents.OptionsFor(topology, topology.Primary));
        var checkpointer = await topology.Primary.QueryAsync<string>(
            "SELECT pid::text FROM pg_stat_activity WHERE backend_type = 'checkpointer'",
            Token
        );
        using var suspend = Process.Start("sh", ["-c", $"kill -STOP {checkpointer}"]);
        await suspend.WaitForExitAsync(Token);
        var demotion = agent.ActAsync(Request(Action.Demote));
        await RunningAgent.EventuallyAsync("the shutdown has begun", async () =>
            await agent.DescribeAsync() is { Fenced: true, Answers: false }
        );

        await agent.SucceedAsync(Request(Action.Resume));

        Assert.Equal(OperationStatus.OperationFailed, (await demotion).Status);
        await AssertIsPrimaryAsync(agent);
    }

    [Fact]
    public async Task A_hold_is_undone_without_a_restart_and_ends_with_a_deliberate_promotion()
    {
        await using var topology = await PostgreSqlTopology.StartAsync(new() { Layout = new([-1]) }, Token);
        var old = topology.Primary;
        await using var agent = await RunningAgent.StartAsync(NodeAgents.OptionsFor(topology, old));
        var pid = old.Pid;
        await agent.SucceedAsync(Request(Action.Hold));
        await agent.SucceedAsync(Request(Action.Resume));
        await AssertIsPrimaryAsync(agent);
        Assert.Equal(pid, old.Pid);

        old.Kill();
        await agent.SucceedAsync(new() { Action = Action.Hold, Order = "second" });
        Assert.Equal(OperationStatus.OperationFailed, (await agent.ActAsync(Request(Action.Resume))).Status);
        await old.RestartAsync(Token);
        Assert.True(await old.QueryAsync<bool>("SELECT pg_is_in_recovery()", Token));
        await old.ExecuteAsync("SELECT pg_promote()", Token);
        Assert.False((await agent.DescribeAsync()).Fenced);
    }

    [Fact]
    public async Task A_hold_ends_a_backend_that_has_outlived_its_postmaster()
    {
        await using var topology = await PostgreSqlTopology.StartAsync(new() { Layout = new([-1]) }, Token);
        await using var agent = await RunningAgent.StartAsync(NodeAgents.OptionsFor(topology, topology.Primary));
        await using var connection = await topology.Primary.OpenAsync(Token);
        using var backend = Process.GetProcessById(connection.ProcessID);
        using var postmaster = Process.GetProcessById(topology.Primary.Pid!.Value);
        using var suspend = Process.Start("sh", ["-c", $"kill -STOP {backend.Id}"]);
        try
        {
            await suspend.WaitForExitAsync(Token);
            postmaster.Kill();
            await RunningAgent.EventuallyAsync("the postmaster is gone", () =>
                Task.FromResult(!ProcessTable.IsAlive(postmaster.Id))
            );
            Assert.True(ProcessTable.IsAlive(backend.Id));

            await agent.SucceedAsync(Request(Action.Hold));

            await RunningAgent.EventuallyAsync("the backend is gone", () =>
                Task.FromResult(!ProcessTable.IsAlive(backend.Id))
            );
        }
        finally
        {
            backend.Kill();
        }
    }

    [Fact]
    public async Task Commits_on_a_timeline_that_no_manager_has_seen_are_counted()
    {
        await using var topology = await PostgreSqlTopology.StartAsync(
            new() { Layout = new([-1, 0]), ExtraSettings = ["autovacuum = off"] },
            Token
        );
        var (first, second) = (topology.Nodes[0], topology.Nodes[1]);
        await using var agent = await RunningAgent.StartAsync(NodeAgents.OptionsFor(topology, second));
        var fork = await first.QueryAsync<string>("SELECT pg_current_wal_insert_lsn()::text", Token);
        await first.ExecuteAsync("INSERT INTO writes VALUES (1, 'before')", Token);
        await RunningAgent.EventuallyAsync("the standby follows", async () =>
            await second.QueryAsync<long>("SELECT count(*) FROM writes", Token) == 1
        );
        await second.ExecuteAsync("SELECT pg_promote()", Token);
        await second.ExecuteAsync("INSERT INTO writes VALUES (2, 'after')", Token);
        await second.ExecuteAsync("INSERT INTO writes VALUES (3, 'after')", Token);
        second.Kill();

        var part = await agent.Client.ReadLogAsync(
            new() { Timeline = 1, From = WalPosition.Parse(fork)!.Value },
            cancellationToken: Token
        );

        Assert.Equal((3UL, true), (part.Commits, part.Whole));
    }

    [Fact]
    public async Task Commits_are_counted_across_segments_and_beside_preallocated_ones()
    {
        await using var topology = await PostgreSqlTopology.StartAsync(
            new() { Layout = new([-1]), ExtraSettings = ["autovacuum = off"] },
            Token
        );
        var server = topology.Primary;
        await using var agent = await RunningAgent.StartAsync(NodeAgents.OptionsFor(topology, server));
        var fork = await server.QueryAsync<string>("SELECT pg_current_wal_insert_lsn()::text", Token);
        var size = await server.QueryAsync<long>("SELECT pg_size_bytes(current_setting('wal_segment_size'))", Token);
        await server.ExecuteAsync("INSERT INTO writes VALUES (1, 'first')", Token);
        await server.ExecuteAsync("SELECT pg_switch_wal()", Token);
        await server.ExecuteAsync("INSERT INTO writes VALUES (2, 'second')", Token);
        server.Kill();
        // So many make it likely that one of them comes first in the directory.
        for (var number = 0; number < 256; number++)
        {
            await using var zeros = File.Create(
                Path.Combine(server.DataFolder, "pg_wal", $"0000000100000001{number:X8}")
            );
            zeros.SetLength(size);
        }

        Assert.Equal((2UL, true), await CountAsync(fork!));
        Assert.Equal((0UL, true), await CountAsync("1/0"));
        Assert.Equal((0UL, false), await CountAsync("1/4000"));
        Assert.Equal((0UL, false), await CountAsync("2/0"));

        async Task<(ulong Commits, bool IsWhole)> CountAsync(string from)
        {
            var part = await agent.Client.ReadLogAsync(
                new() { Timeline = 1, From = WalPosition.Parse(from)!.Value },
                cancellationToken: Token
            );
            return (part.Commits, part.Whole);
        }
    }

    private static ActRequest Request(Action action) =>
        new()
        {
            Action = action,
            Order = "first",
            Role = Role.Primary,
        };

    private static Task WaitForReplayAsync(PostgreSqlNode standby, WalEnd end) =>
        RunningAgent.EventuallyAsync("the standby has replayed exactly to the end", () =>
            standby.QueryAsync<bool>($"SELECT pg_last_wal_replay_lsn() = '{WalPosition.Text(end.Position)}'", Token)
        );

    private static async Task AssertIsPrimaryAsync(RunningAgent agent)
    {
        var instance = await agent.DescribeAsync();
        Assert.Equal(
            (true, Role.Primary, 1U, false),
            (instance.Answers, instance.Role, instance.Timeline, instance.Fenced)
        );
    }
}
