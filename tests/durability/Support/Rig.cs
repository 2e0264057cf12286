using System.Data.Common;
using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Durability.Tests.Manager;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Records;
using Ham4Db.Topologies;
using ServerFlavor = Ham4Db.Topologies.ServerFlavor;

namespace Ham4Db.Durability.Tests.Support;

/// <summary>A real topology, the manager of it, and what everybody can see of both.</summary>
public sealed partial class Rig : IAsyncDisposable
{
    // Two primaries that a death leaves behind stay for the seconds that a manager needs to start. Without deaths, the end-to-end tests look more often.
    private static readonly TimeSpan CheckEvery = TimeSpan.FromMilliseconds(100);

    private readonly ManagerSite _site;
    private readonly KillRounds? _rounds;
    private readonly IAsyncDisposable[] _owned;
    private readonly WritableChecker _checker;

    private Rig(Topology topology, ManagerSite site, KillRounds? rounds, IAsyncDisposable[] owned)
    {
        (Topology, _site, _rounds, _owned) = (topology, site, rounds, owned);
        _checker = new WritableChecker(topology.Servers, rounds is null ? null : CheckEvery);
    }

    public Topology Topology { get; }

    public FleetStore Store => _site.Store;

    /// <inheritdoc cref="ManagerSite.Manager"/>
    public ManagerProcess Manager => _site.Manager;

    /// <inheritdoc cref="ManagerSite.Deaths"/>
    public int Deaths => _site.Deaths;

    /// <inheritdoc cref="ManagerSite.HasStandby"/>
    public bool HasStandby => _site.HasStandby;

    public string ClusterId { get; private set; } = "";

    /// <summary>Where the manager was last told to kill itself.</summary>
    public Boundary? LastBoundary { get; private set; }

    public int MostWritable => _checker.MaxSimultaneouslyWritable;

    /// <summary>The key under which the primary is found.</summary>
    public string PrimaryKeyName => "mysql/master/" + ClusterId;

    /// <summary>Returns when the manager has found the whole topology from one seed.</summary>
    public static async Task<Rig> StartAsync(
        ServerFlavor flavor,
        TopologyLayout? layout = null,
        Func<Ham4DbOptions, Ham4DbOptions>? configure = null
    )
    {
        var topology = await Topology.StartAsync(Servers(flavor) with { Layout = layout ?? TopologyLayout.ThreeNodes });
        var site = new ManagerSite([topology], configure: configure);
        return await new Rig(topology, site, rounds: null, [site, topology]).FoundAsync();
    }

    /// <inheritdoc cref="StartAsync(ServerFlavor, TopologyLayout, Func{Ham4DbOptions, Ham4DbOptions})"/>
    /// <param name="topology">What is to be found; it stays.</param>
    /// <param name="killAt">Where the manager is killed meanwhile.</param>
    public static Task<Rig> StartAsync(Topology topology, Boundary? killAt)
    {
        var site = new ManagerSite([topology], killAt);
        return new Rig(topology, site, rounds: null, [site]).FoundAsync();
    }

    /// <summary>Returns when a manager of several topologies has found this one.</summary>
    public static Task<Rig> JoinAsync(Topology topology, ManagerSite site, KillRounds rounds) =>
        new Rig(topology, site, rounds, []).FoundAsync();

    /// <summary>A primary with two replicas.</summary>
    public static TopologyOptions Servers(ServerFlavor flavor) =>
        new() { Flavor = flavor, Layout = TopologyLayout.ThreeNodes };

    /// <inheritdoc cref="ManagerSite.OptionsOf"/>
    public Ham4DbOptions OptionsOf(string manager) => _site.OptionsOf(manager);

    public Task KillAtAsync(Boundary boundary)
    {
        LastBoundary = boundary;
        if (_rounds is not null)
        {
            return _rounds.KillAtAsync(this, boundary);
        }
        _site.MayDie = true;
        return Manager.KillAtAsync(boundary);
    }

    /// <summary>Waits; a manager that was killed as it was told to is started again on its data.</summary>
    public Task UntilAsync(string what, Func<Task<bool>> condition) =>
        Wait.ForAsync(
            what,
            async () =>
            {
                await _site.ReviveAsync();
                return await condition();
            },
            DescribeAsync
        );

    /// <summary>Starts a manager that was killed again on its data.</summary>
    /// <param name="holdAt">Where it is to wait.</param>
    public Task RestartManagerAsync(params IReadOnlyList<Boundary> holdAt) => _site.ReplaceManagerAsync(holdAt);

    /// <summary>Waits until the fleet is shared out, and makes <see cref="Manager"/> the one that probes the cluster.</summary>
    public Task FindManagerInChargeAsync() =>
        UntilAsync("both managers have their share", () => _site.TryFindManagerInChargeAsync(ClusterId));

    /// <summary>A request to hand the role of the primary over.</summary>
    public async Task<RecoveryRequest> TakeoverAsync() =>
        new()
        {
            ClusterId = ClusterId,
            Kind = RecoveryKind.PlannedTakeover,
            Primary = await PrimaryAsync(),
            ChooseSuccessor = true,
            StartOldPrimary = true,
            Actor = "test",
        };

    public InstanceKey KeyOf(DatabaseServer server) => new(DatabaseEngine.MySql, server.Host, server.Port);

    public DatabaseServer ServerOf(InstanceKey key) => Topology.Servers.Single(s => s.Port == key.Port);

    public Task<ClusterState> StateAsync() => Store.States.GetAsync(ClusterId, CancellationToken.None);

    public async Task<IReadOnlyList<RecoveryRecord>> RecoveriesAsync()
    {
        List<RecoveryRecord> all = [];
        await foreach (var recovery in Store.Recoveries.ListAsync(CancellationToken.None))
        {
            if (recovery.ClusterId == ClusterId)
            {
                all.Add(recovery);
            }
        }

        return all;
    }

    /// <summary>Who everybody is told is the primary.</summary>
    public async Task<InstanceKey> PrimaryAsync() =>
        (await Store.Clusters.FindAsync(ClusterId, CancellationToken.None))?.Primary
        ?? throw new InvalidOperationException("no primary");

    public WriterProbe NewWriter() =>
        new(
            async _ =>
            {
                var primary = await PrimaryAsync();
                return (primary.Host, primary.Port);
            },
            new WriterOptions { Pause = TimeSpan.FromMilliseconds(40), RetryPause = TimeSpan.FromMilliseconds(100) }
        );

    public async Task<string> DescribeAsync()
    {
        List<string> lines = [];
        foreach (var server in Topology.Servers)
        {
            lines.Add(await DescribeAsync(server));
        }
        foreach (
            var cluster in (await Store.Clusters.ListAsync(CancellationToken.None)).Where(c =>
                _rounds is null || c.ClusterId == ClusterId
            )
        )
        {
            lines.Add(
                $"cluster {cluster.ClusterId} primary {cluster.Primary} findings {string.Join(", ", cluster.Findings.Select(f => $"{f.Code}@{f.Instance}"))}"
            );
            var state = await Store.States.GetAsync(cluster.ClusterId, CancellationToken.None);
            lines.Add(
                $"epoch {state.Epoch} active {state.ActiveRecovery?.Uid} demoted {string.Join(", ", state.Demoted)} downtimes {string.Join(", ", state.Downtimes.Keys)} block {state.Block?.Reason}"
            );
        }

        foreach (var recovery in (await RecoveriesAsync()).Take(2))
        {
            lines.Add(
                $"recovery {recovery.Uid} {recovery.Status} {recovery.Code} {recovery.Failed} -> {recovery.Successor} {string.Join(" / ", recovery.Errors)}"
            );
            lines.AddRange(
                (await Store.Steps.ListAsync(recovery.Uid, CancellationToken.None)).Select(s =>
                    $"  {s.StartedAt:HH:mm:ss.fff} {s.EndedAt:ss.fff} {s.Step} {s.Target} {s.Error}"
                )
            );
        }

        return $"{string.Join('\n', lines)}\n{_site}";
    }

    public async ValueTask DisposeAsync()
    {
        await _checker.DisposeAsync();
        foreach (var owned in _owned)
        {
            await owned.DisposeAsync();
        }
    }

    private static async Task<string> DescribeAsync(DatabaseServer server)
    {
        try
        {
            return server.IsRunning ? $"{await ServerStatus.ReadAsync(server)}" : $"{server.Port} is down";
        }
        catch (DbException exception)
        {
            return $"{server.Port}: {exception.Message} {exception.InnerException?.Message}\n{string.Join('\n', (await File.ReadAllLinesAsync(server.ErrorLogPath)).TakeLast(15))}";
        }
    }

    private async Task<Rig> FoundAsync()
    {
        try
        {
            await UntilAsync("all instances are found and well", IsFoundAsync);
            await Store.PrimaryEndpoints.TrySaveAsync(
                new PrimaryEndpoint(PrimaryKeyName, ClusterId, KeyOf(Topology.Primary), "", ""),
                version: null,
                CancellationToken.None
            );
            return this;
        }
        catch
        {
            await DisposeAsync();
            throw;
        }
    }

    private async Task<bool> IsFoundAsync()
    {
        var clusters = await Store.Clusters.ListAsync(CancellationToken.None);
        if (
            clusters.Count != _site.Clusters
            || clusters.FirstOrDefault(c => c.Primary == KeyOf(Topology.Primary)) is not { } cluster
        )
        {
            return false;
        }
        ClusterId = cluster.ClusterId;
        var members = await Store.Members.ListAsync(ClusterId, CancellationToken.None);
        return members.Count == Topology.Servers.Count
            && (await Store.Directory.GetAsync(CancellationToken.None)).Of(ClusterId).Count == Topology.Servers.Count
            && members.All(m => m.IsLastCheckValid && m.Snapshot.Replication is null or { IsRunning: true });
    }
}
