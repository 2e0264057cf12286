using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>A member, to be compared with how it was last written. Most have moved on in their logs, and that is seen without making text of them.</summary>
public sealed class StoredMember(ClusterMember member)
{
    /// <summary>The member.</summary>
    public ClusterMember Member => member;

    // Without what changes with every probe and means nothing.
    private string Text =>
        field ??= FleetJson.Write(
            member with
            {
                LastChecked = default,
                Clock = null,
                Snapshot = member.Snapshot with { SeenAt = default, UptimeSeconds = 0, ProbeDuration = default },
            }
        );

    /// <summary>Whether its row would say the same as that of <paramref name="written"/>.</summary>
    public bool IsSameAs(StoredMember? written) =>
        written is { Member.Snapshot: var before }
        && before.BinlogPosition == member.Snapshot.BinlogPosition
        && before.ExecutedGtidSet == member.Snapshot.ExecutedGtidSet
        && written.Text == Text;
}
