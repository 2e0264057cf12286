using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Monitoring;
using Ham4Db.Functions.Records;
using Ham4Db.Topologies;
using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.EndToEnd.Tests;

/// <summary>The platform stops dispatching a cluster's entity.</summary>
public sealed class StalledWorkTests : IDisposable
{
    private readonly ManualResetEventSlim _released = new();
    private Func<bool>? _stalls;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, InlineData("requested"), InlineData("opened"), InlineData("planned")]
    public async Task A_failover_completes_without_it_and_its_return_changes_nothing(string moment)
    {
        Assert.SkipUnless(
            moment == "opened" || Environment.GetEnvironmentVariable("HAM4DB_ALL_TESTS") == "1",
            "Set HAM4DB_ALL_TESTS=1 to run it."
        );
        await using var fleet = await StartAsync();
        await using var checker = new WritableChecker(fleet.Topology.Servers);
        StallWhen(fleet, state => moment switch
            {
                "opened" => state.ActiveRecovery is not null,
                "planned" => state.ActiveRecovery?.Plan is not null,
                _ => true,
            });

        fleet.Topology.Primary.Kill();
        var recovery = await fleet.WaitForRecoveryAsync(TimeSpan.FromSeconds(60));
        await fleet.AssertSucceededAsync(recovery);
        Assert.NotEqual(0, (await fleet.StateAsync()).Generation);

        // Rejoins and an operator's decisions reach the new entity too.
        await fleet.Topology.Primary.RestartAsync(cancellationToken: Cancelled);
        await fleet.WaitForAsync("it has rejoined", async () => (await fleet.StateAsync()).Demoted.Count == 0);
        await CallClusterEntity.CallAsync<object>(
            fleet.Store,
            fleet.Client,
            fleet.ClusterId,
            ClusterOperations.SetRecoveriesDisabled,
            false,
            Cancelled
        );

        _released.Set();
        await fleet.OutcomeAsync(RecoverCluster.InstanceId(fleet.ClusterId));
        var after = await fleet.StateAsync();
        Assert.Equal((recovery.Uid, recovery.EndedAt), (after.LastRecovery!.Uid, after.LastRecovery.EndedAt));
        Assert.Empty(after.Demoted);
        Assert.Equal(
            "0",
            await fleet.Server(recovery.Successor!.Value).QueryAsync<string>("SELECT @@read_only + 0", Cancelled)
        );
        Assert.Equal(1, checker.MaxSimultaneouslyWritable);
    }

    [LongFact]
    public async Task A_rejoin_completes_without_it()
    {
        await using var fleet = await StartAsync();
        fleet.Topology.Primary.Kill();
        await fleet.AssertSucceededAsync(await fleet.WaitForRecoveryAsync());
        await fleet.OutcomeAsync(RecoverCluster.InstanceId(fleet.ClusterId));
        StallWhen(fleet, _ => true);

        await fleet.Topology.Primary.RestartAsync(cancellationToken: Cancelled);

        await fleet.WaitForAsync("it has rejoined", async () => (await fleet.StateAsync()).Demoted.Count == 0);
        Assert.NotEqual(0, (await fleet.StateAsync()).Generation);
        _released.Set();
    }

    [Fact]
    public async Task A_request_is_answered_before_the_host_would_end_it()
    {
        await using var fleet = await StartAsync();
        StallWhen(fleet, _ => true);
        using var http = new HttpClient { BaseAddress = new Uri($"http://{fleet.Options.ListenAddress}/") };

        using var answer = await http.GetAsync($"api/graceful-master-takeover-auto/{fleet.Key(0)}", Cancelled);

        _released.Set();
        Assert.Contains(
            "is still running",
            await answer.Content.ReadAsStringAsync(Cancelled),
            StringComparison.Ordinal
        );
    }

    public void Dispose()
    {
        _released.Set();
        _released.Dispose();
    }

    private void StallWhen(Fleet fleet, Func<ClusterState, bool> condition) =>
        _stalls = () => condition(fleet.StateAsync().GetAwaiter().GetResult());

    private async Task<Fleet> StartAsync()
    {
        var servers = new TopologyOptions { Layout = TopologyLayout.ThreeNodes };
        var fleet = await Fleet.StartAsync(
            Register,
            servers,
            options => options with { InstancePollSeconds = 1 },
            Cancelled
        );
        try
        {
            // The self-test's entity must not be the one that stalls.
            await fleet.OutcomeAsync(RecoverCluster.InstanceId(RecoveryRequest.SelfTestClusterId));
            return fleet;
        }
        catch
        {
            await fleet.DisposeAsync();
            throw;
        }
    }

    private void Register(IServiceCollection services)
    {
        var limit = TimeSpan.FromSeconds(4);
        services.AddSingleton(
            new StallLimits
            {
                Unopened = limit,
                BetweenSteps = limit,
                BusyCheck = limit / 4,
            }
        );
        services.AddSingleton(new RequestLimit(TimeSpan.FromSeconds(1)));

        // The engine creates the entity for each batch of operations, and runs one batch at a time.
        services.AddTransient(provider =>
        {
            if (_stalls?.Invoke() == true)
            {
                _stalls = null;
                _released.Wait();
            }

            return ActivatorUtilities.CreateInstance<ClusterEntity>(provider);
        });
    }
}
