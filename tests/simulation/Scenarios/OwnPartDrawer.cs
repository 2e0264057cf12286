namespace Ham4Db.Simulator.Scenarios;

/// <summary>
/// Draws a misconfigured agent, closed ports, a full disk or a gap in the router, before or at any step of one failure or
/// routine task. A storm rarely lets such a fault last long enough to show the outage that it causes.
/// </summary>
internal sealed class OwnPartDrawer(Dice dice, Setup setup)
{
    private const int RepairMilliseconds = 50_000;

    private static readonly (int Weight, FaultKind Kind)[] Defects =
    [
        (4, FaultKind.AgentDiskFull),
        (4, FaultKind.ManagerDiskFull),
        (2, FaultKind.CopyAgentFile),
        (3, FaultKind.CloseAgentPorts),
        (2, FaultKind.RouterLacksMember),
        (2, FaultKind.IsolateFromRouter),
    ];

    private static readonly (int Weight, FaultKind Kind)[] Events =
    [
        (3, FaultKind.KillServer),
        (2, FaultKind.PowerFailure),
        (1, FaultKind.IsolateServer),
        (1, FaultKind.HangServer),
        (1, FaultKind.RestartServer),
        (1, FaultKind.ServerDiskFull),
        (4, FaultKind.Switchover),
        (2, FaultKind.Rebuild),
        (2, FaultKind.RollingRestart),
        (1, FaultKind.RestartManager),
        (1, FaultKind.KillManager),
        (1, FaultKind.RestartAgent),
        (1, FaultKind.KillAgent),
    ];

    public List<Fault> Draw()
    {
        var defect = DrawOne(Defects);
        var isRouterGap = defect.Kind is FaultKind.RouterLacksMember or FaultKind.IsolateFromRouter;
        var target = dice.OneOf(FaultTarget.Primary, FaultTarget.Replica, FaultTarget.LastChanged);

        // A gap is drawn for a possible successor, as in every other round.
        defect = defect with { Target = isRouterGap ? FaultTarget.Replica : target };
        var happening = DrawOne(Events);

        // Only a disk fills up by itself. The other defects come from an operator's change.
        if (defect.Kind is not (FaultKind.AgentDiskFull or FaultKind.ManagerDiskFull) || dice.Chance(35))
        {
            return
            [
                defect with
                {
                    LastsMilliseconds = RepairMilliseconds,
                },
                happening with
                {
                    After = dice.Between(2000, 12_000),
                },
            ];
        }

        var (trigger, after) = dice.OneOf(
            (FaultTrigger.ServerChanges, 1 + dice.Below(14)),
            (FaultTrigger.StoreWrites, 1 + dice.Below(40)),
            (FaultTrigger.Milliseconds, dice.Below(12_000))
        );
        return [happening, defect with { Trigger = trigger, After = after }];
    }

    private Fault DrawOne((int Weight, FaultKind Kind)[] kinds) =>
        new(
            dice.Of(Array.FindAll(kinds, choice => setup.Allows(choice.Kind))),
            dice.Of((4, FaultTarget.Primary), (1, FaultTarget.Replica)),
            FaultTrigger.Milliseconds,
            dice.Below(2000),
            dice.OneOf(dice.Between(100, 12_000), RepairMilliseconds)
        )
        {
            Variant = dice.Below(60),
        };
}
