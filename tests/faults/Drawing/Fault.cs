namespace Ham4Db.Faults.Tests.Drawing;

/// <summary>Something that is done to the servers or to the manager.</summary>
/// <param name="Kind">What.</param>
/// <param name="Target">To whom; nobody is meant where it is the manager.</param>
/// <param name="AfterMilliseconds">When, after the beginning of the fault before it.</param>
/// <param name="BackAfterMilliseconds">When it is undone (the server is started, wakes, is connected again); null for never.</param>
internal sealed record Fault(FaultKind Kind, FaultTarget Target, int AfterMilliseconds, int? BackAfterMilliseconds)
{
    /// <summary>How old the state is that a server comes back with, where it is an older one.</summary>
    public int StateAgeMilliseconds { get; init; }

    /// <summary>For <see cref="FaultKind.Partition"/>: the sides that are cut off from all others.</summary>
    public IReadOnlyList<int>? Sides { get; init; }

    /// <summary>For a network fault: what happens to the packets.</summary>
    public CutMode Mode { get; init; }

    /// <summary>For <see cref="FaultKind.ClockStep"/>: the size of the step; negative for backward.</summary>
    public int StepSeconds { get; init; }

    /// <summary>For <see cref="FaultKind.Restart"/> of a MySQL or MariaDB replica: what is different afterwards.</summary>
    public Drift Drift { get; init; }
}

/// <summary>What a server's configuration file changes at a restart.</summary>
internal enum Drift
{
    /// <summary>Nothing.</summary>
    None,

    /// <summary>The replica side of semi-synchronous replication is off.</summary>
    OldSettings,

    /// <summary>It has another replica's server_id, as a clone does.</summary>
    Clone,
}

/// <summary>What a network fault does to packets.</summary>
internal enum CutMode
{
    /// <summary>Packets are dropped in both directions.</summary>
    Drop,

    /// <summary>Packets are answered with a TCP reset, which looks like a process that has ended.</summary>
    Reject,

    /// <summary>Only packets to the hosts that are cut off are dropped.</summary>
    DropInbound,

    /// <summary>Only packets from the hosts that are cut off are dropped.</summary>
    DropOutbound,
}

/// <summary>Whom a fault strikes.</summary>
internal enum FaultTarget
{
    /// <summary>Whoever takes writes then, or did so last.</summary>
    Primary,

    /// <summary>A replica that is well: the first one.</summary>
    Replica,

    /// <summary>The manager that probes the cluster.</summary>
    ManagerInCharge,
}

/// <summary>What happens.</summary>
internal enum FaultKind
{
    /// <summary>SIGKILL.</summary>
    Kill,

    /// <summary>SIGSTOP.</summary>
    Hang,

    /// <summary>SIGKILL, and what was not on the disk is gone.</summary>
    PowerCut,

    /// <summary>SIGKILL, and it comes back from a copy made a while before.</summary>
    OldCopy,

    /// <summary>It runs for a tenth of the time only.</summary>
    Slow,

    /// <summary>Clients hold all of its connections.</summary>
    NoConnections,

    /// <summary>Its binary log's disk is full.</summary>
    FullDisk,

    /// <summary>Nothing passes between it and anybody.</summary>
    CableCut,

    /// <summary>Nothing passes between it and the manager, nor its clients.</summary>
    ManagerCutOff,

    /// <summary>Nothing passes between it and one replica.</summary>
    ReplicaCutOff,

    /// <summary>SIGKILL to the manager.</summary>
    ManagerKill,

    /// <summary>A person asks for a planned takeover.</summary>
    Takeover,

    /// <summary>Some sides are cut off from the others.</summary>
    Partition,

    /// <summary>A paused virtual machine: SIGSTOP, and its packets are dropped.</summary>
    Pause,

    /// <summary>An orderly shutdown and a start.</summary>
    Restart,

    /// <summary>SIGKILL to the managers' shared store.</summary>
    StoreLoss,

    /// <summary>The first manager's wall clock is set.</summary>
    ClockStep,

    /// <summary>After a failover and a switchover back, the manager's data directory is restored from a backup taken between them.</summary>
    ManagerRestore,

    /// <summary>After a failover, an operator makes the old primary the primary again with SQL.</summary>
    SqlFailback,

    /// <summary>A replica is left with an outdated replication password.</summary>
    ChangedAccount,

    /// <summary>SIGKILL to a server's agent.</summary>
    AgentKill,
}
