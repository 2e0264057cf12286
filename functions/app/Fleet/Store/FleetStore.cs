using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>Everything that is stored about the fleet: plain tables, and a repository wherever rows have rules.</summary>
public sealed class FleetStore
{
    private static readonly TimeSpan PaidHeartbeats = TimeSpan.FromSeconds(30);

    private readonly ITableStore _store;

    /// <summary>Reads nothing.</summary>
    /// <param name="store">The tables.</param>
    /// <param name="time">Says how old cached rows are; null for the system's clock.</param>
    /// <param name="random">Names rows; null for the system's generator.</param>
    public FleetStore(ITableStore store, TimeProvider? time = null, Random? random = null)
    {
        _store = store;
#pragma warning disable RS0030 // The defaults of a caller that injects nothing.
        Time = time ?? TimeProvider.System;
        random ??= Random.Shared;
#pragma warning restore RS0030

        // Every round reads all addresses and states, which hardly ever change. With a change feed only changes are read; without one, rounds share a scan.
        var changeFeed = store is IChangeFeed { IsImmediate: true } feed ? new ChangeFeedCache(store, feed) : null;
        var polling = new PollingCache(store, Time);
        HeartbeatInterval = changeFeed is null ? PaidHeartbeats : TimeSpan.Zero;

        Members = new(store);
        Clusters = new(store, FleetTables.Clusters, cluster => cluster.ClusterId);
        Heartbeats = new(store, FleetTables.Heartbeats);
        PseudoGtids = new(store, FleetTables.PseudoGtids);
        Steps = new(store);
        Accepted = new(store);
        Equivalences = new(store);
        Audit = new(store, random);
        GlobalSwitch = new(store);
        Agents = new(store, FleetTables.Agents, agent => agent.Report.Id);
        AgentHolds = new(store, FleetTables.AgentHolds, hold => FleetTables.RowKey(hold.Key));
        Calls = new(store, FleetTables.Calls);
        TopologyHistory = new(store);
        AnalysisChanges = new(store);
        Detections = new(store);
        HostNames = new(store);
        Forgotten = new(store, FleetTables.Forgotten, forgotten => FleetTables.RowKey(forgotten.Key));
        FailedSeeds = new(store, FleetTables.FailedSeeds, seed => FleetTables.RowKey(seed.Key));
        Maintenance = new(store);
        Managers = new(store, FleetTables.Managers, manager => manager.Name);
        ShardLeases = new(store);
        Pools = new(store, FleetTables.Pools, pool => pool.Name);
        Tags = new(store);
        Routes = new(store);
        Restarts = new(store, FleetTables.Restarts);
        Jobs = new(store, FleetTables.Jobs);
        Hosts = new(store);
        Setups = new(store, FleetTables.Setups);
        SettingsChanges = new(store, FleetTables.SettingsChanges);
        PrimaryEndpoints = new(store);
        PublishedKeys = new(store, FleetTables.PublishedKeys, key => key.Row.Key, key => key.Target);
        Deliveries = new(store);
        Measurements = new(store, FleetTables.Measurements);
        Directory = new(store, Members, Measurements, changeFeed, polling);
        States = new(store, changeFeed, polling);
        Recoveries = new(store, Steps);
        Operations = new(store, Steps);
    }

    /// <summary>The clock by which callers wait for a change of the store.</summary>
    public TimeProvider Time { get; }

    /// <summary>Since when the store that managers share cannot be reached, and a copy is used (UTC); null while it can.</summary>
    public DateTimeOffset? DetachedSince => Shared?.Detached?.At;

    /// <summary>Whether no other deployment can use this store, so that all stored work is this manager's.</summary>
    public bool IsPrivate => _store is IChangeFeed { IsImmediate: true } and not DetachableTableStore;

    /// <summary>Whether every running manager reads the rows that the shared store does not replicate.</summary>
    public bool AllowsUnloggedRows { get; internal set; }

    /// <summary>The store that managers share, if it has a local copy; otherwise null.</summary>
    public DetachableTableStore? Shared => _store as DetachableTableStore;

    /// <summary>The file of a single manager; otherwise null.</summary>
    public BufferedTableStore? Local => _store as BufferedTableStore;

    /// <summary>Whether changes are kept in memory, because that file cannot be written.</summary>
    public bool IsInMemory => Local is { IsBuffering: true };

    /// <summary>Longest pause between heartbeats of a cluster in which nothing changes: none in a local store, where writes cost next to nothing.</summary>
    public TimeSpan HeartbeatInterval { get; }

    /// <inheritdoc cref="DirectoryRepository"/>
    public DirectoryRepository Directory { get; }

    /// <inheritdoc cref="MemberRepository"/>
    public MemberRepository Members { get; }

    /// <summary>The clusters, by ID.</summary>
    public KeyedTable<ClusterRecord> Clusters { get; }

    /// <summary>When each cluster was last probed, by its ID.</summary>
    public TypedTable<Heartbeat> Heartbeats { get; }

    /// <summary>When a Pseudo-GTID entry was last written in each cluster, by its ID.</summary>
    public TypedTable<PseudoGtidMark> PseudoGtids { get; }

    /// <inheritdoc cref="ClusterStateRepository"/>
    public ClusterStateRepository States { get; }

    /// <inheritdoc cref="RecoveryRepository"/>
    public RecoveryRepository Recoveries { get; }

    /// <inheritdoc cref="OperationRepository"/>
    public OperationRepository Operations { get; }

    /// <inheritdoc cref="StepRepository"/>
    public StepRepository Steps { get; }

    /// <inheritdoc cref="AcceptedOperationRepository"/>
    public AcceptedOperationRepository Accepted { get; }

    /// <inheritdoc cref="EquivalenceRepository"/>
    public EquivalenceRepository Equivalences { get; }

    /// <inheritdoc cref="AuditRepository"/>
    public AuditRepository Audit { get; }

    /// <inheritdoc cref="GlobalSwitchRepository"/>
    public GlobalSwitchRepository GlobalSwitch { get; }

    /// <summary>The agents by ID, including those that are lost.</summary>
    public KeyedTable<AgentRecord> Agents { get; }

    /// <summary>The servers whose agents' heartbeats are refused, including expired holds.</summary>
    public KeyedTable<AgentHold> AgentHolds { get; }

    /// <summary>The API calls that carried an idempotency key.</summary>
    public TypedTable<IdempotentCall> Calls { get; }

    /// <inheritdoc cref="TopologyHistoryRepository"/>
    public TopologyHistoryRepository TopologyHistory { get; }

    /// <inheritdoc cref="AnalysisChangeRepository"/>
    public AnalysisChangeRepository AnalysisChanges { get; }

    /// <inheritdoc cref="DetectionRepository"/>
    public DetectionRepository Detections { get; }

    /// <inheritdoc cref="HostNameRepository"/>
    public HostNameRepository HostNames { get; }

    /// <summary>The servers that must not be discovered automatically, including expired entries.</summary>
    public KeyedTable<ForgottenInstance> Forgotten { get; }

    /// <summary>The seeds that could not be discovered, including those that the configuration has dropped.</summary>
    public KeyedTable<FailedSeed> FailedSeeds { get; }

    /// <inheritdoc cref="MaintenanceRepository"/>
    public MaintenanceRepository Maintenance { get; }

    /// <summary>The managers that share the store, including those that have died.</summary>
    public KeyedTable<ManagerRecord> Managers { get; }

    /// <inheritdoc cref="ShardLeaseRepository"/>
    public ShardLeaseRepository ShardLeases { get; }

    /// <summary>The pools by name, including expired ones.</summary>
    public KeyedTable<InstancePool> Pools { get; }

    /// <inheritdoc cref="TagRepository"/>
    public TagRepository Tags { get; }

    /// <inheritdoc cref="PrimaryEndpointRepository"/>
    public PrimaryEndpointRepository PrimaryEndpoints { get; }

    /// <inheritdoc cref="RouteRepository"/>
    public RouteRepository Routes { get; }

    /// <summary>The latest rolling restart of each cluster, by its ID.</summary>
    public TypedTable<RollingRestart> Restarts { get; }

    /// <summary>Drills, and scheduled switchovers and rolling restarts, by ID.</summary>
    public TypedTable<Job> Jobs { get; }

    /// <summary>The joined hosts by name, including removed ones.</summary>
    public HostRepository Hosts { get; }

    /// <summary>The clusters that were set up on joined hosts, by name.</summary>
    public TypedTable<ManagedCluster> Setups { get; }

    /// <summary>The latest change of the settings of each of those clusters, by its name.</summary>
    public TypedTable<SettingsChange> SettingsChanges { get; }

    /// <summary>What was published to Consul, etcd and ProxySQL, with a partition for each target.</summary>
    public KeyedTable<PublishedKey> PublishedKeys { get; }

    /// <inheritdoc cref="WebhookDeliveryRepository"/>
    public WebhookDeliveryRepository Deliveries { get; }

    /// <summary>The measurements of each server that its monitor has stored for other processes.</summary>
    public TypedTable<PublishedMeasurements> Measurements { get; }

    /// <summary>Forgets a cluster that has no server left.</summary>
    public async Task RemoveClusterAsync(string clusterId, CancellationToken cancellationToken)
    {
        await Clusters.RemoveAsync(clusterId, cancellationToken);
        await Heartbeats.RemoveAsync(clusterId, cancellationToken);
        await PseudoGtids.RemoveAsync(clusterId, cancellationToken);
    }

    /// <summary>The jobs of one cluster, the latest first.</summary>
    public async Task<List<Job>> ListJobsAsync(string clusterId, CancellationToken cancellationToken)
    {
        var jobs = await Jobs.ListAsync(cancellationToken);
        return [.. jobs.Where(job => job.ClusterId == clusterId).OrderByDescending(job => job.At)];
    }
}
