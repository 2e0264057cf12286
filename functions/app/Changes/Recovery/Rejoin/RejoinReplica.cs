using Ham4Db.Core.Gtid;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// Points a replica that was away during a change of the primary at the new one. What it received and has not applied comes first, because pointing it elsewhere drops that;
/// one whose applier stands is left as it is. Every step may be repeated.
/// </summary>
public sealed class RejoinReplica(
    FleetStore store,
    TopologyReader reader,
    EngineRegistry engines,
    EpochSessionFactory sessions,
    BinlogPositionMap place,
    Ham4DbOptions options,
    TimeProvider time
)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ApplyTimeout = TimeSpan.FromMinutes(5);

    /// <summary>Rejoins it.</summary>
    public async Task<RejoinReport> RunAsync(RejoinRequest request, CancellationToken cancellationToken)
    {
        var problem = await TryAsync(request, cancellationToken);
        if (problem is null)
        {
            return new RejoinReport(request.Key, Problem: "", ErrantGtidSet: null);
        }

        await store.Audit.AddAsync(
            new AuditRecord(
                time.GetUtcNow(),
                "rejoin-replica",
                request.Ticket.ClusterId,
                request.Key,
                RecoveryRequest.AutomaticActor,
                problem
            ),
            cancellationToken
        );
        return new RejoinReport(request.Key, problem, ErrantGtidSet: null)
        {
            DivergedWith = await FindDivergedWithAsync(request, cancellationToken),
        };
    }

    /// <returns>The former primary from which the replica got all that its successor lacks; null for none.</returns>
    private async Task<InstanceKey?> FindDivergedWithAsync(RejoinRequest request, CancellationToken cancellationToken)
    {
        var state = await store.States.GetAsync(request.Ticket.ClusterId, cancellationToken);
        if (
            state.Epoch != request.Ticket.Epoch
            || !(state.Demoted.Any(demoted => demoted.IsRebuiltAutomatically()) || state.Desired.Placement is not null)
        )
        {
            return null;
        }

        var topology = await reader.ProbeAsync(request.Ticket.ClusterId, Timeout, dead: null, cancellationToken);
        var source = topology.SourceOf(request.Key)?.Key;
        if (
            state.FindDemotion(source) is not { } former
            || !former.IsRebuiltAutomatically()
            || topology.Members[request.Key] is not { IsLastCheckValid: true, ErrantGtidSet: "" } replica
            || topology.Members.GetValueOrDefault(request.Primary) is not { IsLastCheckValid: true } primary
        )
        {
            return null;
        }

        var isAhead = !ErrantTransactions
            .OfAbsentReplica(replica.Snapshot, primary.Snapshot, former.PromotedAt)
            .IsEmpty;

        // A successor that has lost what it was promoted with makes the last copy of those commits look diverged.
        var isSuccessorStale =
            former.Successor == primary.Key
            && GtidSet.TryParse(primary.Snapshot.GtidKind, former.PromotedAt, out var promotedWith)
            && GtidSet.TryParse(primary.Snapshot.GtidKind, primary.Snapshot.ExecutedGtidSet, out var held)
            && !held.Contains(promotedWith);
        return isAhead && !isSuccessorStale ? former.Key : null;
    }

    /// <returns>Why it does not follow the primary; null if it does.</returns>
    private async Task<string?> TryAsync(RejoinRequest request, CancellationToken cancellationToken)
    {
        var (ticket, key, primary) = (request.Ticket, request.Key, request.Primary);
        try
        {
            await using var replica = await sessions.OpenForRejoinAsync(ticket, key, cancellationToken);
            var mine = await replica.Session.ProbeAsync(cancellationToken);
            if (mine.Replication is not { IsDetached: false } status)
            {
                return $"{key} no longer has a source: another operator reset its replication.";
            }
            var topology = await reader.ReadAsync(ticket.ClusterId, cancellationToken);
            var source = await reader.SourceOfAsync(ticket.ClusterId, mine, cancellationToken);
            if (source == primary)
            {
                return null;
            }
            if (source is { } other && topology.Members.TryGetValue(other, out var member) && !member.IsDemoted)
            {
                return $"{key} replicates from {other} now: another operator moved it. It was left there.";
            }
            if (status.ApplierErrorNumber != 0 || status.ApplierError.Length > 0)
            {
                return $"{key} still belongs to {source}, and does not follow {primary}, because its applier has stopped with error {status.ApplierErrorNumber}: its unapplied relay log would be lost.";
            }

            var theirs = (await engines.For(primary).ProbeAsync(primary, Timeout, cancellationToken)).Snapshot;
            if (theirs is null)
            {
                return $"{primary} does not respond.";
            }
            if (StaleRejoin.FindObjection(mine, theirs) is { } stale)
            {
                throw new InstanceOperationException(stale);
            }
            var state = await store.States.GetAsync(ticket.ClusterId, cancellationToken);
            if (MayAcknowledgeRival(topology, mine, theirs))
            {
                // The former primary must complete no further commit, and the comparison needs a final position.
                await replica.ChangeAsync(
                    RecoveryTimeline.StopReceiver,
                    $"Stop {key} receiving from {source}.",
                    session => session.StopReceiverAsync(cancellationToken),
                    cancellationToken
                );
                mine = await replica.Session.ProbeAsync(cancellationToken);
            }

            var promotedAt = state.Demoted.FirstOrDefault(d => d.Key == source)?.PromotedAt
                ?? state
                    .LastRecovery?.Plan?.Steps.FirstOrDefault(s =>
                        s.Kind == PlanStepKind.WaitForApply && s.Target == primary
                    )
                    ?.GtidSet
                ?? "";
            var reason = WhyNot(mine, theirs, topology, promotedAt);
            if (reason is null && key.Engine == DatabaseEngine.MySql && status.UsesGtid)
            {
                // The former primary can return at any moment, and send what its successor lacks.
                await replica.ApplyAsync(session => session.StopReceiverAsync(cancellationToken), cancellationToken);
                mine = await replica.Session.ProbeAsync(cancellationToken);
                theirs = (await engines.For(primary).ProbeAsync(primary, Timeout, cancellationToken)).Snapshot
                    ?? theirs;
                reason = WhyNot(mine, theirs, topology, promotedAt);
            }

            if (reason is not null)
            {
                return $"{key} does not follow {primary}: {reason}.";
            }
            await replica.ChangeAsync(
                RecoveryTimeline.RejoinReplica,
                $"{key} was unreachable when {primary} was promoted: point it there.",
                async session =>
                {
                    if (topology.FindReplicaSide(key, primary) is { } acknowledges)
                    {
                        await session.SetSemiSyncReplicaAsync(acknowledges, cancellationToken);
                    }

                    await MoveAsync(ticket, session, status, primary, cancellationToken);
                },
                cancellationToken
            );
            return null;
        }
        catch (Exception exception)
            when (exception is InstanceUnreachableException or InstanceOperationException or RecoveryStoppedException)
        {
            return $"{key} does not follow {primary}: {exception.Message}";
        }
    }

    // Only the lack of replicas keeps a former primary that cannot be fenced from committing beside its successor.
    // Without GTIDs, a replica needs its receiver to reach the position from which it can follow.
    private static bool MayAcknowledgeRival(
        ClusterTopology topology,
        InstanceSnapshot replica,
        InstanceSnapshot successor
    ) =>
        replica
            is {
                Key.Engine: not DatabaseEngine.OpenGauss,
                Replication: { UsesGtid: true, IsConnected: true, Applier: ReplicationThreadState.Running }
            }
        && !successor.IsReadOnly
        && topology.SourceOf(replica.Key) is { IsUnfenced: true } rival
        && ClusterTopology.CommitsWait(rival.Snapshot);

    private string? WhyNot(InstanceSnapshot mine, InstanceSnapshot theirs, ClusterTopology topology, string promotedAt)
    {
        var (can, reason) = ReplicationCompatibility.CanReplicateFrom(
            new ClusterMember { Snapshot = mine },
            new ClusterMember { Snapshot = theirs },
            Policies.ForRecovery(options, topology)
        );
        if (!can)
        {
            return reason;
        }
        if (mine.GtidKind == GtidKind.None || mine.GtidKind != theirs.GtidKind)
        {
            return null;
        }
        if (mine.Replication is { UsesGtid: true } && ReplicationCompatibility.NeedsPurged(mine, theirs))
        {
            return $"{theirs.Key} has purged transactions that it lacks";
        }
        var alone = ErrantTransactions
            .OfAbsentReplica(OtherSources.Exclude(mine, theirs), theirs, promotedAt)
            .ToString()!;
        return alone.Length == 0 ? null : $"it has transactions that {theirs.Key} never had: {alone}";
    }

    private async Task MoveAsync(
        EpochTicket ticket,
        IInstanceSession replica,
        ReplicationStatus status,
        InstanceKey primary,
        CancellationToken cancellationToken
    )
    {
        if (!status.UsesGtid)
        {
            await place.MoveAsync(ticket, replica, primary, cancellationToken, cancellationToken);
            return;
        }

        // A standby keeps the WAL that it has received, and may be delayed for hours.
        if (replica.Key.Engine == DatabaseEngine.MySql)
        {
            await DrainAsync(replica, status, cancellationToken);
        }

        await Repointing.RunAsync(replica, new SourceChange(primary), cancellationToken);
        await replica.StartReplicationAsync(cancellationToken);
    }

    private static async Task DrainAsync(
        IInstanceSession replica,
        ReplicationStatus status,
        CancellationToken cancellationToken
    )
    {
        // MariaDB goes on from what is applied, and throws away what it has received when it starts: an applier that was stopped is not waited for.
        var isStopped =
            status is
            {
                UsesMariaDbGtid: true,
                Applier: ReplicationThreadState.Stopped,
                Receiver: ReplicationThreadState.Stopped
            };
        if (!isStopped && !await replica.WaitForRelayLogAppliedAsync(ApplyTimeout, cancellationToken))
        {
            throw new InstanceOperationException(
                $"it did not apply its received transactions within {ApplyTimeout.TotalMinutes:F0} min"
            );
        }
    }
}
