using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Monitoring;

/// <summary>One uninterrupted period in which a source has not answered pings. All times are monotonic.</summary>
/// <param name="since">When the first unanswered ping was sent.</param>
public sealed class OutageState(DateTimeOffset since)
{
    // A dying process closes all of its connections together. A rejecting firewall leaves idle connections open.
    private static readonly TimeSpan ReplicasNoticeWithin = TimeSpan.FromMilliseconds(1200);

    private static readonly TimeSpan LongSilence = TimeSpan.FromSeconds(3);

    // A snapshot is this old between two regular probes anyway.
    private static readonly TimeSpan UsualProbeAge = TimeSpan.FromSeconds(5);

    private DateTimeOffset? _toleranceRestartedAt;
    private DateTimeOffset? _closedSince;
    private DateTimeOffset? _heardAt;
    private DateTimeOffset? _sharedSince;
    private int _silentPrimaries;
    private Dictionary<InstanceKey, BinlogCoordinates> _received = [];
    private bool _isReportedDown;
    private bool _isTotal;
    private bool _haveReplicasOutlasted;

    /// <summary>When the first unanswered ping was sent.</summary>
    public DateTimeOffset Since => since;

    /// <summary>When a manager or replica last heard from the source. The tolerance counts from here.</summary>
    public DateTimeOffset QuietSince => _toleranceRestartedAt ?? since;

    /// <summary>Replicas heard from the source long after it had stopped answering this manager.</summary>
    public bool RanUnseen { get; private set; }

    /// <summary>Other primaries were silent with it for longer than a few missed pings, even if they are back now.</summary>
    public bool WasShared { get; private set; }

    /// <summary>For a time, no member of the cluster responded.</summary>
    public bool WasTotal { get; private set; }

    /// <summary>The server announced a shutdown or a recovery during this outage.</summary>
    public bool IsRestarting { get; private set; }

    /// <summary>Its host closes our connections, and nothing suggests that a firewall does so.</summary>
    public bool IsProcessDown => _closedSince is not null && (_isReportedDown || IsRestarting || !LooksLikeFirewall);

    // After a long silence the replicas have timed out, and can no longer tell a refusing firewall from a dead process.
    private bool LooksLikeFirewall => _haveReplicasOutlasted || _closedSince - since > LongSilence;

    /// <summary>Its agent has just said that its process is gone.</summary>
    public bool IsConfirmedDown { get; set; }

    /// <summary>It was its cluster's primary at some time in this outage, so it counts among the silent primaries.</summary>
    public bool WasPrimary { get; set; }

    /// <summary>The other managers that reached it when the shared store was last read.</summary>
    public IReadOnlyList<string> ReachedBy { get; set; } = [];

    /// <summary>How long it was silent before its host began to close our connections.</summary>
    public TimeSpan MeasureSilence(DateTimeOffset now) => (_closedSince ?? now) - since;

    /// <summary>Records why a ping failed.</summary>
    public void Note(ProbeFailure failure, DateTimeOffset now)
    {
        IsRestarting |= failure.IsRestarting;
        _isReportedDown = failure.IsDown;
        var isClosed =
            failure
            is { IsDown: true }
                or { Kind: ProbeFailureKind.Refused or ProbeFailureKind.Disconnected, IsOfAgent: false };
        _closedSince = isClosed ? _closedSince ?? now : null;
    }

    /// <summary>Records whether any other member responds. After a total outage, all of them get time to return.</summary>
    public void NoteMembers(bool isAnyResponding, DateTimeOffset now)
    {
        if (_isTotal && isAnyResponding)
        {
            _toleranceRestartedAt = now;
            WasTotal = true;
        }

        _isTotal = !isAnyResponding;
    }

    /// <summary>Records that replicas still called themselves connected.</summary>
    public void NoteReplicasConnected(DateTimeOffset now) =>
        _haveReplicasOutlasted |= now - _closedSince >= ReplicasNoticeWithin;

    /// <summary>Records that a replica has heard from the source, which is therefore silent only toward this manager.</summary>
    public void NoteHeard(DateTimeOffset now)
    {
        // A server that is shutting down still serves its replicas, but accepts no client that could change its settings.
        var isShuttingDown = IsRestarting && _closedSince is not null;
        RanUnseen |= !isShuttingDown && now - since > UsualProbeAge;
        _heardAt = now;
        _toleranceRestartedAt = now;
    }

    /// <summary>Compares what connected replicas have received with their previous probe in this outage.</summary>
    public void NoteReceived(IEnumerable<ClusterMember> replicas, DateTimeOffset now)
    {
        var received = replicas
            .Where(r => r is { IsLastCheckValid: true, Snapshot.Replication.IsConnected: true })
            .ToDictionary(r => r.Key, r => r.Snapshot.Replication!.Read);
        var hasMoved = received.Any(pair => _received.TryGetValue(pair.Key, out var before) && before != pair.Value);

        // A source that had been serving its replicas all through our outage has only now failed for them.
        var hasJustLostReplicas = _heardAt is not null && _received.Count > 0 && received.Count == 0;
        if (hasMoved || hasJustLostReplicas)
        {
            NoteHeard(now);
        }

        _received = received;
    }

    /// <summary>
    /// Records how many primaries are silent together. When one returns, the network is healing and the others are
    /// about to follow, so their tolerance starts again.
    /// </summary>
    public void NoteSilentPrimaries(int count, DateTimeOffset now)
    {
        if (count < _silentPrimaries)
        {
            _toleranceRestartedAt = now;
        }

        _sharedSince = count > 1 ? _sharedSince ?? now : null;
        WasShared |= now - _sharedSince > LongSilence;
        _silentPrimaries = count;
    }
}
