namespace Ham4Db.Functions.Configuration;

public sealed partial record Ham4DbOptions
{
    /// <summary>Enables the <c>…Processes</c> commands.</summary>
    [OptionRule(Command = true)]
    public bool RunProcessHooks { get; init; }

    /// <summary>Shell that runs each hook, with <c>-c</c>.</summary>
    [OptionRule(Command = true)]
    public string ProcessesShellCommand { get; init; } = "bash";

    /// <summary>Timeout after which a hook is killed and fails.</summary>
    [OptionRule(Min = 1, Max = 3600)]
    public int ProcessesTimeoutSeconds { get; init; } = 30;

    /// <summary>Commands run when a failure is detected.</summary>
    [OptionRule(Command = true, Secret = true)]
    public IReadOnlyList<string> OnFailureDetectionProcesses { get; init; } = [];

    /// <summary>Commands run before a switchover; a failure aborts it.</summary>
    [OptionRule(Command = true, Secret = true)]
    public IReadOnlyList<string> PreGracefulTakeoverProcesses { get; init; } = [];

    /// <summary>Commands run before a failover or switchover; a failure aborts it.</summary>
    [OptionRule(Command = true, Secret = true)]
    public IReadOnlyList<string> PreFailoverProcesses { get; init; } = [];

    /// <summary>Commands run after a promotion.</summary>
    [OptionRule(Command = true, Secret = true)]
    public IReadOnlyList<string> PostMasterFailoverProcesses { get; init; } = [];

    /// <summary>Commands run after a failed intermediate primary's replicas have moved.</summary>
    [OptionRule(Command = true, Secret = true)]
    public IReadOnlyList<string> PostIntermediateMasterFailoverProcesses { get; init; } = [];

    /// <summary>Commands run after any successful failover or switchover.</summary>
    [OptionRule(Command = true, Secret = true)]
    public IReadOnlyList<string> PostFailoverProcesses { get; init; } = [];

    /// <summary>Commands run after a failed failover or switchover.</summary>
    [OptionRule(Command = true, Secret = true)]
    public IReadOnlyList<string> PostUnsuccessfulFailoverProcesses { get; init; } = [];

    /// <summary>Commands run after a switchover.</summary>
    [OptionRule(Command = true, Secret = true)]
    public IReadOnlyList<string> PostGracefulTakeoverProcesses { get; init; } = [];

    /// <summary>Commands run after <c>take-master</c>.</summary>
    [OptionRule(Command = true, Secret = true)]
    public IReadOnlyList<string> PostTakeMasterProcesses { get; init; } = [];

    /// <summary>Commands run while a rolling restart has a server down; a failure ends the restart.</summary>
    [OptionRule(Command = true, Secret = true)]
    public IReadOnlyList<string> RollingRestartProcesses { get; init; } = [];

    /// <summary>How long a rolling restart waits for a hook, a host's update, an agent or a healthy cluster.</summary>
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
