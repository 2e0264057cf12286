using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>A member, to be compared with how it was last written. Most have moved on in their logs, and that is seen without making text of them.</summary>
public sealed class StoredMember(ClusterMember member)
{
    // After the store's own failover, a member's positions are at most this old until its monitor writes them again.
    private static readonly TimeSpan ReplicateEvery = TimeSpan.FromMinutes(5);

    // When the row was last written to the store's replicas; null if this version was.
    private DateTimeOffset? _replicatedAt;

    /// <summary>The member.</summary>
    public ClusterMember Member => member;

    /// <summary>Whether the store's replicas need not get this version.</summary>
    public bool IsProgressOnly => _replicatedAt is not null;

    private string Text => field ??= TextOf(member);

    private string TextWithoutProgress => field ??= TextOf(WithoutProgress(member));

    /// <summary>Whether its row would say the same as that of <paramref name="written"/>.</summary>
    public bool IsSameAs(StoredMember? written) =>
        written is { Member.Snapshot: var before }
        && before.BinlogPosition == member.Snapshot.BinlogPosition
        && before.ExecutedGtidSet == member.Snapshot.ExecutedGtidSet
        && written.Text == Text
        && (written._replicatedAt is not { } at || IsRecent(at));

    /// <summary>Sets <see cref="IsProgressOnly"/> if the member has only advanced in its log since <paramref name="written"/>.</summary>
    public void CompareProgress(StoredMember? written)
    {
        var replicatedAt = written?._replicatedAt ?? written?.Member.LastChecked;
        if (replicatedAt is { } at && IsRecent(at) && written!.TextWithoutProgress == TextWithoutProgress)
        {
            _replicatedAt = at;
        }
    }

    // Without what changes with every probe and means nothing.
    private static string TextOf(ClusterMember member) =>
        FleetJson.Write(
            member with
            {
                LastChecked = default,
                Clock = null,
                Snapshot = member.Snapshot with { SeenAt = default, UptimeSeconds = 0, ProbeDuration = default },
            }
        );

    private static ClusterMember WithoutProgress(ClusterMember member) =>
        member with
        {
            BinlogPositionUnchangedSince = null,
            Snapshot = member.Snapshot with
            {
                BinlogPosition = default,
                ExecutedGtidSet = "",
                BinlogState = "",
                LagSeconds = null,
                XidMark = member.Snapshot.IsReplica ? null : member.Snapshot.XidMark,
                Replication = member.Snapshot.Replication is { } replication ? WithoutProgress(replication) : null,
            },
        };

    private static ReplicationStatus WithoutProgress(ReplicationStatus replication) =>
        replication with
        {
            Read = default,
            Executed = default,
            RelayLog = default,
            RetrievedGtidSet = "",
            AppliedGtidSet = "",
            LagSeconds = null,
        };

    private bool IsRecent(DateTimeOffset at) => (member.LastChecked - at).Duration() < ReplicateEvery;
}
