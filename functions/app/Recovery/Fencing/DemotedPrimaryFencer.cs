using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Clusters;
using Ham4Db.Functions.Monitoring;
using Ham4Db.Functions.Store;

namespace Ham4Db.Functions.Recovery.Fencing;

/// <summary>Keeps a primary that has lost its role from taking writes when it comes back.</summary>
public sealed class DemotedPrimaryFencer(
    MonitoredCluster cluster,
    EngineRegistry engines,
    FleetStore store,
    WriteFence fence,
    ReturnedReplicas returned,
    ILogger<DemotedPrimaryFencer> logger
)
{
    private static readonly TimeSpan StopTime = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan FenceLockWait = TimeSpan.FromSeconds(1);

    /// <summary>Makes a demoted primary read-only when it shows up writable.</summary>
    /// <returns>Whether it was.</returns>
    public async Task<bool> FenceIfDemotedAsync(
        InstanceSnapshot snapshot,
        LivenessOutcome answer,
        CancellationToken cancellationToken
    )
    {
        if (
            answer.IsWritable != true
            || !cluster.IsDemoted(snapshot)
            || !await MustBeFencedAsync(snapshot, cancellationToken)
        )
        {
            return false;
        }
        Log.Fencing(logger, snapshot.Key);
        var engine = engines.For(snapshot.Key);
        if (engine.FenceStops)
        {
            if (await engine.TryFenceAsync(snapshot.Key, StopTime, cancellationToken))
            {
                await cluster.AuditAsync(
                    "fence-demoted-primary",
                    snapshot.Key,
                    $"{snapshot.Key} came back writable after it was demoted and was stopped.",
                    cancellationToken
                );
            }
            return true;
        }

        try
        {
            await using var session = await engine.OpenSessionAsync(
                snapshot.Key,
                TimeSpan.FromSeconds(1),
                cancellationToken
            );
            // Whoever undoes the demotion holds the lock while it looks whether the instance is writable. One that a lost manager left behind must not keep two primaries writable.
            await session.TryLockAsync(FencingToken.LockNameOf(cluster.Id), FenceLockWait, cancellationToken);
            if (!await MustBeFencedAsync(snapshot, cancellationToken))
            {
                return false;
            }
            var left = await fence.CloseAsync(session, cancellationToken);
            var rest = left.Count == 0 ? "" : " " + WriteFence.Describe(snapshot.Key, left);
            await cluster.AuditAsync(
                "fence-demoted-primary",
                snapshot.Key,
                $"{snapshot.Key} came back writable after it was demoted and was made read-only.{rest}",
                cancellationToken
            );
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            Log.FencingFailed(logger, snapshot.Key, exception.Message);
        }

        return true;
    }

    private async Task<bool> MustBeFencedAsync(InstanceSnapshot snapshot, CancellationToken cancellationToken)
    {
        cluster.State = await store.States.GetAsync(cluster.Id, cancellationToken);
        var demoted = cluster.State.Demoted.FirstOrDefault(d => d.Matches(snapshot));
        // While one of two primaries is looked at a last time, and while it is stopped, that is its recovery's alone: it may find that nothing is to be stopped.
        return demoted is not null
            && !returned.Contains(demoted)
            && IsReplaced(demoted)
            && !(
                cluster.State.ActiveRecovery?.Uid == demoted.RecoveryUid
                && cluster.State.ActiveRecovery
                    is { Kind: RecoveryKind.PlannedTakeover or RecoveryKind.DuplicatePrimary }
                        or { IsBeingUndone: true }
            );
    }

    // While the store cannot be reached others may have given it its role back: then one that lost it before that is left alone, unless there is a primary whom others follow.
    private bool IsReplaced(DemotedInstance demoted) =>
        store.DetachedSince is not { } since
        || demoted.At > since
        || (
            !IsFollowed(demoted.Key)
            && cluster.Topology.Members.Values.Any(m =>
                m.Key != demoted.Key && m is { IsLastCheckValid: true, Snapshot.IsReadOnly: false } && IsFollowed(m.Key)
            )
        );

    private bool IsFollowed(InstanceKey key) =>
        cluster
            .Topology.ReplicasOf(key)
            .Any(r => r is { IsLastCheckValid: true, Snapshot.Replication.IsRunning: true });
}
