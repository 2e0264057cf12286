using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>Everything that is stored about the fleet: one repository for each aggregate.</summary>
public sealed class FleetStore
{
    private static readonly TimeSpan PaidHeartbeats = TimeSpan.FromSeconds(30);

    private readonly ITableStore _store;

    /// <summary>Makes the repositories; reads nothing.</summary>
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
        Clusters = new(store);
        Steps = new(store);
        Accepted = new(store);
        Equivalences = new(store);
        Audit = new(store, random);
        GlobalSwitch = new(store);
        Agents = new(store);
        Calls = new(store);
        TopologyHistory = new(store);
        AnalysisChanges = new(store);
        Detections = new(store);
        HostNames = new(store);
        Forgotten = new(store);
        FailedSeeds = new(store);
        Maintenance = new(store);
        Managers = new(store);
        ShardLeases = new(store);
        Pools = new(store);
        Tags = new(store);
        Routes = new(store);
        Restarts = new(store);
        Jobs = new(store);
        Setups = new(store);
        PrimaryEndpoints = new(store);
        PublishedKeys = new(store);
        Deliveries = new(store);
        Measurements = new(store);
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

    /// <inheritdoc cref="ClusterRepository"/>
    public ClusterRepository Clusters { get; }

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

    /// <inheritdoc cref="AgentRepository"/>
    public AgentRepository Agents { get; }

    /// <inheritdoc cref="IdempotentCallRepository"/>
    public IdempotentCallRepository Calls { get; }

    /// <inheritdoc cref="TopologyHistoryRepository"/>
    public TopologyHistoryRepository TopologyHistory { get; }

    /// <inheritdoc cref="AnalysisChangeRepository"/>
    public AnalysisChangeRepository AnalysisChanges { get; }

    /// <inheritdoc cref="DetectionRepository"/>
    public DetectionRepository Detections { get; }

    /// <inheritdoc cref="HostNameRepository"/>
    public HostNameRepository HostNames { get; }

    /// <inheritdoc cref="ForgottenInstanceRepository"/>
    public ForgottenInstanceRepository Forgotten { get; }

    /// <inheritdoc cref="FailedSeedRepository"/>
    public FailedSeedRepository FailedSeeds { get; }

    /// <inheritdoc cref="MaintenanceRepository"/>
    public MaintenanceRepository Maintenance { get; }

    /// <inheritdoc cref="ManagerRepository"/>
    public ManagerRepository Managers { get; }

    /// <inheritdoc cref="ShardLeaseRepository"/>
    public ShardLeaseRepository ShardLeases { get; }

    /// <inheritdoc cref="PoolRepository"/>
    public PoolRepository Pools { get; }

    /// <inheritdoc cref="TagRepository"/>
    public TagRepository Tags { get; }

    /// <inheritdoc cref="PrimaryEndpointRepository"/>
    public PrimaryEndpointRepository PrimaryEndpoints { get; }

    /// <inheritdoc cref="RouteRepository"/>
    public RouteRepository Routes { get; }

    /// <inheritdoc cref="RestartRepository"/>
    public RestartRepository Restarts { get; }

    /// <inheritdoc cref="JobRepository"/>
    public JobRepository Jobs { get; }

    /// <inheritdoc cref="SetupRepository"/>
    public SetupRepository Setups { get; }

    /// <inheritdoc cref="PublishedKeyRepository"/>
    public PublishedKeyRepository PublishedKeys { get; }

    /// <inheritdoc cref="WebhookDeliveryRepository"/>
    public WebhookDeliveryRepository Deliveries { get; }

    /// <inheritdoc cref="MeasurementRepository"/>
    public MeasurementRepository Measurements { get; }
}
