using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Configuration;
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

    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly StoreFolder _folder = new();
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UtcNow);
    private readonly ScriptedFleet _fleet = new();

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
