using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>Writes down what was changed, and by whom.</summary>
internal sealed class Audit(FleetStore store, TimeProvider time)
{
    /// <summary>The change is made by now: a caller who hangs up does not keep it out of the log.</summary>
    public Task WriteAsync(string type, string clusterId, InstanceKey? instance, Caller caller, string message) =>
        store.Audit.AddAsync(
            new AuditRecord(time.GetUtcNow(), type, clusterId, instance, caller.Actor, message),
            CancellationToken.None
        );
}
