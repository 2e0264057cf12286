using Ham4Db.Core.Health;
using Ham4Db.Core.Pausing;

namespace Ham4Db.Functions.Records;

/// <summary>The start or the end of a pause. The agents keep it, so that no restore of a database or of the store undoes it.</summary>
/// <param name="Serial">The highest one is in force. It is at least the time in milliseconds, so that a later command wins.</param>
/// <param name="IsActive">The cluster is paused.</param>
public sealed record ClusterPause(long Serial, bool IsActive)
{
    /// <summary>Who paused the cluster.</summary>
    public string By { get; init; } = "";

    /// <summary>Why.</summary>
    public string Reason { get; init; } = "";

    /// <summary>When (UTC). It identifies the pause while its other properties change.</summary>
    public DateTimeOffset At { get; init; }

    /// <summary>From when the pause raises alerts (UTC).</summary>
    public DateTimeOffset Until { get; init; }

    /// <summary>The routers let no application through.</summary>
    public bool HoldsApplications { get; init; }

    /// <summary>What the primary had.</summary>
    public PausedData Data { get; init; } = new("", "");

    /// <summary>How many replicas acknowledged a commit.</summary>
    public int Acknowledgers { get; init; }

    /// <summary>The server from which the cluster is being resumed, once that has become the primary; otherwise null.</summary>
    public InstanceKey? Source { get; init; }

    /// <summary>What is shown of it.</summary>
    public PauseNotice ToNotice(DateTimeOffset now) => new(By, Reason, At, Until, now > Until, HoldsApplications);
}
