using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Core.PseudoGtid;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Hosting;
using Ham4Db.Functions.Monitoring;
using Ham4Db.Functions.State.Inventory;
using Ham4Db.Functions.Store;
using Ham4Db.Functions.Tests.Fakes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Time.Testing;

namespace Ham4Db.Functions.Tests.Monitoring;

/// <summary>
/// A manager that has just started meets a primary that came back with an older state, and has used the GTIDs of what it lost again. Its replica replicates from it, so that both
/// have the same set: only what was known before, and what the primary's log began with, tell.
/// </summary>
public sealed class ReturnedPrimaryTests : IDisposable
{
    private const string Cluster = "c1";

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly StoreFolder _folder = new();
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UtcNow);
    private readonly ScriptedFleet _fleet = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task What_it_lost_is_found_though_the_first_look_at_it_fails(bool isSilent, bool isLogClosed)
    {
        var keys = _fleet.AddCluster("db", replicas: 1);
        var (primary, replica) = (_fleet[keys[0]], _fleet[keys[1]]);
        await using var services = await StartAsync(
            keys,
            known: $"{primary.ServerId}:1-100",
            primaryKnown: $"{primary.ServerId}:1-80"
        );
        foreach (var server in new[] { primary, replica })
        {
            (server.ExecutedGtidSet, server.LastLog) = ($"{primary.ServerId}:1-110", 8);
        }
        primary.StartedAt = DateTimeOffset.UtcNow - (Second * 5);
        primary.Events =
        [
            new LogEvent(new BinlogCoordinates("mysql-bin.000008", 4), 0, "Previous_gtids", $"{primary.ServerId}:1-90"),
        ];

        using var watch = ClusterMonitor.Create(services, Cluster);
        primary.IsAlive = !isSilent;
        _fleet.OpeningSession = _ =>
            isLogClosed
                ? throw new InstanceUnreachableException(new ProbeFailure(ProbeFailureKind.Timeout, "It is busy."))
                : Task.CompletedTask;
        await TickAsync(watch, services);
        (primary.IsAlive, isLogClosed) = (true, false);
        await TickAsync(watch, services);

        Assert.Equal(
            $"{primary.ServerId}:91-100",
            (await _folder.Store.Members.ListAsync(Cluster, Token)).Single(m => m.Key == primary.Key).LostAtRestart
        );
    }

    /// <summary>Uptime comes in whole seconds: a start seems up to one earlier than it was.</summary>
    [Theory]
    [InlineData(86_400, true)]
    [InlineData(0, false)]
    public async Task A_start_that_seems_to_lie_just_before_the_last_look_is_told_by_the_uptime_that_fell(
        long uptimeBefore,
        bool hasRestarted
    )
    {
        var primary = _fleet[_fleet.AddCluster("db", replicas: 1)[0]];
        primary.Events =
        [
            new LogEvent(new BinlogCoordinates("mysql-bin.000007", 4), 0, "Previous_gtids", $"{primary.ServerId}:1-90"),
        ];
        var seen = primary.Snapshot(_fleet);
        var before = new ClusterMember
        {
            Snapshot = seen with { UptimeSeconds = uptimeBefore, ExecutedGtidSet = $"{primary.ServerId}:1-100" },
        };
        var now = seen with
        {
            SeenAt = seen.SeenAt + (Second * 4.5),
            UptimeSeconds = 5,
            ExecutedGtidSet = $"{primary.ServerId}:1-110",
        };

        Assert.Equal(hasRestarted, RestartedPrimary.IsSeen(before, now));
        Assert.Equal(
            hasRestarted ? $"{primary.ServerId}:91-100" : "",
            await RestartedPrimary.FindLostAsync(_fleet, before, now, [before], Token)
        );
    }

    private async Task TickAsync(ClusterMonitor watch, ServiceProvider services)
    {
        _time.Advance(Second * 10);
        var directory = await services.GetRequiredService<FleetStore>().Directory.GetAsync(Token);
        await watch.TickAsync(
            directory.Of(Cluster),
            new DeafDurableClient(_ => null),
            TimeSpan.Zero,
            TimeSpan.Zero,
            Token
        );
    }

    private async Task<ServiceProvider> StartAsync(IReadOnlyList<InstanceKey> keys, string known, string primaryKnown)
    {
        var services = new ServiceCollection().AddLogging();
        services.AddSingleton(_folder.Tables);
        services.AddSingleton<TimeProvider>(_time);
        services.AddHam4Db(new Ham4DbOptions());
        services.RemoveAll<IDatabaseEngine>();
        services.AddSingleton<IDatabaseEngine>(_fleet);
        foreach (var key in keys)
        {
            var snapshot = _fleet[key].Snapshot(_fleet) with
            {
                SeenAt = DateTimeOffset.UtcNow - (Second * 20),
                ExecutedGtidSet = key == keys[0] ? primaryKnown : known,
            };
            await _folder.Store.Members.SaveAsync(
                Cluster,
                [new ClusterMember { LastChecked = snapshot.SeenAt, Snapshot = snapshot }],
                Token
            );
            await _folder.Store.Directory.SaveAsync(
                new DirectoryEntry(key, Cluster, snapshot.ServerId, _time.GetUtcNow()),
                Token
            );
        }

        return services.BuildServiceProvider();
    }
}
