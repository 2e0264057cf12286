namespace Ham4Db.Functions.Records;

/// <summary>The latest rolling restart of a cluster. Any manager can continue it from this record.</summary>
public sealed record RollingRestart : StoredRecord, ILongWork<RollingRestart>
{
    /// <summary>The cluster.</summary>
    public required string ClusterId { get; init; }

    /// <summary>Its id.</summary>
    public required string Uid { get; init; }

    /// <summary>Who requested it.</summary>
    public required string Actor { get; init; }

    /// <summary>The expected primary. Any other primary ends the restart.</summary>
    public required InstanceKey Primary { get; init; }

    /// <summary>All steps in order.</summary>
    public required IReadOnlyList<RestartStep> Steps { get; init; }

    /// <summary>The number of completed steps.</summary>
    public int Completed { get; init; }

    /// <summary>The current step has begun, so a runner that finds this set was interrupted.</summary>
    public bool IsStepBegun { get; init; }

    /// <summary>Its state.</summary>
    public RestartState State { get; init; }

    /// <summary>What it waits for, or why it failed.</summary>
    public string Message { get; init; } = "";

    /// <summary>It ends before the next server.</summary>
    public bool IsCancelRequested { get; init; }

    /// <summary>The id of its switchover, chosen in advance so that a repeated step starts no second one.</summary>
    public string SwitchoverUid { get; init; } = "";

    /// <summary>The id of the orchestration that drives it.</summary>
    public string Runner { get; init; } = "";

    /// <summary>The manager that started that orchestration.</summary>
    public string Manager { get; init; } = "";

    string ILongWork<RollingRestart>.Key => ClusterId;

    string? ILongWork<RollingRestart>.Position => State == RestartState.Running ? $"{Uid}/{Completed}" : null;

    RollingRestart ILongWork<RollingRestart>.AssignTo(string runner, string manager) =>
        this with
        {
            Runner = runner,
            Manager = manager,
        };

    RollingRestart? ILongWork<RollingRestart>.Cancel(string actor, DateTimeOffset now) =>
        State == RestartState.Running ? this with { IsCancelRequested = true } : null;
}
