namespace Ham4Db.Functions.Configuration;

public sealed partial record Ham4DbOptions
{
    /// <summary>Run the commands of the <c>…Processes</c> settings (docs/hooks.md). While commands are configured and this is false, <c>ham4db check</c> fails. Default false.</summary>
    [OptionRule(Command = true)]
    public bool RunProcessHooks { get; init; }

    /// <summary>The shell that runs each hook, with <c>-c</c>. Default <c>bash</c>.</summary>
    [OptionRule(Command = true)]
    public string ProcessesShellCommand { get; init; } = "bash";

    /// <summary>Seconds after which a hook is killed and counts as failed. Default 30.</summary>
    [OptionRule(Min = 1, Max = 3600)]
    public int ProcessesTimeoutSeconds { get; init; } = 30;

    /// <summary>Commands that run when a failure is detected. Default none.</summary>
    [OptionRule(Command = true, Secret = true)]
    public IReadOnlyList<string> OnFailureDetectionProcesses { get; init; } = [];

    /// <summary>Commands that run before a switchover; a failure aborts it. Default none.</summary>
    [OptionRule(Command = true, Secret = true)]
    public IReadOnlyList<string> PreGracefulTakeoverProcesses { get; init; } = [];

    /// <summary>Commands that run before a failover or switchover; a failure aborts it. Default none.</summary>
    [OptionRule(Command = true, Secret = true)]
    public IReadOnlyList<string> PreFailoverProcesses { get; init; } = [];

    /// <summary>Commands that run after a failover or switchover has promoted a primary. Default none.</summary>
    [OptionRule(Command = true, Secret = true)]
    public IReadOnlyList<string> PostMasterFailoverProcesses { get; init; } = [];

    /// <summary>Commands that run after the replicas of a lost intermediate source were moved. Default none.</summary>
    [OptionRule(Command = true, Secret = true)]
    public IReadOnlyList<string> PostIntermediateMasterFailoverProcesses { get; init; } = [];

    /// <summary>Commands that run after any successful failover or switchover. Default none.</summary>
    [OptionRule(Command = true, Secret = true)]
    public IReadOnlyList<string> PostFailoverProcesses { get; init; } = [];

    /// <summary>Commands that run after a failover or switchover has failed. Default none.</summary>
    [OptionRule(Command = true, Secret = true)]
    public IReadOnlyList<string> PostUnsuccessfulFailoverProcesses { get; init; } = [];

    /// <summary>Commands that run at the end of a switchover. Default none.</summary>
    [OptionRule(Command = true, Secret = true)]
    public IReadOnlyList<string> PostGracefulTakeoverProcesses { get; init; } = [];

    /// <summary>Commands that run after a replica has changed places with its source. Default none.</summary>
    [OptionRule(Command = true, Secret = true)]
    public IReadOnlyList<string> PostTakeMasterProcesses { get; init; } = [];

    /// <summary>Commands that a rolling restart runs while each server is down. A failure ends the restart. Default none.</summary>
    [OptionRule(Command = true, Secret = true)]
    public IReadOnlyList<string> RollingRestartProcesses { get; init; } = [];

    /// <summary>Seconds that a rolling restart waits for a hook, an agent or a healthy cluster before it fails. Default 600.</summary>
    [OptionRule(Min = 1, Max = 86_400)]
    public int RollingRestartTimeoutSeconds { get; init; } = 600;

    internal bool HasDisabledHooks() =>
        !RunProcessHooks
        && !OnFailureDetectionProcesses
            .Concat(PreGracefulTakeoverProcesses)
            .Concat(PreFailoverProcesses)
            .Concat(PostMasterFailoverProcesses)
            .Concat(PostIntermediateMasterFailoverProcesses)
            .Concat(PostFailoverProcesses)
            .Concat(PostUnsuccessfulFailoverProcesses)
            .Concat(PostGracefulTakeoverProcesses)
            .Concat(PostTakeMasterProcesses)
            .Concat(RollingRestartProcesses)
            .All(string.IsNullOrWhiteSpace);
}
