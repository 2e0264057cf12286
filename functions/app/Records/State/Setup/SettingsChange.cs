namespace Ham4Db.Functions.Records;

/// <summary>The latest <c>ham4db set</c> of a cluster. Any manager can continue it from this record.</summary>
public sealed record SettingsChange : StoredRecord, ILongWork<SettingsChange>
{
    /// <summary>The name of the cluster's setup.</summary>
    public required string Name { get; init; }

    /// <summary>The cluster.</summary>
    public required string ClusterId { get; init; }

    /// <summary>Its ID.</summary>
    public required string Uid { get; init; }

    /// <summary>Who requested it.</summary>
    public required string Actor { get; init; }

    /// <summary>All chosen settings after the change.</summary>
    public required ServerChoices Wanted { get; init; }

    /// <summary>Those before it, with the version that a rollback gives them.</summary>
    public required ServerChoices Former { get; init; }

    /// <summary>What changes, a line each.</summary>
    public IReadOnlyList<string> Differences { get; init; } = [];

    /// <summary>All steps in order. A failure replaces the remaining ones by those of the rollback.</summary>
    public IReadOnlyList<SettingsStep> Steps { get; init; } = [];

    /// <summary>The number of steps that have ended.</summary>
    public int Completed { get; init; }

    /// <summary>Its state.</summary>
    public SetupState State { get; init; }

    /// <summary>What it waits for, or how it has failed.</summary>
    public string Message { get; init; } = "";

    /// <summary>Why it is being rolled back; empty if it is not.</summary>
    public string Failure { get; init; } = "";

    /// <summary>When the current step began, or last made progress (UTC).</summary>
    public DateTimeOffset StepStartedAt { get; init; }

    /// <summary>The ID of the orchestration that drives it.</summary>
    public string Runner { get; init; } = "";

    /// <summary>The manager that started that orchestration.</summary>
    public string Manager { get; init; } = "";

    string ILongWork<SettingsChange>.Key => Name;

    string? ILongWork<SettingsChange>.Position => State == SetupState.Running ? $"{Uid}/{Completed}" : null;

    SettingsChange ILongWork<SettingsChange>.AssignTo(string runner, string manager) =>
        this with
        {
            Runner = runner,
            Manager = manager,
        };

    // Canceling its rolling restart rolls it back.
    SettingsChange? ILongWork<SettingsChange>.Cancel(string actor, DateTimeOffset now) => null;
}

/// <summary>What <c>ham4db set</c> has chosen for every server of a cluster.</summary>
/// <param name="Version">Orders the changes; a host refuses a lower one than it has.</param>
/// <param name="Values">The settings by name.</param>
/// <param name="AccessRules">Lines of pg_hba.conf.</param>
public sealed record ServerChoices(
    long Version,
    IReadOnlyDictionary<string, string> Values,
    IReadOnlyList<string> AccessRules
);

/// <summary>One step of a change of settings.</summary>
/// <param name="Kind">What it does.</param>
/// <param name="Hosts">To which hosts.</param>
/// <param name="Description">The step as a sentence.</param>
public sealed record SettingsStep(SettingsStepKind Kind, IReadOnlyList<string> Hosts, string Description);

/// <summary>The kinds of steps. Each can be repeated.</summary>
public enum SettingsStepKind
{
    /// <summary>Gives hosts the wanted settings.</summary>
    Apply,

    /// <summary>Restarts servers one at a time, and the primary after a switchover.</summary>
    Restart,

    /// <summary>Restarts the primary without a switchover, because its standbys could not start before it.</summary>
    RestartInPlace,

    /// <summary>Gives hosts the former settings.</summary>
    RollBack,

    /// <summary>Starts the replicas that a failed restart has left down.</summary>
    Start,
}
