using System.Text.RegularExpressions;
using Ham4Db.Agent.Protocol;
using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;

namespace Ham4Db.Engines.OpenGauss.Probing;

/// <summary>Builds a snapshot from an agent's description of its instance.</summary>
internal sealed class SnapshotBuilder(
    OpenGaussEngineOptions options,
    InstanceKey key,
    Instance instance,
    InstanceMemory memory
)
{
    private static readonly TimeSpan PatternTimeout = TimeSpan.FromSeconds(1);

    private readonly StandbyNames _waited = StandbyNames.Parse(instance.SynchronousStandbyNames);
    private readonly CommitRules _commits = new(instance.CommitSettings);
    private readonly Neighbours _neighbours = new(key, memory.Members);
    private readonly ServerState _state = AgentStatus.StateOf(instance);

    // What was fenced is down, or about to be: it has no part in replication until it has rejoined.
    private readonly bool _isStandby = AgentStatus.IsStandby(instance) && !instance.Fenced;

    private bool IsWritable =>
        AgentStatus.IsPrimary(instance)
        && !(instance.HasReadOnly && instance.ReadOnly)
        && instance.Process is { Alive: true };

    private bool IsLockedOut => instance is { ConnectionMode: ConnectionMode.ConnectionProhibit, Receiver: null };

    private ulong Replayed => Position(instance.Positions is { HasReplayed: true } p ? p.Replayed : 0);

    private ulong Received =>
        Math.Max(Replayed, Position(instance.Positions is { HasReceived: true } p ? p.Received : 0));

    private ulong Written => Position(instance.Positions is { HasWritten: true } p ? p.Written : 0);

    /// <summary>Builds it.</summary>
    public InstanceSnapshot Build(DateTimeOffset seenAt, TimeSpan duration)
    {
        var replication = Replication();
        return new InstanceSnapshot
        {
            Key = key,
            SeenAt = seenAt,
            ServerId = instance.SystemIdentifier,
            Flavor = ServerFlavor.OpenGauss,
            Version = AgentStatus.Clean(instance.Version),
            VersionComment =
                $"openGauss, by agent {AgentStatus.Clean(instance.AgentVersion)}{(instance.Dialect.Length > 0 ? $" ({AgentStatus.Clean(instance.Dialect)})" : "")}",
            DataDirectory = memory.DataDirectory,
            StartedAt = instance.HasUptimeSeconds
                ? DateTimeOffset.FromUnixTimeSeconds((instance.CollectedAtUnixMs / 1000) - instance.UptimeSeconds)
                : null,
            UptimeSeconds = instance.HasUptimeSeconds ? instance.UptimeSeconds : 0,
            IsReadOnly = !IsWritable,
            IsSuperReadOnly = !AgentStatus.IsPrimary(instance),
            LogBin = true,
            LogReplicaUpdates = true,
            BinlogPosition = _isStandby ? BinlogCoordinates.None : Coordinates(Written),
            GtidKind = GtidKind.Wal,
            ExecutedGtidSet = instance.Fenced ? "" : Wal(_isStandby ? Replayed : Written),
            Replication = replication,
            Replicas =
            [
                .. instance.Senders.Select(s => _neighbours.StandbyOf(s.Channel)).OfType<InstanceKey>().Distinct(),
            ],
            ReplicationClients = Clients(),
            OtherMembers = _neighbours.All(),
            SemiSync = SemiSync(),
            Risks = [.. _commits.FindRisks(namesStandbys: _waited.Count > 0)],
            LagSeconds = replication?.LagSeconds,
            DataCenter = Match(options.DataCenterPattern),
            Region = Match(options.RegionPattern),
            Environment = Match(options.PhysicalEnvironmentPattern),
            InstanceAlias = AgentStatus.Clean(instance.NodeName),
            ClusterAlias = AgentStatus.Clean(instance.ClusterName),
            ReplicationCredentialsAvailable = _isStandby,
            Condition = new ServerCondition
            {
                State = _state,
                Role = AgentStatus.Clean(instance.RoleText),
                Words =
                    AgentStatus.Describe(instance)
                    + (instance.LoginProblem.Length > 0 ? $". {AgentStatus.Clean(instance.LoginProblem)}" : ""),
                Timeline = instance.Timeline,
                IsRefused = AgentStatus.IsRefused(instance),
                IsRestored = instance.Restored,
                RejoiningAt =
                    instance is { Fenced: true, Answers: true, HalfBuilt: false }
                    && AgentStatus.IsStandby(instance)
                    && Received > 0
                        ? (long)Received
                        : null,
                IsCascade = instance.Role == Role.CascadeStandby,
                ManagedBy = AgentStatus.ManagerOf(instance),
            },
            ProbeDuration = duration,
        };
    }

    // An instance that does not answer its agent, or is not running normally, lists no senders whether it has any or not.
    private List<ReplicationClient>? Clients()
    {
        if (!instance.Answers || _state != ServerState.Normal)
        {
            return null;
        }

        return
        [
            .. instance
                .Senders.Select(sender => _neighbours.StandbyOf(sender.Channel))
                .Order()
                .Select(address => new ReplicationClient { Address = address }),
        ];
    }

    private ReplicationStatus? Replication()
    {
        if (!_isStandby)
        {
            return null;
        }
        var isConnected = instance.Receiver is not null;

        // A restart clears a refusal, so a new one is from the source for which the standby was restarted.
        var refusing = AgentStatus.IsRefused(instance) ? memory.RestartedFor : null;
        var source = _neighbours.SourceOf(instance.Receiver?.Channel)
            ?? refusing
            ?? memory.Source
            ?? _neighbours.GuessPrimary();
        return new ReplicationStatus
        {
            // A disconnected standby with an unknown source is shown as detached, so that it is never treated as a primary.
            Source = source
                ?? new InstanceKey(DatabaseEngine.OpenGauss, InstanceKey.DetachedPrefix + "unknown", key.Port),
            Receiver = Receiver(isConnected),
            Applier = instance.ReplayPaused ? ReplicationThreadState.Stopped : ReplicationThreadState.Running,
            ReceiverError =
                isConnected && _state is ServerState.Normal ? ""
                : IsLockedOut && _state == ServerState.Disconnected ? ""
                : _state == ServerState.Disconnected ? $"error connecting to {source}: {AgentStatus.Describe(instance)}"
                : AgentStatus.Describe(instance),
            RetrievedGtidSet = Wal(Received),
            UsesWal = true,
            LagSeconds =
                Received <= Replayed ? 0
                : instance.HasReplayDelaySeconds ? (long)Math.Clamp(instance.ReplayDelaySeconds, 0, int.MaxValue)
                : null,
            Read = Coordinates(Received),
            Executed = Coordinates(Replayed),
        };
    }

    // Only one that misses its source is a witness of the source's death; what needs repair says nothing of it.
    private ReplicationThreadState Receiver(bool isConnected) =>
        _state switch
        {
            _ when IsLockedOut => ReplicationThreadState.Stopped,
            ServerState.Normal when isConnected => ReplicationThreadState.Running,
            ServerState.Disconnected => ReplicationThreadState.Other,
            _ => isConnected && _state is ServerState.Unknown or ServerState.Normal
                ? ReplicationThreadState.Other
                : ReplicationThreadState.Stopped,
        };

    private SemiSyncStatus SemiSync()
    {
        // A server in the role Normal ignores synchronous_standby_names.
        var isSource = _waited.Count > 0 && instance.Role == Role.Primary && !_commits.SkipsStandbys;
        return new SemiSyncStatus
        {
            IsAvailable = true,
            SourceEnabled = isSource,
            SourceActive = isSource,
            ReplicaEnabled =
                _isStandby
                && (
                    _waited.Count == 0
                    || memory.Sync is SyncState.SyncSync or SyncState.SyncQuorum or SyncState.SyncMostAvailable
                    || (memory.Sync == SyncState.SyncUnknown && _waited.Includes(instance.NodeName))
                ),
            ReplicaActive = _isStandby && instance.Receiver is not null,
            WaitForReplicaCount = _waited.Count,
            ConnectedReplicas = instance.Senders.Count(s =>
                s.State == StreamState.StreamStreaming
                && s.SyncState is SyncState.SyncSync or SyncState.SyncQuorum or SyncState.SyncMostAvailable
            ),
            GoesOnAlone = memory.GoesOnAlone || _commits.GoesOnAlone,
            SkipsStandbys = _commits.SkipsStandbys,
            IsLossless = _commits.IsLossless,
        };
    }

    private string Match(string pattern) =>
        pattern.Length > 0
        && Regex.Match(key.Host, pattern, RegexOptions.None, PatternTimeout)
            is { Success: true, Groups.Count: > 1 } match
            ? match.Groups[1].Value
            : "";

    private static ulong Position(ulong position) => position <= long.MaxValue ? position : 0;

    // openGauss keeps its timeline when another is promoted, and pg_controldata tells that of a standby late: positions are compared as they are.
    private static string Wal(ulong position) => WalSet.Of([], 1, position).ToString();

    private static BinlogCoordinates Coordinates(ulong position) =>
        position == 0 ? BinlogCoordinates.None : new BinlogCoordinates("wal", (long)position);
}
