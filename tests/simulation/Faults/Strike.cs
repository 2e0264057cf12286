using Ham4Db.Simulator.Scenarios;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Faults;

/// <summary>A fault as it happened.</summary>
/// <param name="Server">The server that it was aimed at, also if its kind needs none.</param>
internal sealed record Strike(FaultKind Kind, Server Server, TimeSpan BeganAt)
{
    /// <summary>Null while it lasts.</summary>
    public TimeSpan? EndedAt { get; set; }

    public bool HitsAgent =>
        Kind
            is FaultKind.KillAgent
                or FaultKind.RestartAgent
                or FaultKind.HangAgent
                or FaultKind.AgentDiskFull
                or FaultKind.CopyAgentFile
                or FaultKind.CloseAgentPorts;

    public bool HitsRouter => Kind is FaultKind.RestartRouter or FaultKind.IsolateRouter || IsRouterGap;

    /// <summary>The router works, but cannot send writes to this server.</summary>
    public bool IsRouterGap => Kind is FaultKind.IsolateFromRouter or FaultKind.RouterLacksMember;

    public bool HitsManagerOrStore =>
        Kind
            is FaultKind.KillManager
                or FaultKind.RestartManager
                or FaultKind.PauseManager
                or FaultKind.IsolateManager
                or FaultKind.ManagerDiskFull
                or FaultKind.UnreliableManagerNetwork
                or FaultKind.StepManagerClock
                or FaultKind.StallStore
                or FaultKind.StopStore
                or FaultKind.RestoreStore
                or FaultKind.LoseStore;

    /// <summary>It harms a server or the network between servers, so that writes may stop.</summary>
    public bool HitsCluster =>
        !HitsAgent && !HitsRouter && !HitsManagerOrStore && !IsSwitchover && Kind != FaultKind.IsolateStandbySite;

    public bool IsSwitchover => Kind is FaultKind.Switchover or FaultKind.SwitchSite;

    public bool LastedAfter(TimeSpan moment) => EndedAt is null || EndedAt > moment;
}
