namespace Ham4Db.Simulator.Scenarios;

/// <summary>
/// Draws faults in a cluster that is already waiting for a repair. In other rounds every part is back so soon that
/// an outage that lasts until its return goes unnoticed.
/// </summary>
internal sealed class DegradationDrawer(Dice dice, Setup setup)
{
    private const int RepairMilliseconds = 90_000;

    public List<Fault> Draw()
    {
        var lasting = DrawLostParts().Select(DrawLasting);
        var kind = dice.OneOf(
            FaultKind.KillServer,
            FaultKind.RestartServer,
            FaultKind.PowerFailure,
            FaultKind.PauseHost,
            FaultKind.IsolateServer,
            FaultKind.Switchover,
            FaultKind.RestartAgent,
            FaultKind.RestartManager
        );
        var next = new Fault(
            kind,
            DrawTarget(),
            FaultTrigger.Milliseconds,
            dice.Between(20_000, 30_000),
            dice.Between(300, 15_000)
        )
        {
            Variant = dice.Below(60),
        };
        return new StormDrawer(dice, setup).Continue([.. lasting, next], count: dice.Of((2, 0), (1, 1)));
    }

    private FaultKind[] DrawLostParts()
    {
        var server = dice.OneOf(FaultKind.PowerFailure, FaultKind.KillServer, FaultKind.IsolateServer);
        var withOtherManagers = setup.Managers > 1 ? 1 : 0;
        return dice.Of<FaultKind[]>(
            (3, [server]),
            (1, [FaultKind.KillAgent]),
            (withOtherManagers, [FaultKind.KillManager]),
            (withOtherManagers * 3, [server, FaultKind.KillManager]),
            (setup.Allows(FaultKind.StopStore) ? 1 : 0, [FaultKind.StopStore])
        );
    }

    private Fault DrawLasting(FaultKind kind) =>
        new(kind, DrawTarget(), FaultTrigger.Milliseconds, After: 0, RepairMilliseconds) { Variant = dice.Below(60) };

    private FaultTarget DrawTarget() => dice.OneOf(FaultTarget.Primary, FaultTarget.Replica);
}
