using Ham4Db.Core.Gtid;
using Ham4Db.Core.Ports;
using Ham4Db.Core.Rebuilding;
using Ham4Db.Core.Sites;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>Makes a server that runs on a copy a replica of the current primary.</summary>
public sealed class ReplicaAttachment(
    FleetStore store,
    TopologyReader reader,
    EngineRegistry engines,
    ReplicationCredentialSource credentials,
    Discovery discovery,
    EpochSessionFactory sessions,
    TimeProvider time
)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>Forgets a new server that was discovered as a cluster of its own, so that its restart triggers no recovery.</summary>
    public async Task LeaveOwnClusterAsync(string clusterId, InstanceKey key, CancellationToken cancellationToken)
    {
        var entry = (await store.Directory.GetAsync(cancellationToken)).Find(key);
        if (entry?.ClusterId == clusterId)
        {
            return;
        }
        await store.Forgotten.SaveAsync(new ForgottenInstance(key, time.GetUtcNow().AddHours(1)), cancellationToken);
        if (entry is not null)
        {
            await store.Directory.RemoveAsync(entry, cancellationToken);
        }
    }

    /// <summary>Starts replication if necessary, and finishes once the server has what the primary had at that time.</summary>
    public async Task<RebuildRecord> AdvanceAsync(
        string clusterId,
        RebuildRecord rebuild,
        CancellationToken cancellationToken
    )
    {
        var key = rebuild.Request.Instance;
        var server = await ProbeAsync(key, cancellationToken);
        var topology = await reader.ProbeAsync(clusterId, ProbeTimeouts.Patient, dead: null, cancellationToken);
        // The agents elect only a member that has followed the term, so nothing is left to attach.
        if (topology.Members.GetValueOrDefault(key) is { IsUnderElections: true, HoldsTerm: true })
        {
            return rebuild.Finish();
        }

        if (RebuildRules.WorkingPrimary(topology)?.Snapshot is not { } primary || primary.Key == key)
        {
            return rebuild with { Progress = "waiting for a primary" };
        }

        if (rebuild.OwnToFetch.Length == 0 && OwnFetch.FindMissing(server, primary) is { Length: > 0 } own)
        {
            return rebuild with { OwnToFetch = own };
        }

        // The second probe rules out a transaction that committed between the first one's reads.
        if (
            OwnFetch.HasSkipped(server, rebuild.OwnToFetch)
            && OwnFetch.HasSkipped(await ProbeAsync(key, cancellationToken), rebuild.OwnToFetch)
        )
        {
            await ChangeAsync(
                clusterId,
                rebuild,
                key,
                session => session.DetachAsync(cancellationToken),
                cancellationToken
            );
            return rebuild.Finish(
                $"{key} has skipped transactions that it wrote itself, and was detached. Rebuild it again."
            );
        }

        var source = await reader.SourceOfAsync(clusterId, server, cancellationToken);
        var isPointed =
            source == primary.Key
            || FollowsByAnotherName(server, primary, rebuild)
            || (rebuild.IsCascade && Replicates(server));
        if (!isPointed || !Replicates(server) || rebuild.Goal is null)
        {
            if (
                !isPointed
                && RebuildRules
                    .WhyNotUnique(topology, key, server.ServerNumber)
                    .Concat(RebuildRules.WhyNotAttach(server, primary))
                    .FirstOrDefault()
                    is { } reason
            )
            {
                throw new InstanceOperationException(reason);
            }
            await LeaveOwnClusterAsync(clusterId, key, cancellationToken);
            await StartAsync(topology, rebuild, server, isPointed, cancellationToken);
            await discovery.DiscoverAsync(key, cancellationToken);
            // Replication that keeps stopping must not be restarted forever.
            return rebuild.Goal is null || !isPointed
                ? rebuild with
                {
                    Goal = primary.ExecutedGtidSet,
                    Progress = "starting replication",
                }
                : throw new InstanceOperationException($"Replication on {key} has stopped. Check its error log.");
        }
        var missing = GtidSet
            .Parse(primary.GtidKind, rebuild.Goal)
            .Subtract(GtidSet.Parse(server.GtidKind, server.ExecutedGtidSet));
        // After a failover, the goal can hold transactions that the new primary never had.
        var isGoalValid = GtidSet.Parse(primary.GtidKind, primary.ExecutedGtidSet).Contains(missing);
        if (!missing.IsEmpty && rebuild.DelaySeconds == 0)
        {
            return rebuild with
            {
                Progress = $"catching up, {server.LagSeconds} s behind",
                Goal = isGoalValid ? rebuild.Goal : null,
            };
        }
        if (topology.Members.GetValueOrDefault(key)?.IsDemoted == true && engines.For(key).SetBack is { } setBack)
        {
            await setBack.CompleteAsync(key, primary.Key, cancellationToken);
        }
        await AdmitStandbyAsync(topology, rebuild, server, cancellationToken);

        // Once the reservation ends, the monitor acts on what it last saw of the server.
        var seen = (await store.Members.ListAsync(clusterId, cancellationToken)).FirstOrDefault(member =>
            member.Key == key
        );
        return seen is null || (seen.IsLastCheckValid && Replicates(seen.Snapshot))
            ? rebuild.Finish()
            : rebuild with
            {
                Progress = "waiting for the next probe",
            };
    }

    // A server that was only discovered is not in the rules yet, so no agent links it.
    private static bool IsVoter(ClusterTopology topology, InstanceKey key) =>
        topology.Members.GetValueOrDefault(key) is { IsUnderElections: true } member
        && (member.IsDemoted || topology.Desired.Find(key) is not null);

    private static bool Replicates(InstanceSnapshot server) =>
        server.Replication is { IsRunning: true } or { AwaitsDelay: true };

    private async Task<InstanceSnapshot> ProbeAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        var outcome = await engines.For(key).ProbeAsync(key, Timeout, cancellationToken);
        return outcome.Snapshot ?? throw new InstanceUnreachableException(outcome.Failure!);
    }

    // Another cluster's primary can have the same server_id, so the primary must list it, or this rebuild have pointed it.
    private static bool FollowsByAnotherName(
        InstanceSnapshot server,
        InstanceSnapshot primary,
        RebuildRecord rebuild
    ) =>
        server is { Key.Engine: DatabaseEngine.MySql, Replication: { } channel }
        && channel.SourceServerNumber == primary.ServerNumber
        && (rebuild.Goal is not null || primary.Replicas.Contains(server.Key));

    private async Task StartAsync(
        ClusterTopology topology,
        RebuildRecord rebuild,
        InstanceSnapshot server,
        bool isPointed,
        CancellationToken cancellationToken
    )
    {
        var key = server.Key;
        var isAttached = isPointed && Replicates(server);
        // An openGauss standby finds its source automatically, and so does a member whose agent votes.
        if (
            key.Engine == DatabaseEngine.OpenGauss
            || IsVoter(topology, key)
            || (isAttached && key.Engine == DatabaseEngine.PostgreSql)
        )
        {
            return;
        }
        var account = await credentials.FindAsync(topology, cancellationToken);
        await ChangeAsync(
            topology.ClusterId,
            rebuild,
            key,
            session => AttachAsync(session, topology, rebuild, server, isPointed, account, cancellationToken),
            cancellationToken
        );
    }

    // PostgreSQL waits only for the standbys that it names. A list that omits one is the operator's own choice.
    private async Task AdmitStandbyAsync(
        ClusterTopology topology,
        RebuildRecord rebuild,
        InstanceSnapshot server,
        CancellationToken cancellationToken
    )
    {
        var primary = topology.Primary!;
        var current = primary.Snapshot.SemiSync.SynchronousStandbyNames;
        var (list, name) = (StandbyNames.Parse(current), server.SemiSync.StandbyName);
        var others = topology.ReplicasOf(primary.Key).Where(replica => replica.Key != server.Key);
        if (
            rebuild is not { Request.Mode: RebuildMode.Add or RebuildMode.Attach, DelaySeconds: 0 }
            || primary.Snapshot
                is not { Key.Engine: DatabaseEngine.PostgreSql, WriteBarrier: "", SemiSync.FixedStandbyNames: null }
            || list.Count == 0
            || name.Length == 0
            || list.Includes(name)
            || ManagedStandbyNames.AreUsedBy(primary)
            || primary.IsUnderElections
            || !others.All(replica => list.Includes(replica.Snapshot.SemiSync.StandbyName))
        )
        {
            return;
        }

        await ChangeAsync(topology.ClusterId, rebuild, primary.Key, AdmitAsync, cancellationToken);

        async Task AdmitAsync(IInstanceSession session)
        {
            if ((await session.ProbeAsync(cancellationToken)).SemiSync.SynchronousStandbyNames == current)
            {
                await session.SetStandbyNamesAsync(
                    (list with { Names = [.. list.Names, name] }).ToString(),
                    cancellationToken
                );
            }
        }
    }

    private async Task ChangeAsync(
        string clusterId,
        RebuildRecord rebuild,
        InstanceKey key,
        Func<IInstanceSession, Task> change,
        CancellationToken cancellationToken
    )
    {
        var busy = $"Another recovery or operation is working on {key}.";
        var (opened, hasLock) = await sessions.OpenWhileAsync(
            clusterId,
            key,
            state => IsAttaching(state, rebuild) ? null : busy,
            Timeout,
            cancellationToken
        );
        await using var session = opened;
        if (!hasLock)
        {
            throw new InstanceOperationException(busy);
        }

        await session.ApplyAsync(change, cancellationToken);
    }

    private static bool IsAttaching(ClusterState state, RebuildRecord rebuild) =>
        state.ActiveRecovery is null
        && state.Rebuilds.Any(stored => stored.Uid == rebuild.Uid && stored.Phase == RebuildPhase.Attach);

    private static async Task AttachAsync(
        IInstanceSession session,
        ClusterTopology topology,
        RebuildRecord rebuild,
        InstanceSnapshot server,
        bool isPointed,
        ReplicationCredentials? account,
        CancellationToken cancellationToken
    )
    {
        var key = server.Key;
        var isNew = key.Engine == DatabaseEngine.MySql && !server.IsReplica;
        if (key.Engine == DatabaseEngine.MySql)
        {
            await PrepareMySqlAsync(session, server, topology, cancellationToken);
        }
        if (isPointed && Replicates(server))
        {
            return;
        }
        if (!isPointed)
        {
            var channel = topology.Desired.ChannelFor(key);
            var tls = isNew ? account?.Tls ?? ReplicationCredentialSource.FindTls(topology) : null;
            var change = new SourceChange(topology.Primary!.Key)
            {
                Options = new(account, Tls: tls, WasPrimary: isNew)
                {
                    Channel = channel.Name,
                    ChannelOptions = channel.Options,
                },
                StopsFirst = false,
            };
            await Repointing.RunAsync(session, change, cancellationToken);
        }
        if (rebuild.DelaySeconds > 0)
        {
            await session.SetDelayAsync(rebuild.DelaySeconds, cancellationToken);
        }
        await session.StartReplicationAsync(cancellationToken);
    }

    private static async Task PrepareMySqlAsync(
        IInstanceSession session,
        InstanceSnapshot server,
        ClusterTopology topology,
        CancellationToken cancellationToken
    )
    {
        // super_read_only prevents ALTER EVENT. It also stops events, so only the second attempt has to succeed.
        await WriteFence.SwitchEventsAsync(session, enabled: false, cancellationToken);
        await WriteAccess.RevokeAsync(session, cancellationToken);
        await session.SetEventsAsync(enabled: false, cancellationToken);
        var quiet = await session.ProbeAsync(cancellationToken);
        if (
            !quiet.IsReplica
            && RebuildRules.WhyNotAttach(quiet, topology.Primary!.Snapshot).FirstOrDefault() is { } reason
        )
        {
            throw new InstanceOperationException(reason);
        }
        if (server.SemiSync.IsAvailable)
        {
            var own = topology.Desired.Find(server.Key);
            var acknowledges = own?.Source is null ? topology.Desired.Durability.Acknowledgers > 0 : own.Acknowledges;

            // A new server is no member yet, and the placement applies to it all the same.
            var member = topology.Members.GetValueOrDefault(server.Key)
                ?? new ClusterMember { Snapshot = server, Placement = topology.Desired.Placement };
            var placed = topology.Primary!.IsUnderElections ? false : member.FindReplicaSide(topology.Primary);
            await session.SetSemiSyncReplicaAsync(
                placed ?? (acknowledges || server.SemiSync.ReplicaEnabled),
                cancellationToken
            );
            await session.SetSemiSyncSourceAsync(enabled: false, cancellationToken);
        }
    }
}
