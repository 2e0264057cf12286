namespace Ham4Db.Faults.Tests.Drawing;

/// <summary>Draws one to three faults that are possible on a round's servers and network.</summary>
internal static class FaultDrawer
{
    public static List<Fault> Draw(Draws draws, Round round)
    {
        if (DrawDrift(draws, round) is { } drift)
        {
            return drift;
        }

        var first = DrawFirst(draws, round);
        List<Fault> faults = [first];
        // These are scripts of several steps, which another fault would only cut short.
        if (first.Kind is FaultKind.SqlFailback or FaultKind.ManagerRestore)
        {
            return faults;
        }
        // These are harmless alone; what matters is the fault that follows.
        var least = first.Kind is FaultKind.StoreLoss ? 2 : 1;
        var count = Math.Max(least, draws.Of((5, 1), (4, 2), (1, 3)));
        while (faults.Count < count)
        {
            faults.Add(DrawNext(draws, round));
        }
        return faults;
    }

    /// <summary>Faults that all end, sometimes while an agent is down.</summary>
    public static List<Fault> DrawProtected(Draws draws, Round round)
    {
        var faults = Draw(draws, round);

        // With these, an operator takes the cluster out of the protected setup.
        while (faults[0] is { Kind: FaultKind.SqlFailback } or { Drift: Drift.Clone })
        {
            faults = Draw(draws, round);
        }

        if (faults[0].Kind != FaultKind.ManagerRestore && draws.Chance(20))
        {
            var target = draws.Of((1, FaultTarget.Primary), (1, FaultTarget.Replica));
            var agentKill = new Fault(FaultKind.AgentKill, target, draws.Below(2000), draws.Between(200, 12_000));
            faults.Insert(draws.Below(faults.Count + 1), agentKill);
        }

        return faults.ConvertAll(fault =>
            fault is { Kind: FaultKind.Kill or FaultKind.Hang or FaultKind.ClockStep, BackAfterMilliseconds: null }
                ? fault with
                {
                    BackAfterMilliseconds = 30_000,
                }
                : fault
        );
    }

    /// <summary>A cut that usually separates the primary's side from all others, for long enough to replace it.</summary>
    public static Fault DrawLongCut(Draws draws, Round round)
    {
        var cut = Complete(draws, round, new Fault(FaultKind.Partition, FaultTarget.Primary, 0, null));
        return cut with
        {
            Sides = draws.Chance(70) ? [0] : cut.Sides,
            BackAfterMilliseconds = draws.Of(
                (1, draws.Between(6000, 9000)),
                (1, draws.Between(9000, 28_000)),
                (4, draws.Between(28_000, 36_000))
            ),
        };
    }

    /// <summary>A replica drifts. The primary may fail after the manager has had two polls to repair that.</summary>
    private static List<Fault>? DrawDrift(Draws draws, Round round)
    {
        var isPossible =
            round.Engine != LabEngine.PostgreSql && round.Strangers.Count == 0 && round.Placement.Neighbors == 0;
        if (!isPossible || draws.Below(4) > 0)
        {
            return null;
        }

        var restart = new Fault(FaultKind.Restart, FaultTarget.Replica, 0, draws.Below(3000));
        var drift = draws.Of(
            (round.Settings.Waiting == Waiting.Nobody ? 0 : 3, restart with { Drift = Drift.OldSettings }),
            (round.SourceOf.Count(source => source == 0) >= 3 ? 1 : 0, restart with { Drift = Drift.Clone }),
            (2, new Fault(FaultKind.ChangedAccount, FaultTarget.Replica, 0, null))
        );
        var kill = new Fault(FaultKind.Kill, FaultTarget.Primary, draws.Between(20_000, 25_000), DrawReturn(draws));
        return drift.Drift != Drift.Clone && draws.Below(2) == 0 ? [drift, kill] : [drift];
    }

    private static Fault DrawFirst(Draws draws, Round round)
    {
        if (round.Placement.Neighbors > 0)
        {
            return new Fault(FaultKind.Partition, FaultTarget.Primary, 0, DrawCutLength(draws)) { Sides = [0] };
        }
        var isMySql = round.Engine != LabEngine.PostgreSql;
        var isPlain = round.Strangers.Count == 0 && round.Settings.Positioning == Positioning.Gtid;
        var canFailBack = isMySql && isPlain && !round.Settings.HasJob;
        var canRestore = isPlain && round.Placement.Store is null && (isMySql || round.Settings.HasAgents);
        var kind = draws.Of(
            (16, FaultKind.Partition),
            (6, FaultKind.Kill),
            (5, FaultKind.Pause),
            (2, FaultKind.Hang),
            (4, FaultKind.Restart),
            (3, FaultKind.PowerCut),
            (2, FaultKind.OldCopy),
            (1, FaultKind.Slow),
            (1, FaultKind.NoConnections),
            (isMySql ? 1 : 0, FaultKind.FullDisk),
            (2, FaultKind.CableCut),
            (1, FaultKind.ManagerCutOff),
            (1, FaultKind.ReplicaCutOff),
            (1, FaultKind.ManagerKill),
            (1, FaultKind.Takeover),
            (round.Placement.Store is null ? 0 : 8, FaultKind.StoreLoss),
            (3, FaultKind.ClockStep),
            (canRestore ? 5 : 0, FaultKind.ManagerRestore),
            (canFailBack ? 6 : 0, FaultKind.SqlFailback)
        );
        return Complete(draws, round, new Fault(kind, FaultTarget.Primary, 0, null));
    }

    private static Fault DrawNext(Draws draws, Round round)
    {
        var target = draws.Of((2, FaultTarget.Primary), (round.SourceOf.Count > 2 ? 1 : 0, FaultTarget.Replica));
        var kind = draws.Of(
            (4, FaultKind.ManagerKill),
            (5, FaultKind.Kill),
            (1, FaultKind.Hang),
            (1, FaultKind.Pause),
            (1, FaultKind.Restart),
            (4, FaultKind.Partition),
            (2, FaultKind.Takeover),
            (1, FaultKind.ClockStep)
        );
        var fault = kind switch
        {
            // In the middle of what the manager does about the previous fault.
            FaultKind.ManagerKill => new Fault(
                kind,
                target,
                draws.Of((2, draws.Below(900)), (1, draws.Below(12_000))),
                null
            ),
            FaultKind.Takeover => new Fault(kind, FaultTarget.Primary, draws.Between(2000, 8000), null),
            _ => new Fault(kind, target, draws.Below(6000), null),
        };
        return Complete(draws, round, fault);
    }

    /// <summary>Adds the duration and the details that a fault of this kind has.</summary>
    private static Fault Complete(Draws draws, Round round, Fault fault) =>
        fault.Kind switch
        {
            FaultKind.Takeover or FaultKind.ManagerRestore or FaultKind.SqlFailback => fault,
            FaultKind.ClockStep => fault with { StepSeconds = draws.Of((3, 3600), (3, -3600), (1, 30), (1, 90_000)) },
            FaultKind.Kill or FaultKind.Hang => fault with { BackAfterMilliseconds = DrawReturn(draws) },
            FaultKind.ManagerKill or FaultKind.Restart => fault with { BackAfterMilliseconds = draws.Below(3000) },
            FaultKind.Pause => fault with
            {
                BackAfterMilliseconds = draws.Of((3, draws.Between(1000, 9000)), (2, draws.Between(9000, 30_000))),
            },
            FaultKind.FullDisk when round.IsProtected => fault with
            {
                BackAfterMilliseconds = draws.Between(5000, 30_000),
            },
            FaultKind.StoreLoss => fault with { BackAfterMilliseconds = draws.Between(5000, 20_000) },
            FaultKind.PowerCut or FaultKind.OldCopy => fault with
            {
                BackAfterMilliseconds = draws.Between(200, 8000),
                StateAgeMilliseconds = draws.Between(100, 3000),
            },
            FaultKind.Partition => fault with
            {
                BackAfterMilliseconds = DrawCutLength(draws),
                Sides = DrawSides(draws, round.Placement.CountSides()),
                Mode = draws.Of(
                    (6, CutMode.Drop),
                    (2, CutMode.Reject),
                    (1, CutMode.DropInbound),
                    (1, CutMode.DropOutbound)
                ),
            },
            FaultKind.CableCut or FaultKind.ManagerCutOff or FaultKind.ReplicaCutOff => fault with
            {
                BackAfterMilliseconds = DrawCutLength(draws),
            },
            _ => fault with { BackAfterMilliseconds = draws.Between(1000, 8000) },
        };

    /// <summary>Any set of sides except none and all.</summary>
    private static List<int> DrawSides(Draws draws, int count)
    {
        var mask = draws.Between(1, (1 << count) - 2);
        return [.. Enumerable.Range(0, count).Where(side => (mask & (1 << side)) != 0)];
    }

    /// <summary>Most cuts outlast the default tolerance. Long ones are rare because they cost wall time.</summary>
    private static int DrawCutLength(Draws draws) =>
        draws.Of(
            (25, draws.Between(1000, 9000)),
            (64, draws.Between(12_000, 22_000)),
            (8, draws.Between(22_000, 45_000)),
            (3, draws.Between(45_000, 120_000))
        );

    /// <summary>At any moment: while nobody has noticed, in the middle of the failover, long after it, or never.</summary>
    private static int? DrawReturn(Draws draws) =>
        draws.Of((3, 0), (3, 1), (3, 2), (1, 3)) switch
        {
            0 => draws.Between(50, 600),
            1 => draws.Between(600, 2500),
            2 => draws.Between(2500, 15_000),
            _ => null,
        };
}
