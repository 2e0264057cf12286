using Ham4Db.Core.Gtid;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Keeps a demoted primary from accepting writes when it returns.</summary>
public sealed class DemotedPrimaryFencer(
    MonitoredCluster cluster,
    EngineRegistry engines,
    FleetStore store,
    WriteFence fence,
    EpochSessionFactory sessions,
    RecoveryTimeline timeline,
    DemotionReview review,
    ReturnedReplicas returned,
    StartThrottle starts,
    Ham4DbOptions options,
    ILogger<DemotedPrimaryFencer> logger
)
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan IdentityTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LockWait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TimeToInstallServer = TimeSpan.FromMinutes(1);

    /// <summary>Fences a demoted primary that a ping found writable, unless the facts show that it is the primary.</summary>
    /// <returns>Whether a fence was attempted.</returns>
    public async Task<bool> FenceIfDemotedAsync(
        InstanceSnapshot snapshot,
        LivenessOutcome answer,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        if (
            !cluster.IsDemoted(snapshot)
            || cluster.State.HoldsElections()
            || ObserveOnly.Applies(options, cluster.Topology)
        )
        {
            return false;
        }

        if (answer is { IsWritable: false, IsReadOnlyOverridable: false } || answer.Failure is { IsDown: true })
        {
            await review.ConfirmFenceAsync(snapshot, client, cancellationToken);
        }

        var needsFence = answer.IsWritable == true || (answer.IsReadOnlyOverridable && NeedsCommitBlock(snapshot));
        var demoted = needsFence ? await FindDemotionAsync(snapshot, cancellationToken) : null;
        if (demoted is null)
        {
            return false;
        }

        var verdict = await review.ValidateAsync(demoted, client, cancellationToken);
        if (verdict != DemotionVerdict.Stands)
        {
            return false;
        }

        Log.Fencing(logger, snapshot.Key);
        try
        {
            var engine = engines.For(snapshot.Key);
            await (
                engine.FenceStops
                    ? StopAsync(engine, snapshot, cancellationToken)
                    : MakeReadOnlyAsync(engine, snapshot, cancellationToken)
            );
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            Log.FencingFailed(logger, snapshot.Key, exception.Message);
        }

        await RecordReturnAsync(demoted);
        return true;
    }

    // A restart can turn semi-synchronous replication off, so the running failover can no longer rule out a loss.
    private Task RecordReturnAsync(DemotedInstance demoted) =>
        demoted is { IsUnfenced: false, Key.Engine: DatabaseEngine.MySql }
        && cluster.State.ActiveRecovery?.Uid == demoted.RecoveryUid
            ? timeline.RecordAsync(
                new EpochTicket(cluster.Id, demoted.RecoveryUid, cluster.State.Epoch),
                RecoveryTimeline.ReturnedWritable,
                demoted.Key,
                $"{demoted.Key} was writable again during the failover.",
                error: ""
            )
            : Task.CompletedTask;

    // Without another writer, a read-only server may be in the middle of a failback by hand.
    private bool NeedsCommitBlock(InstanceSnapshot snapshot) =>
        snapshot.SemiSync.FixedStandbyNames is null
        && cluster.Topology.Primary is { IsLastCheckValid: true, IsDemoted: false, Snapshot.IsReadOnly: false }
        && starts.May($"block:{snapshot.Key}");

    private async Task StopAsync(IDatabaseEngine engine, InstanceSnapshot snapshot, CancellationToken cancellationToken)
    {
        var isStopped = await engine.TryFenceAsync(snapshot.Key, StopTimeout, cancellationToken);
        if (isStopped)
        {
            await AuditAsync(
                snapshot.Key,
                $"{snapshot.Key} came back writable after it was demoted and was stopped.",
                cancellationToken
            );
        }
    }

    private async Task MakeReadOnlyAsync(
        IDatabaseEngine engine,
        InstanceSnapshot snapshot,
        CancellationToken cancellationToken
    )
    {
        var identity = await IdentifyAsync(engine, snapshot, cancellationToken);

        // A recovery that undoes the demotion holds the lock. The fence goes on without it after a while, because a
        // lock that a lost manager left behind must not keep two primaries writable.
        var (opened, _) = await sessions.OpenWhileAsync(
            cluster.Id,
            snapshot.Key,
            state => state.Demoted.Any(d => d.Matches(snapshot)) ? null : "Its demotion has ended.",
            LockWait,
            cancellationToken
        );
        await using var server = opened;
        var demoted = await FindDemotionAsync(snapshot, cancellationToken);
        if (demoted is null)
        {
            return;
        }

        if (demoted.IsReplacedBy(identity))
        {
            cluster.Instances.GetValueOrDefault(snapshot.Key)?.ProbeSoon();
            return;
        }

        IReadOnlyList<string> left = [];
        await server.ApplyAsync(
            async session => left = await fence.CloseAsync(session, cancellationToken),
            cancellationToken
        );
        var rest = left.Count == 0 ? "" : " " + WriteFence.Describe(snapshot.Key, left);
        await AuditAsync(
            snapshot.Key,
            $"{snapshot.Key} came back writable after it was demoted and was made read-only.{rest}",
            cancellationToken
        );
        await StopByAgentAsync(engine, snapshot, demoted, cancellationToken);
    }

    // A PostgreSQL client can override read-only, and the rejoin may not begin for a while.
    private async Task StopByAgentAsync(
        IDatabaseEngine engine,
        InstanceSnapshot known,
        DemotedInstance demoted,
        CancellationToken cancellationToken
    )
    {
        var epoch = cluster.State.Epoch;
        if (engine.SetBack is not { } agent || agent.WhyNot(known.Key) is not null || demoted.Successor is not { } key)
        {
            return;
        }

        var outcomes = await Task.WhenAll(
            engine.ProbeAsync(known.Key, IdentityTimeout, cancellationToken),
            engine.ProbeAsync(key, IdentityTimeout, cancellationToken)
        );
        if (outcomes is not [{ Snapshot: { } old }, { Snapshot: { IsReadOnly: false } successor }])
        {
            return;
        }

        // The rejoin must see a restored copy running, to count what it has written since it started.
        if (old.StartedAt != known.StartedAt && OlderState.StartedBehind(old, successor))
        {
            return;
        }

        var order = new SetBackOrder(demoted.RecoveryUid, epoch, $"{key} replaced it");
        await agent.StopAsync(known.Key, order, cancellationToken);
        await AuditAsync(
            known.Key,
            $"{known.Key} came back writable after it was demoted and was stopped.",
            cancellationToken
        );
    }

    /// <summary>The server that answers at the address. Without a timely answer it counts as the demoted one.</summary>
    private async Task<InstanceSnapshot> IdentifyAsync(
        IDatabaseEngine engine,
        InstanceSnapshot snapshot,
        CancellationToken cancellationToken
    )
    {
        // The probe delays the fence, so it is skipped where it could not show another server.
        var hasIdentity = snapshot.Key.Engine != DatabaseEngine.MySql || snapshot.GtidKind == GtidKind.Oracle;
        if (!hasIdentity || !MayBeAnotherServer(snapshot.Key))
        {
            return snapshot;
        }

        var outcome = await engine.ProbeAsync(snapshot.Key, IdentityTimeout, cancellationToken);
        return outcome.Snapshot ?? snapshot;
    }

    private bool MayBeAnotherServer(InstanceKey key) =>
        cluster.Instances.GetValueOrDefault(key)?.Member is { IsLastCheckValid: false } member
        && (member.RefusesConnections || member.LastChecked - member.Snapshot.SeenAt > TimeToInstallServer);

    /// <summary>The demotion as the store has it now; null if there is none to enforce.</summary>
    private async Task<DemotedInstance?> FindDemotionAsync(
        InstanceSnapshot snapshot,
        CancellationToken cancellationToken
    )
    {
        var state = await store.States.GetAsync(cluster.Id, cancellationToken);
        cluster.State = state;
        var demoted = state.Demoted.FirstOrDefault(d => d.Matches(snapshot));
        if (demoted is null || returned.Contains(demoted))
        {
            return null;
        }

        // These recoveries decide for themselves whether and when their demoted server stops accepting writes.
        var isLeftToRecovery =
            state.ActiveRecovery?.Uid == demoted.RecoveryUid
            && state.ActiveRecovery
                is { Kind: RecoveryKind.PlannedTakeover or RecoveryKind.DuplicatePrimary }
                    or { IsBeingUndone: true };
        return isLeftToRecovery ? null : demoted;
    }

    private Task AuditAsync(InstanceKey key, string message, CancellationToken cancellationToken) =>
        cluster.AuditAsync("fence-demoted-primary", key, message, cancellationToken);
}
