using Ham4Db.Core.Model;

namespace Ham4Db.Core.Gtid;

/// <summary>
/// Servers that start from an older state of themselves: a copy was restored, or a power cut took the end of the binary log. They lack transactions of their own that others have,
/// and hand out the same GTIDs a second time as soon as they take writes: from then on both sets look alike, and the rows differ.
/// </summary>
public static class OlderState
{
    // A server that was shut down in order starts where the record of that begins, and its standbys have the record.
    const ulong ShutdownRecord = 200;
    const ulong WalPage = 8192;
    const string XidPrefix = "xid ";

    /// <summary>What a server wrote itself in an earlier life and lacks now.</summary>
    /// <param name="now">The server.</param>
    /// <param name="known">Sets of those that were seen before it started, its own among them.</param>
    /// <returns>The transactions; empty for none, and where sets cannot be read.</returns>
    public static string Lost(InstanceSnapshot now, IEnumerable<string> known)
    {
        if (
            now.GtidKind is not (GtidKind.Oracle or GtidKind.MariaDb)
            || !GtidSet.TryParse(now.GtidKind, now.ExecutedGtidSet, out var held)
        )
        {
            return "";
        }
        var before = GtidSet.Empty(now.GtidKind);
        foreach (var text in known)
        {
            if (GtidSet.TryParse(now.GtidKind, text, out var set))
            {
                before = before.Union(set);
            }
        }
        return OwnOf(now, before.Subtract(held)).ToString()!;
    }

    /// <summary>What a server has executed, and what it has received. A relay log can hold the only copy of a commit.</summary>
    public static IEnumerable<string> SetsOf(InstanceSnapshot server) =>
        [server.ExecutedGtidSet, server.Replication?.RetrievedGtidSet ?? ""];

    /// <summary>Whether a primary is known to lack transactions of its own that it had before or that a replica has.</summary>
    /// <param name="topology">The cluster.</param>
    /// <param name="primary">The primary.</param>
    /// <param name="failed">During a failover, the server process that failed.</param>
    public static bool HasLostTransactions(
        ClusterTopology topology,
        ClusterMember primary,
        FailedProcess? failed = null
    )
    {
        var now = primary.Snapshot;
        var replicas = topology.DescendantsOf(primary.Key).Select(m => m.Snapshot).ToList();

        // A standby can stream from a quickly restarted primary before it is cut off, so its position now proves nothing.
        var startedBehind =
            failed is not null
            && now.StartedAt != failed.StartedAt
            && failed.Sent > now.StartPosition.Position + (long)ShutdownRecord;

        // The replicas of a writable primary can have transactions that it is still committing. One that no longer
        // responds may have become writable after its snapshot.
        var isClosed = primary.IsLastCheckValid && now.IsReadOnly;

        // A primary that restarts as a replica is presumed restored, except on openGauss, whose boot script can cause that.
        var isRestored = primary is { BeforeReverting: not null, Key.Engine: not DatabaseEngine.OpenGauss };
        return isRestored
            || now.Condition is { IsRestored: true }
            || primary.LostAtRestart.Length > 0
            || (isClosed && Lost(now, replicas.SelectMany(SetsOf)).Length > 0)
            || replicas.Exists(replica => IsBehind(now, replica, startedBehind && IsCutOff(replica)))
            || (isClosed && replicas.Exists(replica => HasMoreThanFenced(now, replica)));

        static bool IsCutOff(InstanceSnapshot replica) =>
            replica.Replication?.Receiver == ReplicationThreadState.Stopped;
    }

    /// <summary>Whether a PostgreSQL primary started without WAL of its own that a standby has replayed or received.</summary>
    /// <param name="primary">The primary.</param>
    /// <param name="standby">The standby.</param>
    /// <param name="receivedBeforeStart">The standby has streamed nothing from the primary's present process.</param>
    public static bool IsBehind(InstanceSnapshot primary, InstanceSnapshot standby, bool receivedBeforeStart) =>
        LacksWhatHas(primary, standby) || (receivedBeforeStart && HasReceivedBeyondStart(primary, standby));

    /// <summary>
    /// Whether a standby at the end of its replay may have replayed archived WAL in place of what it received. PostgreSQL
    /// prefers the archive to pg_wal, and a primary with an older state archives other WAL under the same names.
    /// </summary>
    public static bool MayHaveRestoredOtherWal(InstanceSnapshot standby) =>
        standby.Replication is { UsesArchive: true } status && status.Executed != status.Read;

    /// <summary>Transactions that a former primary wrote after it had come back with an older state: they have the GTIDs of others that its successor has.</summary>
    /// <param name="now">The former primary.</param>
    /// <param name="beganWith">What it had when it started.</param>
    /// <param name="promotedAt">What its successor had when it was promoted.</param>
    /// <returns>The transactions; empty for none, and where sets cannot be read.</returns>
    public static string UsedAgain(InstanceSnapshot now, string beganWith, string promotedAt)
    {
        if (
            now.GtidKind is not (GtidKind.Oracle or GtidKind.MariaDb)
            || !GtidSet.TryParse(now.GtidKind, now.ExecutedGtidSet, out var held)
            || !GtidSet.TryParse(now.GtidKind, beganWith, out var began)
            || !GtidSet.TryParse(now.GtidKind, promotedAt, out var promoted)
        )
        {
            return "";
        }
        var written = OwnOf(now, held.Subtract(began));
        var lost = OwnOf(now, promoted.Subtract(began));
        return lost.IsEmpty ? "" : written.ToString()!;
    }

    /// <summary>
    /// <see cref="UsedAgain"/> for a server that was restored without its binary logs, as from a physical backup.
    /// Whatever its new log holds was written since.
    /// </summary>
    /// <param name="now">The former primary.</param>
    /// <param name="logBeginning">What that log begins with. On MySQL, it omits the restored transactions.</param>
    /// <param name="promotedAt">What its successor had when it was promoted.</param>
    public static string UsedAgainAfterReset(InstanceSnapshot now, string logBeginning, string promotedAt) =>
        now.GtidKind == GtidKind.MariaDb
            ? UsedAgain(now with { ExecutedGtidSet = now.BinlogState }, logBeginning, promotedAt)
            : UsedAgain(now, now.PurgedGtidSet, promotedAt);

    /// <summary>Whether a former primary started without transactions of its own, and has not fetched them since.</summary>
    /// <param name="now">The former primary.</param>
    /// <param name="beganWith">What it had when it started.</param>
    /// <param name="promotedAt">What its successor had when it was promoted.</param>
    /// <param name="loggedByPrimary">The primary's <see cref="InstanceSnapshot.BinlogState"/>.</param>
    public static bool StillLacksOwn(
        InstanceSnapshot now,
        string beganWith,
        string promotedAt,
        string loggedByPrimary = ""
    )
    {
        // A MariaDB position hides earlier primaries. A rebuilt server's log says nothing about a domain that it lacks.
        var origins = beganWith.Split(',').Select(gtid => $"{gtid.Split('-')[0]}-{now.ServerNumber}-").ToList();
        var logged = loggedByPrimary
            .Split(',')
            .Where(gtid => origins.Exists(origin => gtid.StartsWith(origin, StringComparison.Ordinal)));
        var started = now with { ExecutedGtidSet = beganWith };
        string[] lost = [Lost(started, [promotedAt]), Lost(started, logged)];

        // A MariaDB position moves past the transactions that were skipped, but the binary log's state does not.
        var own =
            now.GtidKind == GtidKind.MariaDb
                ? string.Join(
                    ',',
                    now.BinlogState.Split(',')
                        .Where(gtid => gtid.Contains($"-{now.ServerNumber}-", StringComparison.Ordinal))
                )
                : now.ExecutedGtidSet;
        return Lost(now with { ExecutedGtidSet = own }, lost).Length > 0;
    }

    /// <summary>
    /// Whether a PostgreSQL primary lacks transactions of its own that a standby has: with numbers that were free when the primary started, and ended before that.
    /// Positions do not tell: what the primary writes now goes past those of its standbys within a moment.
    /// </summary>
    public static bool LacksWhatHas(InstanceSnapshot primary, InstanceSnapshot standby) =>
        primary is { Replication: null, XidMark: { } began }
        && standby is { Replication.UsesWal: true, XidMark: { } ended }
        && standby.ServerId == primary.ServerId
        && ended.Next > began.Next
        && ended.At < began.At
        // Beyond the end of a timeline it has what a failover gave up.
        && TimelineOf(primary) is > 0 and var timeline
        && TimelineOf(standby) == timeline;

    /// <summary>
    /// Whether a standby has received WAL beyond the position at which its primary started. That proves a loss only if
    /// the standby was observed before the start, but it does so even while the standby has not replayed that WAL.
    /// </summary>
    static bool HasReceivedBeyondStart(InstanceSnapshot primary, InstanceSnapshot standby) =>
        primary is { Replication: null, XidMark: not null, StartPosition.IsEmpty: false }
        && standby is { Replication: { UsesWal: true } status }
        && standby.ServerId == primary.ServerId
        && GtidSet.TryParse(standby.GtidKind, status.RetrievedGtidSet, out var set)
        && set is WalSet received
        && received.Timeline == TimelineOf(primary)
        && (ulong)status.Read.Position > (ulong)primary.StartPosition.Position + ShutdownRecord;

    /// <summary>Whether a primary runs on an older state of itself than its replicas had. Of PostgreSQL that is over when all its standbys have been built from it since.</summary>
    public static bool IsSeen(ClusterMember primary, IReadOnlyList<ClusterMember> replicas) =>
        primary.Snapshot.XidMark is null
            ? primary.LostAtRestart.Length > 0
                || primary.Snapshot.Condition is { IsRestored: true }
                || replicas.Any(r => HasMoreThanFenced(primary.Snapshot, r.Snapshot))
            : replicas.Any(r =>
                HasMoreThanFenced(primary.Snapshot, r.Snapshot)
                || LacksWhatHas(primary.Snapshot, r.Snapshot)
                || (primary.LostAtRestart.Length > 0 && MayHaveStartedBefore(r.Snapshot, primary.Snapshot))
            );

    /// <summary>Whether an openGauss primary's snapshot lists the standbys of an earlier process, because it has had none since.</summary>
    public static bool AwaitsFormerStandbys(InstanceSnapshot primary) =>
        primary
            is { Key.Engine: DatabaseEngine.OpenGauss, Replicas: [_, ..], ReplicationClients: [] }
                or { Condition.State: ServerState.Fenced };

    /// <summary>Whether a replica that answers can give back what a primary with an older state lacks.</summary>
    public static bool IsHeir(ClusterMember primary, ClusterMember replica) =>
        replica.IsLastCheckValid
        && (
            primary.Snapshot.XidMark is null
            || HasMoreThanFenced(primary.Snapshot, replica.Snapshot)
            || (LacksWhatHas(primary.Snapshot, replica.Snapshot) && !IsOverwritten(replica.Snapshot))
        );

    /// <summary>
    /// Whether a standby of a primary with an older state has written that one's log over its own: it restarts from its last segment whenever it connects. It has all rows still,
    /// but it does not survive a promotion, which reads the last record again.
    /// </summary>
    public static bool IsOverwritten(InstanceSnapshot standby) =>
        standby is { Replication: { UsesWal: true } status }
        && (status.IsConnected || status.RetrievedGtidSet != standby.ExecutedGtidSet);

    /// <summary>Whether a former primary of PostgreSQL that has started since started with less of its timeline than its successor has: where the two part cannot be told by positions then, and <c>pg_rewind</c> goes by these.</summary>
    public static bool StartedBehind(InstanceSnapshot old, InstanceSnapshot successor) =>
        old.StartPosition is { IsEmpty: false } start
        && GtidSet.TryParse(successor.GtidKind, successor.ExecutedGtidSet, out var has)
        && has is WalSet theirs
        && theirs.EndOf(TimelineOf(old)) is { } fork
        && (ulong)start.Position + ShutdownRecord < fork;

    /// <summary>Whether a PostgreSQL server lacks the new timeline that its promotion in place of a primary would have begun.</summary>
    public static bool IsUnpromotedCopy(InstanceSnapshot server, InstanceSnapshot primary) =>
        server is { Key.Engine: DatabaseEngine.PostgreSql, Replication: null }
        && TimelineOf(server) is > 0 and var timeline
        && timeline <= TimelineOf(primary);

    /// <summary>What a PostgreSQL primary has written since it started.</summary>
    public static string WrittenSinceStart(InstanceSnapshot old) =>
        GtidSet.TryParse(old.GtidKind, old.ExecutedGtidSet, out var set)
        && set is WalSet own
        && own.End > (ulong)old.StartPosition.Position
            ? $"{own.Timeline}:{WalSet.Position((ulong)old.StartPosition.Position)}-{WalSet.Position(own.End)}"
            : "";

    /// <summary>Whether a replica has what a server wrote as a primary, although that server is a replica without it.</summary>
    public static bool HasForgottenPromotion(InstanceSnapshot server, InstanceSnapshot replica) =>
        Lost(server, SetsOf(replica)).Length > 0
        || (TimelineOf(server) is > 0 and var own && TimelineOf(replica) > own);

    /// <summary>Whether a PostgreSQL server has another's system identifier and a later timeline.</summary>
    public static bool IsOnLaterTimeline(InstanceSnapshot server, InstanceSnapshot other) =>
        server.ServerId == other.ServerId && TimelineOf(server) > TimelineOf(other);

    /// <summary>Names the loss of a PostgreSQL primary that started with this as its next transaction ID.</summary>
    public static string DescribeLostXids(long first) => $"{XidPrefix}{first}";

    // A fenced primary starts in recovery and writes nothing, so the end of its WAL is all that it came back with.
    // Unlike a start position, that includes the record of a shutdown. Received WAL can end in a partial record at the
    // end of a page.
    static bool HasMoreThanFenced(InstanceSnapshot primary, InstanceSnapshot standby) =>
        primary is { Key.Engine: DatabaseEngine.PostgreSql, Replication: null, IsSuperReadOnly: true }
        && GtidSet.TryParse(primary.GtidKind, primary.ExecutedGtidSet, out var held)
        && GtidSet.TryParse(standby.GtidKind, standby.Replication?.RetrievedGtidSet ?? "", out var retrieved)
        && (held, retrieved) is (WalSet { End: > 0 } own, WalSet received)
        && received.Timeline == own.Timeline
        && received.End > own.End + (received.End % WalPage == 0 ? ShutdownRecord : 0);

    // Uptimes come in whole seconds.
    static bool MayHaveStartedBefore(InstanceSnapshot standby, InstanceSnapshot primary) =>
        standby.StartedAt is not null && standby.FindStart() < primary.FindStart() + TimeSpan.FromSeconds(1);

    static uint TimelineOf(InstanceSnapshot server) =>
        GtidSet.TryParse(server.GtidKind, server.ExecutedGtidSet, out var set) && set is WalSet wal ? wal.Timeline : 0;

    static GtidSet OwnOf(InstanceSnapshot server, GtidSet set) =>
        set switch
        {
            OracleGtidSet oracle => oracle.Subtract(oracle.WithoutServers([server.ServerId])),
            MariaDbGtidSet mariaDb => mariaDb.Subtract(
                mariaDb.WithoutServers(new HashSet<long> { server.ServerNumber })
            ),
            _ => GtidSet.Empty(set.Kind),
        };
}
