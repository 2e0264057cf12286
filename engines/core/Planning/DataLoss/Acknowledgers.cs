using Ham4Db.Core.Model;
using Ham4Db.Core.Sites;

namespace Ham4Db.Core.Planning;

/// <summary>
/// Finds the clients that may have acknowledged the old primary's last commits and cannot be asked now. It goes by what
/// the primary reported at its last check, so it includes clients that are not members of the cluster.
/// </summary>
sealed class Acknowledgers
{
    // The instances of a cluster are probed together.
    static readonly TimeSpan ProbeRound = TimeSpan.FromSeconds(1);

    readonly ClusterMember _old;
    readonly InstanceSnapshot _primary;
    readonly DesiredState _desired;
    readonly IReadOnlyList<ClusterMember> _direct;
    readonly IReadOnlyList<ClusterMember> _strays;
    readonly ReportedClients _reported;
    readonly ReportedClients _moved;

    public Acknowledgers(FailoverContext context)
    {
        _old = context.Old;
        _primary = context.Old.Snapshot;
        _desired = context.Topology.Desired;
        _direct = [.. context.Tree.Where(context.IsDirect)];
        _strays =
        [
            .. context.Topology.SiteOf(_old).Where(member => member.Key != _old.Key && !context.IsInTree(member)),
        ];
        _reported = new(_primary, _direct);
        // An earlier attempt may have pointed a replica at a sibling since the primary reported it.
        _moved = new(_primary, [.. context.Tree.Where(member => !context.IsDirect(member))]);
    }

    /// <summary>The primary waits for standbys by name, but was not allowed to show who was connected.</summary>
    public bool AreHidden => NamesStandbys && _primary.ReplicationClients is null && !_old.IsUnseen;

    bool NamesStandbys => _primary.SemiSync.SynchronousStandbyNames.Length > 0;

    // The snapshot of a fenced openGauss is newer than its last commit, and lists no clients.
    bool IsFenced => _primary.Condition?.State == ServerState.Fenced;

    IReadOnlyList<ReplicationClient> Clients => _primary.ReplicationClients ?? [];

    /// <summary>Describes each possible acknowledger that is not a reachable member.</summary>
    public IReadOnlyList<string> FindUnreachable()
    {
        var silent = _direct.Where(member => !member.IsLastCheckValid && MayHaveAcknowledged(member)).ToList();
        var others = NamesStandbys ? FindOthersByName(silent) : FindOthersByCount(silent);
        return [.. silent.Select(member => member.Key.ToString()), .. others];
    }

    /// <summary>
    /// The acknowledgers that have restarted since the primary's last check. MySQL and MariaDB can discard the relay
    /// log at startup, and with it commits that were acknowledged but not applied. With <c>remote_write</c>, a
    /// PostgreSQL standby acknowledges commits that are not on its disk yet.
    /// </summary>
    public IReadOnlyList<InstanceKey> FindRestarted() =>
        [
            .. _direct
                .Where(member => member is { IsLastCheckValid: true, HadNoSourceAtRestart: false })
                .Where(member => MayForgetAtRestart(member) && IsWaitedFor(member) && !WasExcluded(member))
                .Where(member => !WasDownAtLastCheck(member))
                .Where(member =>
                    member.FindStart() > _primary.SeenAt + ProbeRound
                    || HasRestartedWithoutPrimary(member)
                    || (_old.IsUnseen && !HasStreamedSinceStart(member))
                )
                .Select(member => member.Key),
        ];

    /// <summary>
    /// The PostgreSQL acknowledgers that cannot tell what they have received. After a restart, a standby reports that
    /// only when it has replayed all of its WAL.
    /// </summary>
    public IReadOnlyList<InstanceKey> FindUntold() =>
        [
            .. _direct
                .Where(member =>
                    member
                        is {
                            IsLastCheckValid: true,
                            Key.Engine: DatabaseEngine.PostgreSql,
                            Snapshot.Replication.Read.IsEmpty: true
                        }
                )
                .Where(member => IsWaitedFor(member) && (_old.IsUnseen || IsListed(member)))
                .Select(member => member.Key),
        ];

    bool MayForgetAtRestart(ClusterMember member) =>
        _primary.Key.Engine == DatabaseEngine.MySql
        || !_primary.SemiSync.IsLossless
        || member.DiscardedGtidSet.Length > 0;

    // Whatever its earlier process has acknowledged is in the primary's snapshot, so a loss of that would be known.
    bool WasDownAtLastCheck(ClusterMember member) =>
        _old is { IsUnseen: false, Key.Engine: DatabaseEngine.MySql }
        && member.WasDownSince <= _primary.SeenAt
        && !IsListed(member);

    // A restart turns the replica side on again, which says nothing about the process that may have lost its relay log.
    bool WasExcluded(ClusterMember member) =>
        member.FindReplicaSide(_old) == false
        && _desired.Find(member.Key)?.Seen is { Acknowledges: false } seen
        && seen.Restarts + 1 == member.Restarts;

    // The desired state is learned only while the primary responds. This sees a restart that the uptime is too coarse for.
    bool HasRestartedWithoutPrimary(ClusterMember member) =>
        _desired.Find(member.Key)?.Seen?.Restarts < member.Restarts
        && member.FindStart() + ProbeRound > _primary.SeenAt;

    // A replica learns its source's server_id when it connects, and forgets it when it restarts.
    static bool HasStreamedSinceStart(ClusterMember member) =>
        member.Snapshot.Replication is { SourceServerNumber: not 0, RetrievedGtidSet.Length: > 0 };

    // The times only add suspects: a replica that ran after the primary's last report may have connected since.
    bool MayHaveAcknowledged(ClusterMember member) =>
        (IsWaitedFor(member) || HasJustStopped(member))
        && (
            IsFenced
            || IsListed(member)
            || member.Snapshot.SeenAt + ProbeRound >= _primary.SeenAt
            || MayHaveReturned(member)
        );

    // The term learns how far it has acknowledged only when the desired state learns that it has stopped.
    bool HasJustStopped(ClusterMember member) =>
        !member.MayAcknowledge(_old)
        && _desired.Primary == _old.Key
        && _desired.Find(member.Key)?.Seen is { Acknowledges: true };

    // A replica that was gone can return on the primary's side of a partition.
    bool MayHaveReturned(ClusterMember member) => _old.IsSilent && !(member.DownSince <= _primary.SeenAt + ProbeRound);

    // The failover locks such a standby out like any other, and then compares it again.
    bool HasNothingMore(ClusterMember rejoining) =>
        rejoining is { IsLastCheckValid: true, Snapshot.Condition.RejoiningAt: { } position }
        && _direct.Any(member => member.IsLastCheckValid && member.Snapshot.Replication?.Read.Position >= position);

    // The name of a standby that was never seen is unknown, and a managed list may have grown since the last probe.
    bool IsWaitedFor(ClusterMember member) =>
        NamesStandbys && !member.IsUnseen
            ? IsNamed(member) || (ManagedStandbyNames.AreUsedBy(_old) && member.MayAcknowledge(_old))
            : member.Snapshot.SemiSync is { ReplicaEnabled: true } or { ReplicaActive: true }
                || member.FindReplicaSide(_old) == true;

    bool IsNamed(ClusterMember member)
    {
        var list = StandbyNames.Parse(_primary.SemiSync.SynchronousStandbyNames);
        return list.Includes(member.Snapshot.SemiSync.StandbyName)
            || list.Names.Any(name => TermLinkNames.MayName(name, member.Key));
    }

    // A placement or a setting that has changed since the primary failed says nothing about who acknowledged before.
    bool WasAcknowledging(ClusterMember member) =>
        (
            (member.Snapshot.SemiSync.ReplicaActive || HasStartedAcknowledging(member))
            && member.FindStart() < _primary.SeenAt
        ) || (_desired.Find(member.Key)?.Seen?.Acknowledges ?? member.Snapshot.SemiSync.ReplicaEnabled);

    // The desired state describes its previous process, and a receiver that the failover has stopped is no longer active.
    // No repair turns the setting on against the placement, so it stems from the start.
    bool HasStartedAcknowledging(ClusterMember member) =>
        !member.MayAcknowledge(_old)
        && member.Snapshot.SemiSync.ReplicaEnabled
        && _desired.Find(member.Key)?.Seen?.Restarts < member.Restarts;

    bool IsListed(ClusterMember member) => Clients.SelectMany(Identify).Any(listed => listed.Key == member.Key);

    IReadOnlyList<ClusterMember> Identify(ReplicationClient client) =>
        _reported.Identify(client) is { Count: > 0 } direct ? direct : _moved.Identify(client);

    // PostgreSQL marks each client that acknowledges. Names need not be unique, so a member accounts for one client only.
    List<string> FindOthersByName(List<ClusterMember> silent)
    {
        HashSet<InstanceKey> accounted = [];
        List<string> others = [];
        foreach (var client in Clients.Where(client => client.Acknowledges))
        {
            var member = Identify(client)
                .Where(known => !client.IsTool && (known.IsLastCheckValid || silent.Contains(known)))
                .FirstOrDefault(known => !accounted.Contains(known.Key));
            if (member is null)
            {
                others.Add($"the replication client '{client.Name}'");
            }
            else
            {
                accounted.Add(member.Key);
            }
        }

        return others;
    }

    // The snapshot of a fenced openGauss keeps the standbys of its last process, together with their count.
    bool WasConnected(ClusterMember member) =>
        IsFenced ? _primary.Replicas.Contains(member.Key) : Clients.Any(client => client.Address == member.Key);

    // MySQL reports only how many clients acknowledge. Those that no member accounts for are foreign clients.
    IEnumerable<string> FindOthersByCount(List<ClusterMember> silent)
    {
        var accounted = _direct
            .Where(member => !_reported.IsGone(member))
            .Concat(Clients.SelectMany(Identify))
            .DistinctBy(member => member.Key)
            .Count(member => member.IsLastCheckValid ? WasAcknowledging(member) : silent.Contains(member));
        var rejoining = _strays.Count(member => HasNothingMore(member) && WasConnected(member));
        var others = Math.Max(0, _primary.SemiSync.ConnectedReplicas - accounted - rejoining);
        return Enumerable.Repeat("an unidentified replication client", others);
    }
}
