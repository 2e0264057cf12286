namespace Ham4Db.Simulator.Scenarios;

/// <summary>Draws independent faults in quick succession.</summary>
internal sealed class StormDrawer(Dice dice, Setup setup)
{
    private static readonly (int Weight, FaultKind Kind)[] FirstFaults =
    [
        (8, FaultKind.KillServer),
        (3, FaultKind.Switchover),
        (2, FaultKind.RestartServer),
        (2, FaultKind.IsolateServer),
        (1, FaultKind.HangServer),
        (1, FaultKind.PowerFailure),
        (1, FaultKind.PowerFailureInRack),
        (1, FaultKind.RestoreServer),
    ];

    // An undisturbed failover is over in 100 ms. These make it slow or make it fail.
    private static readonly (int Weight, FaultKind Kind)[] Handicaps =
    [
        (4, FaultKind.ApplyLag),
        (1, FaultKind.IsolateServer),
        (1, FaultKind.IsolateFromManagers),
        (1, FaultKind.HangServer),
        (1, FaultKind.UnreliableServerNetwork),
        (1, FaultKind.UnreliableManagerNetwork),
        (1, FaultKind.StopReplica),
    ];

    private static readonly Dictionary<FaultKind, int> Weights = new()
    {
        [FaultKind.KillServer] = 10,
        [FaultKind.KillManager] = 5,
        [FaultKind.Switchover] = 3,
        [FaultKind.RestartServer] = 3,
        [FaultKind.HangServer] = 3,
        [FaultKind.IsolateServer] = 3,
        [FaultKind.PowerFailure] = 2,
        [FaultKind.RestoreServer] = 2,
        [FaultKind.ApplyLag] = 2,
        [FaultKind.StallStore] = 2,
        [FaultKind.ManagerDiskFull] = 2,
        [FaultKind.PauseManager] = 2,
        [FaultKind.IsolateWithManager] = 2,
        [FaultKind.IsolateFromRouter] = 0,
        [FaultKind.RouterLacksMember] = 0,
    };

    private readonly (int Weight, FaultKind Kind)[] _kinds =
    [
        .. Enum.GetValues<FaultKind>().Where(setup.Allows).Select(kind => (Weights.GetValueOrDefault(kind, 1), kind)),
    ];

    public List<Fault> Draw()
    {
        var handicaps = Enumerable.Range(0, dice.Of((7, 0), (2, 1), (1, 2))).Select(_ => DrawHandicap()).ToList();

        // Most storms have a recovery early, so that the other faults meet one.
        var first = dice.Chance(75)
            ? DrawFault(dice.Of(FirstFaults)) with
            {
                Target = FaultTarget.Primary,
            }
            : DrawFault(dice.Of(_kinds));
        return Continue([.. handicaps, Soon(first)], count: dice.Of((1, 0), (4, 1), (3, 2), (2, 3), (1, 5)));
    }

    public List<Fault> Continue(IEnumerable<Fault> opening, int count)
    {
        var faults = opening.ToList();
        for (var i = 0; i < count; i++)
        {
            // What has failed once tends to fail again.
            var last = faults[^1];
            faults.Add(
                dice.Chance(15) ? DrawFault(last.Kind) with { Target = last.Target } : DrawFault(dice.Of(_kinds))
            );
        }

        return faults;
    }

    private Fault DrawHandicap()
    {
        var kind = dice.Of(Array.FindAll(Handicaps, choice => setup.Allows(choice.Kind)));
        return Soon(DrawFault(kind)) with
        {
            Target = FaultTarget.Replica,
            LastsMilliseconds = dice.Between(3000, 15_000),
        };
    }

    private Fault Soon(Fault fault) => fault with { Trigger = FaultTrigger.Milliseconds, After = dice.Below(2000) };

    private Fault DrawFault(FaultKind kind)
    {
        var target = dice.Of(
            (5, FaultTarget.Primary),
            (3, FaultTarget.Replica),
            (2, FaultTarget.LastChanged),
            (1, FaultTarget.FormerPrimary)
        );
        var trigger = dice.Of(
            (4, FaultTrigger.Milliseconds),
            (3, FaultTrigger.ServerChanges),
            (2, FaultTrigger.StoreWrites),
            (1, FaultTrigger.MillisecondsAfterGrant),
            (1, FaultTrigger.MillisecondsAfterStart)
        );
        var after = trigger switch
        {
            FaultTrigger.ServerChanges => 1 + dice.Below(14),
            FaultTrigger.StoreWrites => 1 + dice.Below(40),
            FaultTrigger.MillisecondsAfterGrant => dice.Below(100),
            FaultTrigger.MillisecondsAfterStart => dice.Below(1500),
            _ => dice.Below(dice.Of((3, 150), (3, 2500), (1, 12_000))),
        };
        var lasts = dice.Of((6, dice.Below(400)), (8, dice.Below(5000)), (5, 5000 + dice.Below(12_000)), (1, 36_000));
        return new Fault(kind, target, trigger, after, lasts) { Variant = dice.Below(60) };
    }
}
