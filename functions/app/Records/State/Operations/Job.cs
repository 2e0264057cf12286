using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Records;

/// <summary>A drill, a switchover or a rolling restart that begins at a given time. Any manager can continue it.</summary>
public sealed record Job : StoredRecord, ILongWork<Job>
{
    /// <summary>Its ID, which is also that of its switchover or rolling restart.</summary>
    public required string Uid { get; init; }

    /// <summary>The cluster.</summary>
    public required string ClusterId { get; init; }

    /// <summary>What it does.</summary>
    public required JobKind Kind { get; init; }

    /// <summary>When it is to begin (UTC).</summary>
    public required DateTimeOffset At { get; init; }

    /// <summary>Who requested it.</summary>
    public required string Actor { get; init; }

    /// <summary>The primary at the time of the request; null if that is unknown.</summary>
    public InstanceKey? From { get; init; }

    /// <summary>The new primary of a switchover; null for the best replica.</summary>
    public InstanceKey? To { get; init; }

    /// <summary>The fault of a drill.</summary>
    public DrillFault? Fault { get; init; }

    /// <summary>A drill ends with a switchover to the old primary.</summary>
    public bool SwitchesBack { get; init; }

    /// <summary>Its state.</summary>
    public JobState State { get; init; }

    /// <summary>What it waits for, why it failed, or its report.</summary>
    public string Message { get; init; } = "";

    /// <summary>When it ended (UTC).</summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>What a drill has measured; null before its fault.</summary>
    public DrillReport? Drill { get; init; }

    /// <summary>The ID of the orchestration that drives it.</summary>
    public string Runner { get; init; } = "";

    /// <summary>The manager that started that orchestration.</summary>
    public string Manager { get; init; } = "";

    string ILongWork<Job>.Key => Uid;

    string? ILongWork<Job>.Position => IsOpen() ? $"{State}" : null;

    /// <summary>Whether it is scheduled or running.</summary>
    public bool IsOpen() => State is JobState.Scheduled or JobState.Running;

    /// <summary>The job after its last step.</summary>
    public Job End(JobState state, string message, DateTimeOffset now) =>
        this with
        {
            State = state,
            Message = message,
            EndedAt = now,
        };

    Job ILongWork<Job>.AssignTo(string runner, string manager) => this with { Runner = runner, Manager = manager };

    Job? ILongWork<Job>.Cancel(string actor, DateTimeOffset now) =>
        State switch
        {
            JobState.Scheduled => End(JobState.Canceled, $"{actor} canceled it.", now),
            JobState.Canceled => this,
            _ => null,
        };
}
