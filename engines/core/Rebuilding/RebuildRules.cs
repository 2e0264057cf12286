using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Reconciliation;
using Ham4Db.Core.Sites;

namespace Ham4Db.Core.Rebuilding;

/// <summary>When a server may be replaced, copied or attached. Each rule returns its objections.</summary>
public static class RebuildRules
{
    private const int MostDonorLagSeconds = 30;

    /// <summary>The primary if it answers, and accepts writes or is paused for a copy; otherwise null.</summary>
    public static ClusterMember? WorkingPrimary(ClusterTopology topology) =>
        topology.Primary is { IsLastCheckValid: true, IsDemoted: false } primary
        && (!primary.Snapshot.IsReadOnly || IsPausedForCopy(primary) || AwaitsRebuild(topology, primary))
            ? primary
            : null;

    /// <summary>Whether a primary's writes are stopped so that it can be copied, and return once a replica follows it.</summary>
    public static bool IsPausedForCopy(ClusterMember primary) =>
        primary is { IsDonor: true, LostAtRestart.Length: 0 }
        // Without the store, only the manager that has paused it knows that it is owed its writes.
        && primary
            is { RestartedReadOnly: true }
                or { HoldsProtectedTerm: true, Snapshot: { IsReadOnly: true, SemiSync.ConnectedReplicas: 0 } };

    /// <summary>Whether commits on a protected primary wait for a replica that only a rebuild can provide.</summary>
    public static bool LacksAcknowledger(ClusterTopology topology) =>
        topology.Primary is { HoldsProtectedTerm: true } primary
        && (
            primary.Snapshot.SemiSync.ConnectedReplicas == 0
            // A replica that hangs keeps its connection.
            || !topology
                .ReplicasOf(primary.Key)
                .Any(replica => replica is { IsLastCheckValid: true, Snapshot.Replication.IsConnected: true })
        );

    /// <summary>Why the cluster cannot do without a server and its data now.</summary>
    public static IEnumerable<string> WhyNeeded(ClusterTopology topology, InstanceKey key)
    {
        if (topology.Primary?.Key == topology.CanonicalKey(key))
        {
            yield return $"{key} is the primary.";
            yield break;
        }
        if (WorkingPrimary(topology) is not { } primary)
        {
            yield return $"The cluster has no primary that accepts writes, so {key} may hold the only copy of the data.";
            yield break;
        }
        if (!topology.Members.TryGetValue(key, out var member))
        {
            yield break;
        }
        // The followers of a refused replica receive nothing from it, and a demoted one needs a copy of its own.
        if (
            !RefusedReplicas.FindSuspects(topology).Any(suspect => suspect.Key == key)
            && topology
                .ReplicasOf(key)
                .FirstOrDefault(replica =>
                    !member.IsDemoted
                    || replica is { IsLastCheckValid: true, IsDemoted: false, Snapshot.Replication.IsConnected: true }
                )
                is { } follower
        )
        {
            // The reconciler would move a follower back to the leader of its site.
            var remedy =
                topology.IsAtStandbySite(member) && !member.IsDemoted && StandbyLeader.Of(topology, member)?.Key == key
                    ? $"Give its site another leader first, with 'ham4db place {key} --promote never'."
                    : "Relocate it first.";
            yield return $"{follower.Key} replicates from {key}. {remedy}";
        }
        if (member.Snapshot is { IsMultiSource: true } or { GroupName.Length: > 0 })
        {
            yield return $"{key} has other sources or belongs to a group.";
        }
        var acknowledgers = AcknowledgingReplicas.Of(topology, primary);
        var others = acknowledgers.Count(replica => replica.Key != key && !replica.IsRebuilding);
        if (acknowledgers.Exists(replica => replica.Key == key) && others < primary.Snapshot.SemiSync.CountRequired())
        {
            yield return $"Commits on {primary.Key} wait for {key}. Add another replica or lower the durability first.";
        }
    }

    /// <summary>Why a server's log cannot be compared with the primary's. An export changes nothing, so it needs no more.</summary>
    public static IEnumerable<string> WhyNotExport(ClusterTopology topology, InstanceKey key) =>
        topology.Primary switch
        {
            not { IsLastCheckValid: true } => [$"The cluster has no reachable primary to compare {key} with."],
            var primary when primary.Key == topology.CanonicalKey(key) => [$"{key} is the primary."],
            _ => [],
        };

    /// <summary>The servers with a complete copy of the data, best first. The primary is last.</summary>
    public static IEnumerable<ClusterMember> Donors(ClusterTopology topology, ClusterMember primary, InstanceKey key)
    {
        var target = topology.Members.GetValueOrDefault(key);
        var dataCenter = target?.Snapshot.DataCenter;
        var site = (target ?? primary).FindSite();
        return topology
            .ReplicasOf(primary.Key)
            .Where(replica => replica.Key != key && IsHealthy(replica))
            .OrderBy(replica => replica.FindSite() != site)
            .ThenBy(replica => replica.Snapshot.DataCenter != dataCenter)
            .ThenBy(replica => replica.Snapshot.LagSeconds)
            .ThenBy(replica => replica.Key)
            .Append(primary);
    }

    /// <summary>Why a server cannot join the cluster with its present server_id.</summary>
    public static IEnumerable<string> WhyNotUnique(ClusterTopology topology, InstanceKey key, long serverId) =>
        topology
            .Members.Values.Where(member =>
                member.Key != key && serverId != 0 && member.Snapshot.ServerNumber == serverId
            )
            .Select(member => $"{key} has the same server_id as {member.Key}. Change it first.");

    /// <summary>Why a MySQL clone would run its donor's events. Unlike MariaDB's, they cannot be disabled in the files.</summary>
    public static IEnumerable<string> WhyEventsWouldRun(InstanceSnapshot? server, InstanceSnapshot donor)
    {
        var hasEvents = donor.ScheduledEvents?.Any(known => known.IsEnabled == true) == true;
        if (hasEvents && !donor.IsReplica && server is { Flavor: not ServerFlavor.MariaDb, IsSuperReadOnly: false })
        {
            yield return $"{server.Key} would run the scheduled events of {donor.Key}. Copy a replica, or run SET PERSIST super_read_only = ON on {server.Key}.";
        }
    }

    /// <summary>Why a server seems to belong to another cluster. MariaDB's GTIDs do not tell, because server IDs repeat.</summary>
    public static IEnumerable<string> WhyForeign(ClusterTopology topology, InstanceSnapshot server) =>
        server is { Key.Engine: DatabaseEngine.MySql, Replication: { IsConnected: true, Source: var source } }
        && !topology.Members.ContainsKey(topology.CanonicalKey(source))
        && !topology.Members.Values.Any(member => member.Snapshot.Replicas.Contains(server.Key))
            ?
            [
                $"{server.Key} replicates from {source}, which is not in this cluster. If it has this cluster's data, stop its replication first.",
            ]
            : [];

    /// <summary>Why a server cannot follow the primary with the data that it has. The primary was probed later.</summary>
    public static IEnumerable<string> WhyNotAttach(InstanceSnapshot server, InstanceSnapshot primary)
    {
        var isMySql = server.Key.Engine == DatabaseEngine.MySql;
        if (!isMySql && (server.Replication is null || server.ServerId != primary.ServerId))
        {
            yield return $"{server.Key} must run as a standby on a backup of this cluster.";
        }
        else if (
            server.GtidKind != primary.GtidKind
            || (server.ExecutedGtidSet.Length == 0 && primary.ExecutedGtidSet.Length > 0)
        )
        {
            yield return $"{server.Key} has no GTID position of this cluster. Set the position of its backup first.";
        }
        else if (
            !ErrantTransactions.AreDealtWith(WithoutWaiting(server, primary), primary, "")
            || HasUnknownWrites(server, primary)
        )
        {
            yield return $"{server.Key} has transactions that {primary.Key} lacks, so it needs a new copy.";
        }
        else if (ReplicationCompatibility.NeedsPurged(server, primary))
        {
            yield return $"{primary.Key} has purged binary logs that {server.Key} has not applied.";
        }
        else if (!server.IsSuperReadOnly && server.Risks.Any(risk => risk.Setting == "event_scheduler"))
        {
            yield return $"{server.Key} runs scheduled events that the manager cannot see. Disable them, or grant EVENT to the manager's account.";
        }
    }

    // MySQL sends a waiting commit before it counts as executed, so a donor that acknowledges none can be ahead. Those
    // commits may be waiting for this very copy.
    private static InstanceSnapshot WithoutWaiting(InstanceSnapshot copy, InstanceSnapshot primary) =>
        primary is { IsReadOnly: false, SemiSync.SourceActive: true }
        && (
            primary.SemiSync.WaitingCommit is not null
            || primary.SemiSync.ConnectedReplicas < primary.SemiSync.CountRequired()
        )
        && GtidSet.TryParse(copy.GtidKind, copy.ExecutedGtidSet, out var set)
        && set is OracleGtidSet held
            ? copy with
            {
                ExecutedGtidSet = held.WithoutServers([primary.ServerId]).ToString()!,
            }
            : copy;

    // In a MariaDB position, the primary's higher sequence numbers would hide them.
    private static bool HasUnknownWrites(InstanceSnapshot server, InstanceSnapshot primary)
    {
        var origin = $"-{server.ServerNumber}-";
        return server.BinlogState.Contains(origin, StringComparison.Ordinal)
            && !primary.BinlogState.Contains(origin, StringComparison.Ordinal);
    }

    // An elected primary opens only when a replica has its log.
    private static bool AwaitsRebuild(ClusterTopology topology, ClusterMember primary) =>
        primary is { IsUnderElections: true, HoldsTerm: true }
        && topology.Members.Values.Any(member => member.IsDiverged || member.IsRebuilding);

    private static bool IsHealthy(ClusterMember replica) =>
        replica
            is {
                IsLastCheckValid: true,
                IsDemoted: false,
                InMaintenance: false,
                ErrantGtidSet: "",
                Snapshot:
                {
                    LogBin: true,
                    IsMultiSource: false,
                    LagSeconds: <= MostDonorLagSeconds,
                    Replication: { IsRunning: true, HasFilters: false, DelaySeconds: 0 }
                },
            };
}
