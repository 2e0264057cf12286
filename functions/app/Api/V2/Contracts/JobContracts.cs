using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Api;

/// <summary>A drill, a switchover or a rolling restart to run.</summary>
/// <param name="Kind">What to run.</param>
/// <param name="At">When to begin, with a UTC offset; null to begin immediately.</param>
/// <param name="To">The new primary of a switchover, as host:port; null for the best replica.</param>
/// <param name="Fault">The fault of a drill; null for kill.</param>
/// <param name="SwitchBack">A drill ends with a switchover to the old primary.</param>
/// <param name="Confirm">Accepts the outage of a drill.</param>
internal sealed record JobBody(
    JobKind? Kind,
    DateTimeOffset? At = null,
    string? To = null,
    DrillFault? Fault = null,
    bool SwitchBack = false,
    bool Confirm = false
);

/// <summary>A drill, or a scheduled switchover or rolling restart.</summary>
/// <param name="Uid">Its ID.</param>
/// <param name="ClusterId">The cluster.</param>
/// <param name="Kind">What it does.</param>
/// <param name="At">When it begins (UTC).</param>
/// <param name="Actor">Who requested it.</param>
/// <param name="State">Its state.</param>
/// <param name="Message">What it waits for, why it failed, or its report.</param>
/// <param name="To">The new primary that a switchover was given.</param>
/// <param name="Drill">What a drill has measured.</param>
internal sealed record JobView(
    string Uid,
    string ClusterId,
    JobKind Kind,
    DateTimeOffset At,
    string Actor,
    JobState State,
    string Message,
    InstanceKey? To,
    DrillReport? Drill
)
{
    public static JobView Of(Job job) =>
        new(job.Uid, job.ClusterId, job.Kind, job.At, job.Actor, job.State, job.Message, job.To, job.Drill);
}
