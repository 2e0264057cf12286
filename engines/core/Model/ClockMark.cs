namespace Ham4Db.Core.Model;

/// <summary>How a process's wall clock was set at one moment. Two marks of one monotonic clock reveal a clock step.</summary>
/// <param name="Process">Identifies the process.</param>
/// <param name="Offset">The wall clock minus the monotonic clock.</param>
public sealed record ClockMark(string Process, TimeSpan Offset)
{
    // Smaller differences come from reading the two clocks one after the other.
    private static readonly TimeSpan SmallestStep = TimeSpan.FromMilliseconds(250);

    /// <summary>Identifies the host's boot, whose processes share a monotonic clock; null if unknown.</summary>
    public string? Boot { get; init; }

    /// <summary>How far the wall clock was stepped since an earlier mark; zero if that cannot be known.</summary>
    public TimeSpan StepSince(ClockMark? earlier)
    {
        var isSameClock = earlier?.Process == Process || (Boot is not null && earlier?.Boot == Boot);
        var step = isSameClock ? Offset - earlier!.Offset : TimeSpan.Zero;
        return step.Duration() < SmallestStep ? TimeSpan.Zero : step;
    }

    /// <summary>The member with its times moved onto this clock, so that they can be compared with new ones.</summary>
    public ClusterMember Align(ClusterMember member)
    {
        var step = StepSince(member.Clock);
        if (step == TimeSpan.Zero)
        {
            return member;
        }

        return member with
        {
            Clock = this,
            Snapshot = member.Snapshot with { SeenAt = member.Snapshot.SeenAt + step },
            LastChecked = member.LastChecked + step,
            StartedAfter = member.StartedAfter + step,
            DownSince = member.DownSince + step,
            WasDownSince = member.WasDownSince + step,
            BinlogPositionUnchangedSince = member.BinlogPositionUnchangedSince + step,
        };
    }
}
