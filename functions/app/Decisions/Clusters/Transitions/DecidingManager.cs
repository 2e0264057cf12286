namespace Ham4Db.Functions.Decisions;

/// <summary>The manager that applies a transition.</summary>
/// <param name="Name">Its name among the managers.</param>
/// <param name="IsShared">Other managers may use its store.</param>
/// <param name="IsDetached">It cannot reach the shared store and works on a copy.</param>
/// <param name="Opened">The recovery and the operation that it opened last.</param>
internal sealed record DecidingManager(string Name, bool IsShared, bool IsDetached, ClusterEntityState Opened);
