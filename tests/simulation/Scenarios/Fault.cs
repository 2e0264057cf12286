namespace Ham4Db.Simulator.Scenarios;

/// <summary>The groups are in the order in which <see cref="Faults.FaultRunner"/> tells them apart.</summary>
internal enum FaultKind
{
    // Servers and their hosts.
    KillServer,
    RestartServer,
    HangServer,
    PauseHost,
    PowerFailure,
    PowerFailureInRack,
    PowerFailureEverywhere,
    RestoreServer,
    ServerDiskFull,
    ApplyLag,
    StepServerClock,

    // The network.
    IsolateServer,
    DropIncoming,
    DropOutgoing,
    IsolateFromManagers,
    IsolateFromOneServer,
    IsolateWithManager,
    UnreliableServerNetwork,
    IsolateManager,
    UnreliableManagerNetwork,
    IsolateRouter,
    IsolateFromRouter,

    // Ham4Db's own parts.
    KillAgent,
    RestartAgent,
    HangAgent,
    AgentDiskFull,
    CopyAgentFile,
    CloseAgentPorts,
    KillManager,
    RestartManager,
    PauseManager,
    ManagerDiskFull,
    StepManagerClock,
    StallStore,
    StopStore,
    RestoreStore,
    LoseStore,
    RestartRouter,
    RouterLacksMember,

    // Operators.
    Switchover,
    ForceFailover,
    Rebuild,
    RollingRestart,
    DetachReplica,
    StopReplica,
    ForgetServer,

    // Zones, sites and drills.
    LoseZone,
    IsolateStandbySite,
    SwitchSite,
    LoseSite,
    Drill,
}

/// <summary>The server that a fault hits. It is looked up when the fault begins.</summary>
internal enum FaultTarget
{
    Primary,
    Replica,

    /// <summary>The server that Ham4Db changed last, such as a candidate during its promotion.</summary>
    LastChanged,
    FormerPrimary,
}

/// <summary>What is counted before a fault begins.</summary>
internal enum FaultTrigger
{
    Milliseconds,
    ServerChanges,
    StoreWrites,

    /// <summary>The milliseconds after a server is next granted writes.</summary>
    MillisecondsAfterGrant,

    /// <summary>The milliseconds after a server has next started.</summary>
    MillisecondsAfterStart,
}

/// <param name="After">The count of <paramref name="Trigger"/> since the previous fault began.</param>
/// <param name="LastsMilliseconds">Every fault ends, so that the cluster can converge.</param>
internal sealed record Fault(FaultKind Kind, FaultTarget Target, FaultTrigger Trigger, int After, int LastsMilliseconds)
{
    /// <summary>Chooses among equal targets, and the size of a clock step, a lag or the age of a backup.</summary>
    public int Variant { get; init; }

    public TimeSpan Duration => TimeSpan.FromMilliseconds(LastsMilliseconds);
}
