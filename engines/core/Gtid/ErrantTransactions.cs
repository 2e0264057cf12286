using Ham4Db.Core.Model;

namespace Ham4Db.Core.Gtid;

/// <summary>Finds transactions that a replica has and its source never had.</summary>
public static class ErrantTransactions
{
    /// <summary>
    /// Errant transactions of an instance, by set arithmetic over the snapshots: executed here, not executed at its source, not received from its source,
    /// and not originated by an ancestor. An ancestor's own transactions are never errant below it: snapshots are not taken at the same moment, and
    /// with semi-synchronous replication a replica may even execute a transaction before the primary commits it.
    /// </summary>
    /// <param name="topology">The cluster.</param>
    /// <param name="key">The instance.</param>
    /// <returns>The transactions, empty for none (also for a primary), null when it cannot be known. For MariaDB, which tells positions only, the newest of each domain.</returns>
    public static string? Find(ClusterTopology topology, InstanceKey key)
    {
        if (!topology.Members.TryGetValue(topology.CanonicalKey(key), out var member))
        {
            return null;
        }
        if (topology.IsPrimary(key))
        {
            return "";
        }
        // What came over a further channel, or through a group, is not in the source and not errant either.
        if (
            topology.SourceOf(key) is not { } source
            || member.Snapshot is not { Replication: { } status, OtherChannels.Count: 0, GroupName.Length: 0 }
        )
        {
            return null;
        }
        if (source.Snapshot.GtidKind != member.Snapshot.GtidKind)
        {
            return null;
        }

        List<InstanceSnapshot> origins = [.. topology.AncestorsOf(key).Select(a => a.Snapshot)];
        // The source replicates from a co-primary in turn and may not have got there yet.
        if (topology.IsCoPrimary(key))
        {
            origins.Add(member.Snapshot);
        }

        return (
            Read(member.Snapshot, member.Snapshot.ExecutedGtidSet),
            Read(source.Snapshot, source.Snapshot.ExecutedGtidSet),
            Read(member.Snapshot, status.RetrievedGtidSet)
        ) switch
        {
            (OracleGtidSet own, OracleGtidSet theirs, OracleGtidSet received) => Find(own, theirs, received, origins),
            (MariaDbGtidSet own, MariaDbGtidSet theirs, MariaDbGtidSet received) => Find(
                own.Subtract(theirs).Subtract(received).Union(Overtaken(own, member.Snapshot, source.Snapshot)),
                origins
            ),
            // Beyond the end of the source's own timeline a replica is only seen later than its source was.
            (WalSet own, WalSet theirs, _) => own.DivergesFrom(theirs) ? own.Subtract(theirs).ToString() : "",
            _ => null,
        };
    }

    /// <summary>
    /// What a demoted primary has and its successor lacks. MariaDB's positions hide what is before them: once the successor has written more,
    /// only its gtid_binlog_state and the position at which it was promoted tell what the old primary wrote alone.
    /// </summary>
    /// <param name="old">The demoted primary.</param>
    /// <param name="successor">Its successor, seen after it.</param>
    /// <param name="promotedAt">What the successor had when it was promoted; empty when unknown.</param>
    public static GtidSet LeftBehind(InstanceSnapshot old, InstanceSnapshot successor, string promotedAt)
    {
        var own = GtidSet.Parse(old.GtidKind, old.ExecutedGtidSet);
        var errant = MissingOn(successor, own).Union(OnRivalTimeline(old, own, successor, promotedAt));
        if (promotedAt.Length == 0 || own is not MariaDbGtidSet position)
        {
            return errant;
        }
        var beyond = (MariaDbGtidSet)position.Subtract(MariaDbGtidSet.Parse(promotedAt));
        var alone = beyond.Subtract(beyond.WithoutServers(new HashSet<long> { old.ServerNumber }));
        // Where both stand at the very same transaction, the successor has it, if only as one without content.
        var shared = GtidSet.Parse(successor.GtidKind, successor.ExecutedGtidSet).Each().ToHashSet();
        return errant.Union(MariaDbGtidSet.Parse(string.Join(',', alone.Each().Where(gtid => !shared.Contains(gtid)))));
    }

    /// <summary>What a replica that missed a failover has executed or received, and the new primary lacks.</summary>
    /// <param name="replica">The replica, which still names the old primary as its source.</param>
    /// <param name="successor">The new primary.</param>
    /// <param name="promotedAt">What the new primary had when it was promoted; empty when unknown.</param>
    public static GtidSet OfAbsentReplica(InstanceSnapshot replica, InstanceSnapshot successor, string promotedAt)
    {
        var held = GtidSet.Parse(replica.GtidKind, replica.ExecutedGtidSet);
        if (GtidSet.TryParse(replica.GtidKind, replica.Replication?.RetrievedGtidSet, out var received))
        {
            held = held.Union(received);
        }

        var errant = MissingOn(successor, held).Union(OnRivalTimeline(replica, held, successor, promotedAt));
        if (promotedAt.Length == 0 || held is not MariaDbGtidSet)
        {
            return errant;
        }

        // The new primary's higher sequence numbers hide what the replica received from the old one after the promotion.
        var beyond = (MariaDbGtidSet)held.Subtract(MariaDbGtidSet.Parse(promotedAt));
        return errant.Union(beyond.WithoutServers(new HashSet<long> { successor.ServerNumber }));
    }

    /// <summary>Whether a demoted primary has nothing any more that its successor lacks; false also when their sets cannot be read.</summary>
    public static bool AreDealtWith(InstanceSnapshot old, InstanceSnapshot successor, string promotedAt) =>
        old.GtidKind == successor.GtidKind
        && Read(old, old.ExecutedGtidSet) is not null
        && Read(successor, successor.ExecutedGtidSet) is not null
        && LeftBehind(old, successor, promotedAt).IsEmpty;

    /// <summary>What the member itself says, else what the snapshots say.</summary>
    internal static string? Of(ClusterTopology topology, ClusterMember member) =>
        member.ErrantGtidSet ?? Find(topology, member.Key);

    static string? Find(OracleGtidSet own, OracleGtidSet theirs, OracleGtidSet received, List<InstanceSnapshot> origins)
    {
        var unexplained = ((OracleGtidSet)own.Subtract(theirs).Subtract(received)).WithoutServers(
            origins.Select(o => o.ServerId)
        );
        return !unexplained.IsEmpty && origins.Any(o => o.ServerId.Length == 0) ? null : unexplained.ToString();
    }

    static string? Find(GtidSet extra, List<InstanceSnapshot> origins)
    {
        var known = origins.Select(o => o.ServerNumber).ToHashSet();
        var unexplained = ((MariaDbGtidSet)extra).WithoutServers(known);
        return !unexplained.IsEmpty && known.Contains(0) ? null : unexplained.ToString();
    }

    // Under gtid_strict_mode a replica's own transaction stops its applier, and a busy source passes its sequence number at once.
    static GtidSet Overtaken(MariaDbGtidSet own, InstanceSnapshot replica, InstanceSnapshot source) =>
        replica.Replication is { ApplierErrorNumber: > 0 } channel
        && source.LogReplicaUpdates
        && Read(source, source.BinlogState) is { IsEmpty: false }
        && Read(replica, channel.AppliedGtidSet) is { IsEmpty: false } applied
            ? own.MissingFromState(source.BinlogState, replica.ServerNumber).Subtract(applied)
            : GtidSet.Empty(own.Kind);

    static GtidSet? Read(InstanceSnapshot snapshot, string text) =>
        GtidSet.TryParse(snapshot.GtidKind, text, out var set) ? set : null;

    /// <summary>The transactions that a server is proven to lack, even where a later MariaDB position hides them.</summary>
    internal static GtidSet MissingOn(InstanceSnapshot successor, GtidSet held)
    {
        var missing = held.Subtract(GtidSet.Parse(successor.GtidKind, successor.ExecutedGtidSet));
        var hasState = successor.LogReplicaUpdates && Read(successor, successor.BinlogState) is not null;
        return held is MariaDbGtidSet position && hasState
            ? missing.Union(position.BeyondState(successor.BinlogState))
            : missing;
    }

    // A site that has missed a failover gives its own promotion the same timeline number, so equal positions can hold
    // different WAL. A standby that has never followed the successor cannot have the successor's.
    static GtidSet OnRivalTimeline(
        InstanceSnapshot standby,
        GtidSet held,
        InstanceSnapshot successor,
        string promotedAt
    ) =>
        standby.Replication is { IsConnected: false, UsesArchive: false } channel
        && channel.Source != successor.Key
        && (held, Read(successor, successor.ExecutedGtidSet), Read(successor, promotedAt))
            is (WalSet own, WalSet theirs, WalSet { IsEmpty: false } shared)
        && own.Timeline == theirs.Timeline
        && own.Timeline > shared.Timeline
            ? own.Subtract(shared)
            : GtidSet.Empty(held.Kind);
}
