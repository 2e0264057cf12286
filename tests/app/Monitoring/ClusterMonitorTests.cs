using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Hosting;
using Ham4Db.Functions.Monitoring;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Tests.Fakes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Time.Testing;

namespace Ham4Db.Functions.Tests.Monitoring;

/// <summary>When a cluster of a large fleet is looked at.</summary>
public sealed class ClusterMonitorTests : IDisposable
{
    private const string Cluster = "c1";
    private const int PollSeconds = 5;

    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly StoreFolder _folder = new();

    // The clock decides in which tick a cluster's regular probes come, so each test starts at a full minute.
    private readonly FakeTimeProvider _time = new(
        DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.ToUnixTimeSeconds() / 60 * 60)
    );
    private readonly ScriptedFleet _fleet = new();
    private int _transactions = 100;

    private string Position => _fleet[ScriptedFleet.Key("db1")].ExecutedGtidSet;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_round_whose_moment_is_yet_to_come_is_not_left_out_because_the_one_before_has_not_ended()
    {
        await using var services = await StartAsync();
        using var watch = ClusterMonitor.Create(services, Cluster);
        var (asked, answer, questions) = (
            new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously),
            new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously),
            0
        );
        _fleet.Pinging = _ =>
        {
            Interlocked.Increment(ref questions);
            asked.TrySetResult();
            return answer.Task;
        };

        var first = await BeginAsync(watch, services);
        Assert.Equal(0, questions);
        _time.Advance(Moment);
        await asked.Task.WaitAsync(Patience, Token);
        var second = await BeginAsync(watch, services);
        answer.SetResult();
        await first.WaitAsync(Patience, Token);
        Assert.False(second.IsCompleted);

        var before = questions;
        _time.Advance(Moment);
        await second.WaitAsync(Patience, Token);
        Assert.True(questions > before);
    }

    [Fact]
    public async Task While_too_many_other_clusters_are_probed_it_is_pinged_and_probed_a_tick_later()
    {
        await using var services = await StartAsync();
        using var watch = ClusterMonitor.Create(services, Cluster);
        var (limit, measured, others, pings) = (
            services.GetRequiredService<RoundLimit>(),
            services.GetRequiredService<ProbeMeasurements>(),
            new TaskCompletionSource(),
            0
        );
        var running = Task.WhenAll(
            Enumerable.Range(0, RoundLimit.AtOnce).Select(_ => limit.TryRunAsync(ticksWaited: 0, () => others.Task))
        );
        _fleet.Pinging = _ => Task.FromResult(Interlocked.Increment(ref pings));

        await TickAsync(watch, services);
        Assert.Equal((0, 1), (measured.Since(Patience).Count, pings));
        await TickAsync(watch, services);
        Assert.Equal(2, measured.Since(Patience).Count);

        others.SetResult();
        await running;
    }

    [Theory]
    [InlineData(1, 10)]
    [InlineData(100_000, 2)]
    public async Task Only_a_large_fleet_stores_moving_positions_twice_a_minute(int clusters, int expected)
    {
        await using var services = await StartAsync();
        services.GetRequiredService<PingInterval>().Count(Shard.Whole, clusters);
        using var watch = ClusterMonitor.Create(services, Cluster);
        var positions = new HashSet<string>();

        for (var round = 0; round < 10; round++)
        {
            await WriteAndProbeAsync(watch, services);
            var primary = await ReadAsync("db1");
            var heartbeat = await _folder.Store.Heartbeats.FindAsync(Cluster, Token);
            positions.Add(primary.Snapshot.ExecutedGtidSet);
            Assert.True(Freshness.Of(primary, heartbeat, PollSeconds, _time.GetUtcNow()).IsUpToDate);
        }

        Assert.Equal(expected, positions.Count);
    }

    [Fact]
    public async Task Any_other_change_is_stored_in_the_next_round()
    {
        await using var services = await StartAsync();
        using var watch = await BecomeQuietAsync(services);

        _fleet[ScriptedFleet.Key("db2")].IsApplying = false;
        await WriteAndProbeAsync(watch, services);

        Assert.Equal(ReplicationThreadState.Stopped, (await ReadAsync("db2")).Snapshot.Replication!.Applier);
    }

    [Fact]
    public async Task A_requested_probe_is_stored_although_only_a_position_has_moved()
    {
        await using var services = await StartAsync();
        using var watch = await BecomeQuietAsync(services);

        services.GetRequiredService<ProbeRequests>().Want(ScriptedFleet.Key("db1"));
        await TickAsync(watch, services);

        Assert.Equal(Position, (await ReadAsync("db1")).Snapshot.ExecutedGtidSet);
    }

    [Fact]
    public async Task The_last_position_of_a_dead_primary_is_stored_before_its_recovery_begins()
    {
        await using var services = await StartAsync();
        using var watch = await BecomeQuietAsync(services);

        // The monitor has no client here, so its evaluation ends where a recovery would begin.
        _fleet[ScriptedFleet.Key("db1")].IsAlive = false;
        await TickAsync(watch, services);

        Assert.Equal(Position, (await ReadAsync("db1")).Snapshot.ExecutedGtidSet);
    }

    private async Task<ClusterMonitor> BecomeQuietAsync(ServiceProvider services)
    {
        services.GetRequiredService<PingInterval>().Count(Shard.Whole, clusters: 100_000);
        var watch = ClusterMonitor.Create(services, Cluster);
        await WriteAndProbeAsync(watch, services);
        await WriteAndProbeAsync(watch, services);
        Assert.NotEqual(Position, (await ReadAsync("db1")).Snapshot.ExecutedGtidSet);
        return watch;
    }

    private async Task WriteAndProbeAsync(ClusterMonitor watch, ServiceProvider services)
    {
        var position = $"{Position.Split(':')[0]}:1-{++_transactions}";
        foreach (var server in _fleet.Servers)
        {
            server.ExecutedGtidSet = position;
        }

        for (var second = 0; second < PollSeconds; second++)
        {
            _time.Advance(TimeSpan.FromSeconds(1) - Moment);
            await TickAsync(watch, services);
        }
    }

    private async Task<ClusterMember> ReadAsync(string host) =>
        (await _folder.Store.Members.ListAsync(Cluster, Token)).Single(member => member.Key.Host == host);

    private async Task TickAsync(ClusterMonitor watch, ServiceProvider services)
    {
        var tick = await BeginAsync(watch, services);
        _time.Advance(Moment);
        await tick.WaitAsync(Patience, Token);
    }

    private async Task<Task> BeginAsync(ClusterMonitor watch, ServiceProvider services)
    {
        var directory = await services.GetRequiredService<FleetStore>().Directory.GetAsync(Token);
        // Nothing is found or learned, and so no client is asked for anything.
        return watch.TickAsync(directory.Of(Cluster), client: null!, TimeSpan.Zero, Moment, Token);
    }

    private async Task<ServiceProvider> StartAsync()
    {
        var services = new ServiceCollection().AddLogging();
        services.AddSingleton(_folder.Tables);
        services.AddSingleton<TimeProvider>(_time);
        services.AddHam4Db(new Ham4DbOptions());
        services.RemoveAll<IDatabaseEngine>();
        services.AddSingleton<IDatabaseEngine>(_fleet);
        foreach (var key in _fleet.AddCluster("db", replicas: 1))
        {
            var snapshot = _fleet[key].Snapshot(_fleet);
            await _folder.Store.Members.SaveAsync(
                Cluster,
                [new ClusterMember { LastChecked = _time.GetUtcNow(), Snapshot = snapshot }],
                Token
            );
            await _folder.Store.Directory.SaveAsync(
                new DirectoryEntry(key, Cluster, snapshot.ServerId, _time.GetUtcNow()),
                Token
            );
        }

        var provider = services.BuildServiceProvider();
        var topology = await provider.GetRequiredService<TopologyReader>().ReadAsync(Cluster, Token);
        var learned = new ClusterState
        {
            Desired = topology.Desired,
            Term = TermLearner.Learn(new(), topology, protection: null),
        };
        await _folder.Store.States.TrySaveAsync(Cluster, learned, version: null, Token);
        return provider;
    }
}
