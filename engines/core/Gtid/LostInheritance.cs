using Ham4Db.Core.Model;

namespace Ham4Db.Core.Gtid;

/// <summary>
/// A primary that was restored to a state from before its term lacks what its predecessor wrote.
/// <see cref="OlderState"/> looks only for a server's own transactions, and would miss that. Pure.
/// </summary>
public static class LostInheritance
{
    /// <summary>What a primary lacks of the transactions that its term has inherited; empty for nothing.</summary>
    /// <remarks>The loss ends when no member is ahead, as after pg_upgrade or a restore of the whole cluster.</remarks>
    public static string Find(ClusterMember primary, IEnumerable<ClusterMember> members, string inherited)
    {
        var now = primary.Snapshot;
        if (FindLostTimelines(now, inherited) is { Length: > 0 } timelines)
        {
            return members.Any(other => OlderState.IsOnLaterTimeline(other.Snapshot, now)) ? timelines : "";
        }

        return
            primary is { Key.Engine: DatabaseEngine.MySql, RestartedReadOnly: true, LostAtRestart: "" }
            && members
                .SelectMany(other => OlderState.SetsOf(other.Snapshot))
                .Any(set => FindMissing(now, set).Length > 0)
            ? FindMissing(now, inherited)
            : "";
    }

    /// <summary>What a PostgreSQL primary lacks if it is on an earlier timeline than its term has inherited; otherwise empty.</summary>
    /// <remarks>It is then a copy from an earlier term of its own, whose positions and transaction IDs prove nothing.</remarks>
    public static string FindLostTimelines(InstanceSnapshot primary, string inherited) =>
        primary is { Key.Engine: DatabaseEngine.PostgreSql, Replication: null }
        && GtidSet.TryParse(GtidKind.Wal, inherited, out var wanted)
        && GtidSet.TryParse(GtidKind.Wal, primary.ExecutedGtidSet, out var held)
        && (held, wanted) is (WalSet { IsEmpty: false } own, WalSet owed)
        && own.Timeline < owed.Timeline
        // A fenced primary is in recovery, where it can report the timeline of its last checkpoint.
        && (!primary.IsSuperReadOnly || own.End < owed.End)
        // A point-in-time recovery is deliberate, and leaves the common history before its own timeline.
        && owed.Subtract(own) is WalSet lost
        && lost.Start?.Timeline >= own.Timeline
            ? lost.ToString()
            : "";

    /// <summary>Whether the loss of a primary is the one of <see cref="FindLostTimelines"/>.</summary>
    public static bool IsFromEarlierTerm(ClusterMember primary) =>
        primary.LostAtRestart.Length > 0
        && primary.LostAtRestart == FindLostTimelines(primary.Snapshot, primary.InheritedGtidSet);

    /// <summary>Whether a standby has what such a primary lost. It refuses that primary, so its WAL is intact.</summary>
    public static bool HasLostTimeline(ClusterMember primary, InstanceSnapshot standby) =>
        IsFromEarlierTerm(primary) && OlderState.IsOnLaterTimeline(standby, primary.Snapshot);

    private static string FindMissing(InstanceSnapshot server, string transactions) =>
        GtidSet.TryParse(server.GtidKind, transactions, out var wanted)
        && GtidSet.TryParse(server.GtidKind, server.ExecutedGtidSet, out var held)
            ? wanted.Subtract(held).ToString()!
            : "";
}
