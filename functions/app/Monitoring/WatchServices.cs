using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Inventory;
using Ham4Db.Functions.Managers;
using Ham4Db.Functions.Monitoring.Measurements;
using Ham4Db.Functions.Recovery.Fencing;
using Ham4Db.Functions.Store;
using Ham4Db.Functions.Store.Caches;
using Ham4Db.Functions.Telemetry;

namespace Ham4Db.Functions.Monitoring;

/// <summary>What a cluster's watch works with.</summary>
/// <param name="Engines">Engines.</param>
/// <param name="Store">The store.</param>
/// <param name="Reader">Makes topologies.</param>
/// <param name="Disk">Says whether anything can be kept.</param>
/// <param name="Fence">Stops writes.</param>
/// <param name="Switch">The global switch.</param>
/// <param name="Tending">Finds neighbours, and keeps the list of instances right.</param>
/// <param name="Managers">Says which managers live.</param>
/// <param name="Limit">Bounds how many probes run at once.</param>
/// <param name="Requests">Says what somebody wants probed now.</param>
/// <param name="Measurements">Takes how long probes took.</param>
/// <param name="Options">Configuration.</param>
/// <param name="Metrics">Counts what is done.</param>
/// <param name="Time">Clock.</param>
/// <param name="Logger">Log.</param>
public sealed record WatchServices(
    EngineRegistry Engines,
    FleetStore Store,
    TopologyReader Reader,
    DataDiskCheck Disk,
    WriteFence Fence,
    GlobalSwitchCache Switch,
    MembershipReconciler Tending,
    ManagerHeartbeats Managers,
    ProbeLimit Limit,
    ProbeRequests Requests,
    ProbeMeasurements Measurements,
    Ham4DbOptions Options,
    ServiceMetrics Metrics,
    TimeProvider Time,
    ILogger<ClusterMonitor> Logger);
