using System.Text.RegularExpressions;
using Ham4Db.Agent.Parsing;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agent.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.OpenGauss;
using Ham4Db.Topologies.PostgreSql;
using Action = Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Agent.Tests.Real;

/// <summary>What openGauss 6.0.2 was seen to do. The same tests pass on the stand-in and, with <c>HAM4DB_OPENGAUSS</c>, on real servers: that keeps the stand-in true.</summary>
public sealed class OpenGaussFactTests
{
    private const string Lsn = "[0-9A-F]+/[0-9A-F]+";

    private static readonly string Locations = string.Concat(
        "sender_sent sender_write sender_flush sender_replay receiver_received receiver_write receiver_flush receiver_replay"
            .Split(' ')
            .Select(name => $"{name}_location={Lsn};")
    );

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Functions_and_gs_ctl_answer_in_the_recorded_forms_in_each_state()
    {
        await using var topology = await StartAsync(-1, 0, 1);
        await HasFormsAsync(topology, 0, "Primary", from: null, to: "Standby");
        await HasFormsAsync(topology, 1, "Standby", from: "Primary", to: "Cascade Standby");
        await HasFormsAsync(topology, 2, "Cascade Standby", from: "Standby", to: null);
        await topology.Nodes[2].StopAsync(Token);
        Assert.Matches(
            "(?s)exit code 1.*Is server running",
            (await Assert.ThrowsAsync<TopologyException>(() => ControlAsync(topology, 2, "query"))).Message
        );

        topology.Primary.Hang();
        Assert.Equal(GsCtlOutcome.FromFile, GsCtlQuery.Parse(await ControlAsync(topology, 0, "query")).Outcome);
        topology.Primary.Kill();
        await HasFormsAsync(topology, 1, "Standby", from: null, to: null);
        await ControlAsync(topology, 1, "failover");
        await HasFormsAsync(topology, 1, "Primary", from: null, to: null);
    }

    [Theory]
    [InlineData("openGauss-lite 6.0.2", "gs_get_recv_locations")]
    [InlineData("openGauss 5.0.0", "gs_ctl query -L")]
    public async Task What_was_received_and_not_replayed_counts_when_the_source_is_gone(string release, string way)
    {
        await using var topology = await StartAsync(-1, 0);
        topology.CallItself(release);
        await using var agent = await RunningAgent.StartAsync(NodeAgents.OptionsFor(topology, topology.Nodes[1]));
        await QueryAsync(
            topology,
            1,
            topology.IsReal ? "SELECT pg_xlog_replay_pause()" : "SELECT pg_wal_replay_pause()"
        );
        await QueryAsync(topology, 0, "INSERT INTO writes SELECT g, 'x' FROM generate_series(1, 1000) g");
        var written = WalPosition
            .Parse(
                (
                    await topology.Primary.QueryAsync<string>(
                        $"SELECT {(topology.IsReal ? "" : "opengauss.")}pg_current_xlog_location()",
                        Token
                    )
                )!
            )!
            .Value;
        await QueryAsync(topology, 0, "INSERT INTO writes VALUES (0, 'x')");
        topology.Primary.Kill();
        await RunningAgent.EventuallyAsync("it is cut off", async () =>
            await agent.DescribeAsync() is { State: State.NeedRepair, Receiver: null }
        );
        var standby = await agent.DescribeAsync();
        Assert.EndsWith(way, standby.Dialect, StringComparison.Ordinal);
        Assert.InRange(standby.Positions.Replayed, 1UL, written - 1);
        Assert.InRange(standby.Positions.Received, written, ulong.MaxValue);
    }

    [Fact]
    public async Task Roles_outlive_a_restart_and_a_successor_does_not_inherit_read_only()
    {
        await using var topology = await StartAsync(-1, 0, 1);
        await using var first = await RunningAgent.StartAsync(NodeAgents.OptionsFor(topology, topology.Nodes[0]));
        await using var third = await RunningAgent.StartAsync(NodeAgents.OptionsFor(topology, topology.Nodes[2]));
        Assert.Empty((await first.DescribeAsync()).Notes);
        Assert.False(File.Exists(Path.Combine(topology.Primary.Folder, "questions")), "A look has started gs_ctl.");
        foreach (var action in new[] { Action.Switchover, Action.Restart })
        {
            await DoAsync(third, action);
            await RunningAgent.EventuallyAsync($"it is a standby after {action}", async () =>
                await third.DescribeAsync()
                    is { Role: Role.Standby, Healthy: true, Receiver.Channel.RemoteAddress: "127.0.0.11" }
            );
        }

        await DoAsync(first, Action.SetReadOnly);
        await MatchesAsync(".*=on;", () => QueryAsync(topology, 2, "SHOW default_transaction_read_only"));
        await DoAsync(third, Action.Switchover);
        Assert.False(File.Exists(Path.Combine(topology.Nodes[2].Folder, "waited")), "gs_ctl was waited for.");
        await RunningAgent.EventuallyAsync("it accepts writes", async () =>
            await third.DescribeAsync() is { Role: Role.Primary, HasReadOnly: true, ReadOnly: false }
        );
        await RunningAgent.EventuallyAsync("the former primary follows", async () =>
            await first.DescribeAsync() is { Role: Role.Standby, Healthy: true }
        );
    }

    [Theory]
    [InlineData("sha256")]
    [InlineData("sm3")]
    [InlineData("md5")]
    public async Task An_agent_that_is_asked_for_a_password_says_what_to_put_into_pg_hba_conf(string method)
    {
        await using var topology = await StartAsync(-1, 0);
        var file = Path.Combine(topology.Primary.DataFolder, "pg_hba.conf");
        await File.WriteAllTextAsync(
            file,
            $"local all {topology.AgentUser} {(topology.IsReal || method == "md5" ? method : "scram-sha-256")}\n{await File.ReadAllTextAsync(file, Token)}",
            Token
        );
        await topology.Primary.RestartAsync(Token);
        await using var agent = await RunningAgent.StartAsync(NodeAgents.OptionsFor(topology, topology.Primary));
        Assert.Contains(
            $"'local all {topology.AgentUser} trust'",
            (await agent.DescribeAsync()).LoginProblem,
            StringComparison.Ordinal
        );
    }

    private static async Task HasFormsAsync(OpenGaussTopology topology, int node, string role, string? from, string? to)
    {
        const string End = @"127\.0\.0\.1\d:\d+";
        var isPrimary = role == "Primary";
        var state =
            $"local_role={role};static_connections=2;"
            + (
                isPrimary || from is not null
                    ? "db_state=Normal;detail_information=Normal;"
                    : @"db_state=Need repair;detail_information=(Disconnected|Connecting\.\.\.);"
            );
        var receiver = from is null
            ? ""
            : $@"receiver_pid=\d+;local_role={role};peer_role={from};peer_state=Normal;state=Normal;{Locations}sync_percent=\d+%;channel={End}<--{End};";
        string Sender(string first, string times) =>
            to is null
                ? ""
                : $@"{first}sender_pid=\d+;local_role={role};peer_role={to};peer_state=Normal;state=Streaming;{times}{Locations}"
                    + $@"sync_percent=\d+%;sync_state=\w+;sync_priority=\d;sync_most_available=Off;channel={End}-->{End};";

        (string Function, string Form)[] forms =
        [
            ("pg_stat_get_stream_replications", state),
            ("pg_stat_get_wal_senders", Sender(@"pid=\d+;", "catchup_start=[^;]*;catchup_end=[^;]*;")),
            ("pg_stat_get_wal_receiver", receiver),
            ("pg_last_xlog_replay_location", $@"term=\d;lsn={Lsn};"),
            ("pg_last_xlog_receive_location", $@"\w+={(from is null ? "" : Lsn)};"),
            (
                "gs_get_recv_locations",
                isPrimary ? "" : $"received_lsn={Lsn};write_lsn={Lsn};flush_lsn={Lsn};replay_lsn={Lsn};"
            ),
        ];
        foreach (var (function, form) in forms)
        {
            await MatchesAsync(form, () => QueryAsync(topology, node, $"SELECT * FROM {function}()"));
        }
        await MatchesAsync(state + Sender("", "") + receiver, async () =>
            Pairs(await ControlAsync(topology, node, "query"), " : ")
        );
    }

    // A server takes a moment to reach a state.
    private static async Task MatchesAsync(string form, Func<Task<string>> ask)
    {
        var (pattern, answer) = (new Regex($"^{form}$", RegexOptions.None, TimeSpan.FromSeconds(5)), await ask());
        for (var i = 0; i < 100 && !pattern.IsMatch(answer); i++, answer = await ask())
        {
            await Task.Delay(200, Token);
        }
        Assert.True(pattern.IsMatch(answer), $"{answer}\nis not\n{form}");
    }

    private static string Pairs(string text, string between) =>
        string.Concat(
            text.Split('\n')
                .Select(line => line.Split(between, 2))
                .Where(pair => pair.Length == 2)
                .Select(pair => $"{pair[0].Trim()}={pair[1].Trim()};")
        );

    private static async Task<string> QueryAsync(OpenGaussTopology topology, int node, string sql) =>
        Pairs(
            await topology.RunAsync(
                "gsql",
                "-XAtx",
                "-h",
                topology.Nodes[node].SocketFolder,
                "-p",
                $"{topology.Nodes[node].Port}",
                "-d",
                "postgres",
                "-c",
                sql
            ),
            "|"
        );

    private static Task<string> ControlAsync(OpenGaussTopology topology, int node, string verb) =>
        topology.RunAsync("gs_ctl", verb, "-D", topology.Nodes[node].DataFolder);

    private static async Task DoAsync(RunningAgent agent, Action action)
    {
        var operation = await agent.ActAsync(new() { Action = action });
        Assert.True(operation.Status == OperationStatus.OperationSucceeded, $"{action}: {operation.Message}");
    }

    private static Task<OpenGaussTopology> StartAsync(params int[] layout)
    {
        var options = new PostgreSqlTopologyOptions { Layout = new(layout), SynchronousStandbyNames = "*" };
        return OpenGaussTopology.Installation is { } home
            ? OpenGaussTopology.StartRealAsync(home, options, Token)
            : OpenGaussTopology.StartAsync(options, cancellationToken: Token);
    }
}
