namespace Ham4Db.Functions.Records;

/// <summary>One change of a cluster's setup. Any manager can continue it from this record.</summary>
public sealed record SetupRun : StoredRecord
{
    /// <summary>Its ID.</summary>
    public required string Uid { get; init; }

    /// <summary>What was requested.</summary>
    public required SetupAction Action { get; init; }

    /// <summary>The hosts that the request named.</summary>
    public IReadOnlyList<string> Named { get; init; } = [];

    /// <summary>Who requested it.</summary>
    public string Actor { get; init; } = "";

    /// <summary>Commits stop waiting while no replica can acknowledge them.</summary>
    public bool Degrades { get; init; }

    /// <summary>The data of the hosts that are added may be replaced.</summary>
    public bool IsConfirmed { get; init; }

    /// <summary>The hosts that are added restore a backup instead of copying a server.</summary>
    public bool FromBackup { get; init; }

    /// <summary>The hosts that are added have the cluster's data, and keep it.</summary>
    public bool Attaches { get; init; }

    /// <summary>The set of accounts that is not in use may be enabled, with passwords that the managers do not know.</summary>
    public bool DropsOtherAccounts { get; init; }

    /// <summary>Set if it is the second part of <c>ham4db resume --from</c>.</summary>
    public Resumption? Resumption { get; init; }

    /// <summary>Its state.</summary>
    public SetupState State { get; init; }

    /// <summary>All steps in order.</summary>
    public IReadOnlyList<SetupTask> Steps { get; init; } = [];

    /// <summary>The number of completed steps.</summary>
    public int Completed { get; init; }

    /// <summary>What it waits for, or why it failed.</summary>
    public string Message { get; init; } = "";

    /// <summary>What the operator should know.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>When the current step began (UTC).</summary>
    public DateTimeOffset StepStartedAt { get; init; }

    /// <summary>When a manager last worked on it (UTC).</summary>
    public DateTimeOffset UpdatedAt { get; init; }

    /// <summary>The ID of the orchestration that drives it.</summary>
    public string Runner { get; init; } = "";

    /// <summary>The manager that started that orchestration.</summary>
    public string Manager { get; init; } = "";
}

/// <summary>What the copies after a pause have to know of it.</summary>
/// <param name="Source">The host whose data counts.</param>
/// <param name="HoldsApplications">The routers stay closed until commits wait for a replica.</param>
/// <param name="Acknowledgers">How many replicas acknowledged a commit before.</param>
/// <param name="PausedAt">When the pause began (UTC).</param>
public sealed record Resumption(string Source, bool HoldsApplications, int Acknowledgers, DateTimeOffset PausedAt);

/// <summary>One step.</summary>
/// <param name="Kind">What it does.</param>
/// <param name="Host">Its host; empty for the whole cluster.</param>
/// <param name="Description">The step as a sentence.</param>
public sealed record SetupTask(SetupTaskKind Kind, string Host, string Description);

/// <summary>What a change of the setup achieves.</summary>
public enum SetupAction
{
    /// <summary>Makes a cluster of joined hosts.</summary>
    Create,

    /// <summary>Protects a cluster that exists.</summary>
    Protect,

    /// <summary>Adds joined hosts as replicas.</summary>
    Add,

    /// <summary>Removes a host, and replaces the passwords that it knows.</summary>
    Remove,

    /// <summary>Replaces the passwords.</summary>
    Rotate,
}

/// <summary>The state of a change.</summary>
public enum SetupState
{
    /// <summary>Nothing has been changed.</summary>
    Planned,

    /// <summary>It is running.</summary>
    Running,

    /// <summary>Every step is done.</summary>
    Succeeded,

    /// <summary>A step has failed. The same request continues from what has been done.</summary>
    Failed,
}

/// <summary>The kinds of steps. Each can be repeated.</summary>
public enum SetupTaskKind
{
    /// <summary>Creates the spare accounts on the primary.</summary>
    AddAccounts,

    /// <summary>Waits until every member has them.</summary>
    AwaitAccounts,

    /// <summary>Exchanges the accounts in use and the spare ones.</summary>
    SwapAccounts,

    /// <summary>Disables the spare accounts once nothing uses them.</summary>
    DropAccounts,

    /// <summary>Gives a host's agent its current settings.</summary>
    UpdateAgent,

    /// <summary>Configures and restarts a server that is no member yet.</summary>
    Install,

    /// <summary>Configures a member without restarting it.</summary>
    Configure,

    /// <summary>Monitors the cluster under its name.</summary>
    Discover,

    /// <summary>With a host, starts its replication. Without, makes the first server of a new cluster writable.</summary>
    Open,

    /// <summary>Makes a server a replica, with a copy of the data unless the run attaches it.</summary>
    Copy,

    /// <summary>With a host, enables GTIDs on that MySQL primary and its replicas. Without, aligns the replicas.</summary>
    EnableGtid,

    /// <summary>Runs a rolling restart.</summary>
    Restart,

    /// <summary>Lets commits wait for a replica.</summary>
    Durability,

    /// <summary>Waits for the verdict on protection.</summary>
    Verify,

    /// <summary>Takes a host out of the cluster.</summary>
    Leave,
}
