namespace Ham4Db.Simulator.Scenarios;

/// <summary>
/// Gives a round the default timings and one fault that lasts. A dead end goes unnoticed if its fault ends before the
/// judge's limit does.
/// </summary>
internal sealed class LastingDrawer(Dice dice)
{
    // Twice the limit of an outage at the default tolerance.
    private const int RepairMilliseconds = 60_000;

    private static readonly FaultKind[] ServerLosses =
    [
        FaultKind.KillServer,
        FaultKind.HangServer,
        FaultKind.PauseHost,
        FaultKind.PowerFailure,
        FaultKind.PowerFailureInRack,
        FaultKind.ServerDiskFull,
        FaultKind.IsolateServer,
        FaultKind.LoseZone,
    ];

    // The operator's requests have no duration.
    private static readonly FaultKind[] Requests =
    [
        FaultKind.Switchover,
        FaultKind.ForceFailover,
        FaultKind.Rebuild,
        FaultKind.RollingRestart,
        FaultKind.ForgetServer,
        FaultKind.SwitchSite,
        FaultKind.Drill,
    ];

    public static bool Lasts(Fault fault) => fault.LastsMilliseconds >= RepairMilliseconds;

    public Scenario Draw(Scenario scenario)
    {
        var defaults = new Setup(scenario.Setup.Engine);
        var setup = scenario.Setup with
        {
            ToleranceSeconds = defaults.ToleranceSeconds,
            PollSeconds = defaults.PollSeconds,
            HeartbeatSeconds = defaults.HeartbeatSeconds,
            RepeatsFailovers = false,
        };
        return scenario with { Setup = setup, Faults = Prolong([.. scenario.Faults]) };
    }

    private List<Fault> Prolong(List<Fault> faults)
    {
        if (faults.Exists(Lasts))
        {
            return faults;
        }

        if (faults.TrueForAll(fault => Requests.Contains(fault.Kind)))
        {
            var kind = dice.OneOf(FaultKind.KillServer, FaultKind.PowerFailure, FaultKind.IsolateServer);
            faults.Add(new(kind, FaultTarget.Primary, FaultTrigger.Milliseconds, dice.Below(5000), 0));
        }

        var losses = faults.FindAll(fault => ServerLosses.Contains(fault.Kind));
        var choices = losses.Count > 0 ? losses : faults.FindAll(fault => !Requests.Contains(fault.Kind));
        var index = faults.IndexOf(dice.OneOf([.. choices]));
        faults[index] = faults[index] with { LastsMilliseconds = RepairMilliseconds };
        return faults;
    }
}
