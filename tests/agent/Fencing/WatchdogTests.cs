using System.Collections.Concurrent;
using System.Globalization;
using System.Net.Sockets;
using System.Text;
using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Fencing;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Ham4Db.Agent.Tests.Fencing;

/// <summary>A socket stands in for systemd, and a FIFO for the device.</summary>
public sealed class WatchdogTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public void The_deadline_follows_the_lease_as_it_runs_out()
    {
        var time = new FakeTimeProvider();
        var lease = new WriteLease(new AgentOptions(), new([new("n2", "agent", "source")]), time);
        Renew();
        time.Advance(TimeSpan.FromSeconds(0.5));
        Assert.Equal(5, lease.Remaining.TotalSeconds);

        time.Advance(TimeSpan.FromSeconds(3));
        Assert.Equal(2, lease.Remaining.TotalSeconds);

        Renew();
        Assert.Equal(5, lease.Remaining.TotalSeconds);

        void Renew() => lease.HearReplica("n2", "agent", time.GetTimestamp(), new("source", IsConnected: true));
    }

    [Fact]
    public void A_device_is_reported_until_it_can_be_opened_and_while_it_refuses_the_timeout()
    {
        var device = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
        using var watchdog = new HardwareWatchdog(
            new() { Fencing = new() { WatchdogDevice = device } },
            NullLogger.Instance
        );

        watchdog.Feed(deadline: null);
        Assert.True(watchdog.IsBroken);

        using var file = new FileStream(
            device,
            FileMode.CreateNew,
            FileAccess.Write,
            FileShare.ReadWrite,
            bufferSize: 0,
            FileOptions.DeleteOnClose
        );
        watchdog.Feed(deadline: null);
        Assert.False(watchdog.IsBroken);

        watchdog.Feed(TimeSpan.FromSeconds(5));
        Assert.True(watchdog.IsBroken);
    }

    [Fact]
    public async Task Only_the_loop_that_guards_the_lease_feeds_the_watchdogs()
    {
        await using var topology = await PostgreSqlTopology.StartAsync(new() { Layout = new([-1, 0]) }, Token);
        await using var witness = await RunningAgent.StartAsync(NodeAgents.OptionsFor(topology, topology.Nodes[1]));
        var required = await LeaseAsync(topology, witness);
        var (path, device) = (Path.Combine(topology.Folder, "notify"), Path.Combine(topology.Folder, "watchdog"));
        using var systemd = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        systemd.Bind(new UnixDomainSocketEndPoint(path));
        await Shell.RunAsync("mkfifo", [device], Token);
        await using var fifo = new FileStream(
            device,
            FileMode.Open,
            FileAccess.ReadWrite,
            FileShare.ReadWrite,
            bufferSize: 0
        );
        var (timeouts, signals) = (new ConcurrentQueue<double>(), new ConcurrentQueue<char>());
        var listening = Task.WhenAll(ReceiveAsync(systemd, timeouts), Task.Run(() => Read(fifo, signals), Token));
        try
        {
            var options = NodeAgents.OptionsFor(topology, topology.Primary) with
            {
                Fencing = new() { WatchdogDevice = device },
            };
            await using (var agent = await StartUnderSystemdAsync(options, path))
            {
                await UntilAsync("a server without a lease is not guarded", IsReleased);

                var lease = agent.Part<WriteLease>();
                lease.Change(_ => required);
                await UntilAsync("the timeout is the lease's", () => timeouts.Last() <= 5 && signals.Last() == '1');

                // The guard hangs on the lease's lock, while the rest of the agent runs.
                var fed = (Before: 0, After: 0);
                lease.Change(state =>
                {
                    Thread.Sleep(500);
                    fed.Before = timeouts.Count + signals.Count;
                    Thread.Sleep(1200);
                    fed.After = timeouts.Count + signals.Count;
                    return state;
                });
                Assert.Equal(fed.Before, fed.After);
                await UntilAsync("feeding resumes", () =>
                    timeouts.Count + signals.Count > fed.After && timeouts.Last() <= 5
                );
            }
            await UntilAsync("an orderly stop disarms both", IsReleased);
        }
        finally
        {
            fifo.WriteByte(0);
            await systemd.SendToAsync("end"u8.ToArray(), new UnixDomainSocketEndPoint(path), CancellationToken.None);
            await listening;
        }

        bool IsReleased() => timeouts.LastOrDefault() >= 30 && signals.LastOrDefault() == 'V';
    }

    [Fact]
    public async Task The_primary_of_a_hung_agent_is_suspended_until_the_next_agent_holds_the_lease()
    {
        await using var topology = await PostgreSqlTopology.StartAsync(new() { Layout = new([-1, 0]) }, Token);
        var primary = topology.Primary;
        await using var witness = await RunningAgent.StartAsync(NodeAgents.OptionsFor(topology, topology.Nodes[1]));
        var options = NodeAgents.OptionsFor(topology, primary);
        var file = await NodeAgent.ConfigureAsync(topology, primary, services: []);

        await AfterStopAsync("watchdog");
        Assert.NotEqual("T", State());

        new StateStore(options.StateFolder).SaveLease(await LeaseAsync(topology, witness));
        await AfterStopAsync("success");
        Assert.NotEqual("T", State());

        await AfterStopAsync("watchdog");
        Assert.Equal("T", State());

        await using var next = await RunningAgent.StartAsync(options);
        await UntilAsync("the primary is resumed", () => State() != "T");
        await primary.ExecuteAsync("CREATE TABLE resumed ()", Token);

        string State() => Postmaster.Read(primary.DataFolder).Process.State;

        Task AfterStopAsync(string result) =>
            Shell.RunAsync(
                "env",
                [
                    $"SERVICE_RESULT={result}",
                    "dotnet",
                    typeof(WriteLease).Assembly.Location,
                    "--after-stop",
                    "--config",
                    file,
                ],
                Token
            );
    }

    private static async Task<StoredLease> LeaseAsync(PostgreSqlTopology topology, RunningAgent witness)
    {
        var source = await witness.Part<IDatabase>().ReadSourceAsync(Token);
        return new([new("n2", $"127.0.0.1:{witness.Ports.Http}", source.Digest)], topology.Primary.Pid!.Value);
    }

    private static async Task<RunningAgent> StartUnderSystemdAsync(AgentOptions options, string socket)
    {
        Environment.SetEnvironmentVariable("NOTIFY_SOCKET", socket);
        Environment.SetEnvironmentVariable("WATCHDOG_USEC", "60000000");
        Environment.SetEnvironmentVariable("WATCHDOG_PID", $"{Environment.ProcessId}");
        try
        {
            return await RunningAgent.StartAsync(options);
        }
        finally
        {
            foreach (var name in SystemdWatchdog.Variables)
            {
                Environment.SetEnvironmentVariable(name, null);
            }
        }
    }

    private static async Task ReceiveAsync(Socket systemd, ConcurrentQueue<double> timeouts)
    {
        var buffer = new byte[200];
        while (
            Encoding.ASCII.GetString(buffer, 0, await systemd.ReceiveAsync(buffer)).Split('=', '\n')
                is ["WATCHDOG_USEC", var microseconds, "WATCHDOG", "1", ""]
        )
        {
            timeouts.Enqueue(double.Parse(microseconds, CultureInfo.InvariantCulture) / 1e6);
        }
    }

    private static void Read(FileStream fifo, ConcurrentQueue<char> signals)
    {
        while (fifo.ReadByte() is > 0 and var signal)
        {
            signals.Enqueue((char)signal);
        }
    }

    private static Task UntilAsync(string what, Func<bool> holds) =>
        RunningAgent.EventuallyAsync(what, () => Task.FromResult(holds()));
}
