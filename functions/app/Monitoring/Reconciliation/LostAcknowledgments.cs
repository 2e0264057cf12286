using Ham4Db.Core.Gtid;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Releases MariaDB commits that wait for an acknowledgment that no replica will send.</summary>
/// <remarks>
/// A replica that reconnects by GTID does not acknowledge what it already has. Later commits queue behind the waiting
/// one, so the primary sends nothing that could be acknowledged, and all writes stop until the semi-synchronous timeout.
/// A commit is released only if an acknowledging replica has it. A late or repeated release is therefore as harmless
/// as a late acknowledgment, and needs neither a lock nor an epoch.
/// </remarks>
public sealed class LostAcknowledgments(
    MonitoredCluster cluster,
    EngineRegistry engines,
    TopologyReader reader,
    BackgroundTasks background,
    StartThrottle starts
)
{
    private const string AuditType = "release-commit";
    private static readonly TimeSpan ReportInterval = TimeSpan.FromMinutes(1);

    private Task _running = Task.CompletedTask;

    /// <summary>Whether the primary's commits may be stuck. Queued commits also make a full probe time out.</summary>
    public static bool AreSuspected(ClusterMember primary) =>
        primary is { IsDemoted: false, InMaintenance: false, Downtime: null, LostAtRestart.Length: 0 }
        && primary.Snapshot is { GtidKind: GtidKind.MariaDb, SemiSync.SourceEnabled: true }
        // An agent opens its primary with a commit of its own.
        && (primary.IsUnderElections || !primary.Snapshot.IsReadOnly)
        && (primary.IsLastCheckValid ? primary.CommitWait > TimeSpan.Zero : primary.IsLastCheckPartial);

    /// <summary>Starts a check unless one is running, without waiting for it.</summary>
    public void Begin(InstanceKey primary, CancellationToken cancellationToken)
    {
        if (_running.IsCompleted)
        {
            _running = TryReleaseAsync(primary, cancellationToken);
            background.Observe(_running);
        }
    }

    private async Task TryReleaseAsync(InstanceKey primary, CancellationToken cancellationToken)
    {
        try
        {
            await ReleaseAsync(primary, cancellationToken);
        }
        catch (InstanceUnreachableException)
        {
            // The probes report an unreachable primary.
        }
        catch (InstanceOperationException exception)
        {
            var isDue = starts.May(AuditType, ReportInterval);
            if (isDue)
            {
                await cluster.AuditAsync(AuditType, primary, exception.Message, cancellationToken);
            }
        }
    }

    private async Task ReleaseAsync(InstanceKey primary, CancellationToken cancellationToken)
    {
        await using var session = await engines
            .For(primary)
            .OpenUncheckedAsync(primary, ProbeTimeouts.Patient, cancellationToken);
        var commit = await session.FindWaitingCommitAsync(cancellationToken);
        if (commit is null)
        {
            return;
        }

        var topology = await reader.ProbeAsync(cluster.Id, ProbeTimeouts.Patient, dead: primary, cancellationToken);
        var holder = topology.ReplicasOf(primary).FirstOrDefault(replica => HasReceived(replica, commit));
        if (holder is null)
        {
            return;
        }

        var isReleased = await session.ReleaseCommitAsync(commit, cancellationToken);
        if (isReleased)
        {
            cluster.Instances.GetValueOrDefault(primary)?.ProbeSoon();
            var message = $"A waiting commit was released, because {holder.Key} has received {commit.LoggedGtidSet}.";
            await cluster.AuditAsync(AuditType, primary, message, cancellationToken);
        }
    }

    private static bool HasReceived(ClusterMember replica, WaitingCommit commit) =>
        replica is { IsLastCheckValid: true, Snapshot.SemiSync.ReplicaActive: true }
        && replica.Snapshot.Replication is { IsConnected: true, UsesGtid: true } status
        && GtidSet.TryParse(GtidKind.MariaDb, status.RetrievedGtidSet, out var received)
        && GtidSet.TryParse(GtidKind.MariaDb, commit.LoggedGtidSet, out var logged)
        && received.Contains(logged);
}
