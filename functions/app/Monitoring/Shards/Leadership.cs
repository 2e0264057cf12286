using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>
/// Which of the managers that share a store does what is to be done once: tell webhooks, publish primaries, keep the store in order. It is the one that probes the first shard, so
/// that there is one lease for both.
/// </summary>
public sealed class Leadership(
    ManagerHeartbeats managers,
    ShardLeaseMonitor shards,
    ShardCoordinator probing,
    FleetStore store,
    TimeProvider time
)
{
    /// <summary>Whether it is this one. Always where it has its store for itself, and where the host runs timers once for all processes.</summary>
    public bool IsOurs => !managers.IsShared || probing.Has(0);

    /// <summary>The manager that has the lead; null while none has, or where there is but one.</summary>
    public ManagerRecord? Holder =>
        managers.Living.FirstOrDefault(manager => manager.Name == (probing.Has(0) ? managers.Name : shards.Lead));

    /// <summary>Gives the lead to a manager. Who had it finds that out with its next sign of life.</summary>
    /// <returns>False when it changed at the same moment.</returns>
    public async Task<bool> HandToAsync(ManagerRecord next, CancellationToken cancellationToken)
    {
        while (true)
        {
            var (lease, version) = await store.ShardLeases.GetAsync(shards.Count, 0, cancellationToken);
            if (lease.Owner == next.Name)
            {
                return true;
            }
            var handed = new ShardLease(0, next.Name, lease.Term + 1, Beat: 0, time.GetUtcNow());
            if (await store.ShardLeases.TrySaveAsync(shards.Count, handed, version, cancellationToken) is not null)
            {
                return true;
            }
            // Its holder gives a sign of life every second.
            if ((await store.ShardLeases.GetAsync(shards.Count, 0, cancellationToken)).Lease.Term != lease.Term)
            {
                return false;
            }
        }
    }
}
