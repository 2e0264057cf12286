namespace Ham4Db.Simulator.Scenarios;

/// <summary>Draws a change of the primary in which both a manager and a server fail. Independent faults rarely do that.</summary>
internal sealed class InterruptionDrawer(Dice dice, Setup setup)
{
    public List<Fault> Draw()
    {
        var kind = dice.OneOf(
            FaultKind.KillServer,
            FaultKind.PowerFailure,
            FaultKind.IsolateServer,
            FaultKind.Switchover
        );
        var cause = new Fault(
            kind,
            FaultTarget.Primary,
            FaultTrigger.Milliseconds,
            dice.Below(4000),
            dice.Between(3000, 25_000)
        );
        var manager = DrawManagerFault();
        var server = DrawServerFault();
        List<Fault> faults = dice.Chance(50) ? [cause, manager, Soon(server)] : [cause, server, Soon(manager)];
        if (setup.Managers == 1 && dice.Chance(50))
        {
            // The manager continues in memory, and can then lose that state.
            var disk = AfterChanges(dice.OneOf(FaultKind.ManagerDiskFull, FaultKind.StallStore), FaultTarget.Primary);
            faults.Insert(dice.Below(2), disk with { LastsMilliseconds = dice.Between(10_000, 36_000) });
        }
        return faults;
    }

    private Fault DrawManagerFault() =>
        AfterChanges(
            dice.Of((3, FaultKind.KillManager), (1, FaultKind.PauseManager), (1, FaultKind.IsolateManager)),
            FaultTarget.Primary
        );

    private Fault DrawServerFault() =>
        AfterChanges(
            dice.OneOf(
                FaultKind.KillServer,
                FaultKind.PowerFailure,
                FaultKind.HangServer,
                FaultKind.IsolateServer,
                FaultKind.IsolateFromManagers
            ),
            dice.Of((2, FaultTarget.LastChanged), (1, FaultTarget.Primary), (1, FaultTarget.Replica))
        );

    private Fault AfterChanges(FaultKind kind, FaultTarget target) =>
        new(kind, target, FaultTrigger.ServerChanges, dice.Between(1, 12), dice.Between(300, 20_000))
        {
            Variant = dice.Below(60),
        };

    private Fault Soon(Fault fault) =>
        dice.Chance(30)
            ? fault
            : fault with
            {
                Trigger = FaultTrigger.Milliseconds,
                After = dice.Below(dice.OneOf(100, 5000)),
            };
}
