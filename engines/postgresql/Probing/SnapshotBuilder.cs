using System.Globalization;
using System.Text.RegularExpressions;
using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;

namespace Ham4Db.Engines.PostgreSql.Probing;

/// <summary>Makes a snapshot of a probe's answers.</summary>
internal sealed class SnapshotBuilder(
    PostgreSqlEngineOptions options,
    InstanceKey key,
    ServerFacts facts,
    Beginning? beginning,
    string?[]? receiver,
    IReadOnlyList<Sender> senders,
    IReadOnlyList<string> commandLine
)
{
    private static readonly TimeSpan PatternTimeout = TimeSpan.FromSeconds(1);

    private readonly StandbyNames _waited = StandbyNames.Parse(facts.SynchronousStandbyNames);

    /// <summary>Builds it.</summary>
    /// <param name="timeline">The timeline that the server is on; 0 when that cannot be told.</param>
    /// <param name="history">Where the earlier timelines were left; null when that cannot be read.</param>
    /// <param name="seenAt">When the server answered.</param>
    /// <param name="duration">How long the probe took.</param>
    public InstanceSnapshot Build(
        uint timeline,
        IReadOnlyList<(uint Timeline, ulong End)>? history,
        DateTimeOffset seenAt,
        TimeSpan duration
    )
    {
        var isKnown = timeline > 0 && history is not null;
        var replication = Replication(isKnown ? Wal(history!, timeline, Math.Max(facts.Received, facts.Replayed)) : "");
        return new InstanceSnapshot
        {
            Key = key,
            SeenAt = seenAt,
            ServerId = facts.SystemIdentifier,
            ReportedHost = "",
            Flavor = ServerFlavor.PostgreSql,
            Version = facts.Version.Split(' ')[0],
            VersionComment = facts.VersionComment,
            DataDirectory = facts.DataDirectory,
            StartedAt = facts.StartedAt,
            UptimeSeconds = facts.UptimeSeconds,
            IsReadOnly = facts.IsInRecovery || facts.IsDefaultReadOnly,
            WriteBarrier = WriteBarrier(),
            IsSuperReadOnly = facts.IsInRecovery,
            LogBin = true,
            LogReplicaUpdates = true,
            BinlogPosition = facts.IsInRecovery ? BinlogCoordinates.None : Coordinates(timeline, facts.Flushed),
            GtidKind = isKnown ? GtidKind.Wal : GtidKind.None,
            ExecutedGtidSet = isKnown
                ? Wal(history!, timeline, facts.IsInRecovery ? facts.Replayed : facts.Flushed)
                : "",
            Replication = replication,
            Replicas = Replicas(),
            ReplicationClients = Clients(),
            SemiSync = SemiSync(timelineStart: history is [.., var last] ? last.End : 0),
            XidMark = Mark(),
            StandbyLimits = facts.StandbyLimits,
            StartPosition = beginning is null
                ? BinlogCoordinates.None
                : Coordinates(beginning.Timeline, beginning.Position),
            LagSeconds = replication?.LagSeconds,
            DataCenter = Match(options.DataCenterPattern),
            Region = Match(options.RegionPattern),
            Environment = Match(options.PhysicalEnvironmentPattern),
            InstanceAlias = facts.ClusterName,
            ReplicationCredentialsAvailable = facts.PrimaryConnInfo.User.Length > 0,
            ProbeDuration = duration,
        };
    }

    private bool IsFixed(string setting) => !facts.AllowsAlterSystem || commandLine.Contains(setting);

    private string WriteBarrier() =>
        facts switch
        {
            { AreCommitsBlocked: true, IsInRecovery: false, IsDefaultReadOnly: false } =>
                "The fence in synchronous_standby_names",
            { IsDefaultReadOnly: true } when IsFixed("default_transaction_read_only") =>
                "default_transaction_read_only",
            _ => "",
        };

    private XidMark? Mark() =>
        facts switch
        {
            { IsInRecovery: true, ReplayedXid: { } xid, ReplayedAt: { } at } => new XidMark(xid, at),
            { IsInRecovery: false } when beginning is { Xid: { } xid } => new XidMark(xid, beginning.StartedAt),
            _ => null,
        };

    private ReplicationStatus? Replication(string received)
    {
        var source = facts.PrimaryConnInfo;
        // A primary keeps the settings of its days as a standby; they mean nothing there.
        if (!facts.IsInRecovery || !(source.HasSource || facts.IsStreaming))
        {
            return null;
        }
        var isConnected = receiver is ["streaming", ..];
        var isStopped = source.IsStopped || source.Source.IsDetached;
        var cause = facts.Startup.Obstacle() ?? "the server's log says why";
        return new ReplicationStatus
        {
            Source = facts.Source,
            User = source.User,
            Receiver =
                isConnected ? ReplicationThreadState.Running
                : isStopped ? ReplicationThreadState.Stopped
                : ReplicationThreadState.Other,
            Applier = facts.IsReplayPaused ? ReplicationThreadState.Stopped : ReplicationThreadState.Running,
            ReceiverError =
                isConnected || isStopped
                    ? ""
                    : $"error connecting to {source.Source}: the WAL receiver is not streaming; {cause}",
            ApplierError = facts.ReplayError,
            IsSourceFixed = IsFixed("primary_conninfo"),
            IsTimelineFixed = !facts.FollowsLatestTimeline,
            HasOtherPassword = source.HasOtherPassword(options.ReplicationAccount()),
            UsesArchive = facts.HasArchive,
            RetrievedGtidSet = received,
            UsesWal = true,
            LagSeconds = facts.Received <= facts.Replayed ? 0 : facts.SecondsSinceReplayedCommit,
            AwaitsDelay = !isConnected && !isStopped && facts.Startup == StartupState.Delayed,
            DelaySeconds = facts.ApplyDelaySeconds,
            UsesTls = source.SslMode is "require" or "verify-ca" or "verify-full",
            Read = Coordinates(0, facts.Received),
            Executed = Coordinates(0, facts.Replayed),
        };
    }

    // A standby that calls itself by an address is found there; else it is expected where its connection comes from, on this server's port.
    private List<InstanceKey> Replicas() =>
        [
            .. senders
                .Where(s => s.IsStandby)
                .Select(s => AddressOf(s.Name) ?? new InstanceKey(DatabaseEngine.PostgreSql, s.Host, key.Port))
                .Where(replica => replica.IsValid && replica != key)
                .Distinct(),
        ];

    // Sorted, so that the stored row changes only when the clients do. A subscriber matters only if it acknowledges.
    private List<ReplicationClient>? Clients()
    {
        if (senders.Any(sender => sender.IsHidden))
        {
            return null;
        }

        return
        [
            .. senders
                .Where(sender => sender.IsPhysical || sender.IsWaitedFor)
                .Select(sender => new ReplicationClient
                {
                    Address = sender.IsPhysical ? AddressOf(sender.Name) : null,
                    Name = sender.Name,
                    Host = sender.Host,
                    // A standby that has just connected has not reported a replay position either.
                    IsTool = !sender.IsPhysical || sender is { IsStreaming: true, IsStandby: false },
                    Acknowledges = sender.IsWaitedFor,
                })
                .OrderBy(client => client.Name, StringComparer.Ordinal)
                .ThenBy(client => client.Host, StringComparer.Ordinal),
        ];
    }

    private static InstanceKey? AddressOf(string name) =>
        name.LastIndexOf(':') > 0 && InstanceKey.TryParse(name, DatabaseEngine.PostgreSql, 0, out var address)
            ? address
            : null;

    private SemiSyncStatus SemiSync(ulong timelineStart)
    {
        var waits = _waited.Count > 0 && facts.SynchronousCommit is not ("off" or "local");
        return new SemiSyncStatus
        {
            IsAvailable = true,
            SourceEnabled = waits && !facts.IsInRecovery,
            SourceActive = waits && !facts.IsInRecovery,
            // A standby's own list is not in force. SynchronousStandbys applies that of its source.
            ReplicaEnabled = facts.IsInRecovery,
            ReplicaActive = facts.IsInRecovery && receiver is ["streaming", ..],
            WaitForReplicaCount = _waited.Count,
            // A standby that stays on an older timeline streams for a moment, again and again, and acknowledges nothing.
            ConnectedReplicas = senders.Count(s =>
                s is { IsStandby: true, IsStreaming: true, IsWaitedFor: true } && s.Sent > timelineStart
            ),
            FixedStandbyNames = IsFixed("synchronous_standby_names") ? facts.SynchronousStandbyNames : null,
            GoesOnAlone = waits && facts.HasAsynchronousWriters,
            WaitingCommit = facts.WaitingCommit,
            SkipsStandbys = facts.SynchronousCommit is "off" or "local",
            IsLossless = facts.SynchronousCommit is "on" or "remote_apply",
            WaitsForReplay = facts.SynchronousCommit == "remote_apply",
            StandbyName = facts.IsInRecovery ? facts.StandbyName : "",
            SynchronousStandbyNames = facts.IsInRecovery ? "" : facts.SynchronousStandbyNames,
        };
    }

    private string Match(string pattern) =>
        pattern.Length > 0
        && Regex.Match(key.Host, pattern, RegexOptions.None, PatternTimeout)
            is { Success: true, Groups.Count: > 1 } match
            ? match.Groups[1].Value
            : "";

    private static string Wal(IReadOnlyList<(uint Timeline, ulong End)> history, uint timeline, ulong position) =>
        WalSet.Of(history, timeline, position).ToString();

    // The timeline stands where MySQL has the file: together they are the place.
    private static BinlogCoordinates Coordinates(uint timeline, ulong position) =>
        position == 0
            ? BinlogCoordinates.None
            : new BinlogCoordinates(
                timeline == 0 ? "wal" : timeline.ToString("X8", CultureInfo.InvariantCulture),
                (long)position
            );
}
