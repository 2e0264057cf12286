using Ham4Db.Durability.Tests.Manager;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Records;
using Ham4Db.Storage;
using Ham4Db.Topologies;

namespace Ham4Db.Durability.Tests.Support;

/// <summary>The manager of one or several topologies with its store, and whoever goes on when it is killed: itself again, or one that stands by.</summary>
public sealed class ManagerSite : IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ham4db-kill-").FullName;
    private readonly SemaphoreSlim _reviving = new(1, 1);
    private readonly SqliteTableStore _tables;
    private readonly IReadOnlyList<Topology> _topologies;
    private readonly Func<Ham4DbOptions, Ham4DbOptions> _configure;
    private ManagerProcess? _standby;
    private int _started = 2;
    private string _lastWords = "";

    public ManagerSite(
        IReadOnlyList<Topology> topologies,
        Boundary? killAt = null,
        Func<Ham4DbOptions, Ham4DbOptions>? configure = null,
        bool shares = false
    )
    {
        (_topologies, MayDie, _configure) = (topologies, killAt is not null, configure ?? (options => options));
        _tables = new SqliteTableStore(Path.Combine(_folder, "fleet.db"));
        Store = new FleetStore(_tables);
        Manager = ManagerProcess.Start(OptionsOf("first"), killAt, shares: shares);
        if (shares)
        {
            _standby = ManagerProcess.Start(OptionsOf("second"), shares: true);
        }
    }

    public FleetStore Store { get; }

    /// <summary>The manager; another one after it was killed.</summary>
    public ManagerProcess Manager { get; private set; }

    /// <summary>How many clusters it has to find.</summary>
    public int Clusters => _topologies.Count;

    /// <summary>It was told where to kill itself.</summary>
    public bool MayDie { get; set; }

    /// <summary>How often the manager was killed.</summary>
    public int Deaths { get; private set; }

    /// <summary>Whether another manager goes on where one is killed.</summary>
    public bool HasStandby => _standby is not null;

    /// <summary>Options of a manager with a data folder of its own; all share one store.</summary>
    public Ham4DbOptions OptionsOf(string manager) =>
        _configure(
            new Ham4DbOptions
            {
                DataFolder = Path.Combine(_folder, manager),
                Storage = "sqlite:" + Path.Combine(_folder, "fleet.db"),
                ListenAddress = "127.0.0.1:0",
                MySQLTopologyUser = _topologies[0].ManagerUser,
                MySQLTopologyPassword = _topologies[0].ManagerPassword,
                MySQLReplicationUser = _topologies[0].ReplicationUser,
                MySQLReplicationPassword = _topologies[0].ReplicationPassword,
                RecoverMasterClusterFilters = ["*"],
                HangToleranceMilliseconds = 1700,
                RecoverIntermediateMasterClusterFilters = ["*"],
                // A second recovery of the same fault must not be hidden by the block that follows the first.
                RecoveryPeriodBlockSeconds = 0,
                DiscoverySeeds =
                [
                    .. _topologies.Select(topology => $"{topology.Servers[^1].Host}:{topology.Servers[^1].Port}"),
                ],
            }
        );

    /// <summary>Replaces a manager that was killed as it was told to.</summary>
    /// <exception cref="InvalidOperationException">It has ended otherwise.</exception>
    public async Task ReviveAsync()
    {
        await _reviving.WaitAsync();
        try
        {
            if (Manager.IsRunning)
            {
                return;
            }
            if (MayDie && Manager.WasKilled)
            {
                await ReplaceManagerAsync([]);
                return;
            }

            await Manager.DisposeAsync();
            throw new InvalidOperationException($"The manager ended by itself.\n{Manager}");
        }
        finally
        {
            _reviving.Release();
        }
    }

    /// <summary>Starts the manager again on its data, or goes on with the one that stands by.</summary>
    /// <param name="holdAt">Where it is to wait.</param>
    public async Task ReplaceManagerAsync(IReadOnlyList<Boundary> holdAt)
    {
        MayDie = false;
        await Manager.DisposeAsync();
        _lastWords = string.Join('\n', Manager.Lines.TakeLast(25));
        Manager = _standby ?? ManagerProcess.Start(OptionsOf("first"), holdAt: holdAt);
        if (_standby is not null)
        {
            _standby = ManagerProcess.Start(OptionsOf($"manager-{++_started}"), shares: true);
        }
        // Last: who sees this may speak to the new one.
        Deaths++;
    }

    /// <summary>Whether the fleet is shared out; then <see cref="Manager"/> is the one that probes the cluster.</summary>
    public async Task<bool> TryFindManagerInChargeAsync(string clusterId)
    {
        if (_standby is null)
        {
            return true;
        }
        var shard = Enumerable
            .Range(0, ThisManager.Shards)
            .Single(index => new Shard(index, ThisManager.Shards).Has(clusterId));
        var owners = (await Store.ShardLeases.ListAsync(ThisManager.Shards, CancellationToken.None))
            .Select(row => row.Lease.Owner)
            .ToList();
        if (
            owners.Count != ThisManager.Shards
            || new[] { Manager, _standby }.Any(manager =>
                owners.Count(owner => owner == manager.Name) != ThisManager.Shards / 2
            )
        )
        {
            return false;
        }
        if (owners[shard] != Manager.Name)
        {
            (Manager, _standby) = (_standby, Manager);
        }
        return true;
    }

    public async ValueTask DisposeAsync()
    {
        await Manager.DisposeAsync();
        if (_standby is not null)
        {
            await _standby.DisposeAsync();
        }
        await _tables.DisposeAsync();
        _reviving.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    public override string ToString() =>
        $"{Manager}\nthe one before it ended with:\n{_lastWords}{(_standby is null ? "" : $"\nthe other one:\n{_standby}")}";
}
