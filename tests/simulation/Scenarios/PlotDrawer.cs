namespace Ham4Db.Simulator.Scenarios;

/// <summary>An opening of a round, with the setup that it needs.</summary>
internal sealed record Plot(Setup Setup, IReadOnlyList<Fault> Faults);

/// <summary>Draws faults that are timed for each other. Independent ones almost never reach an undo or a last copy.</summary>
internal sealed class PlotDrawer(Dice dice, Setup setup)
{
    private Setup Patient => setup with { ToleranceSeconds = 10 };

    public Plot Draw() =>
        dice.Of<Func<Plot>>(
            (2, Flap),
            (2, CrashAndFailingCandidate),
            (3, PartitionAndFailingCandidate),
            (2, LastCopy),
            (2, InterruptedSwitchover),
            (1, RestartBehindPartition),
            (setup.Allows(FaultKind.ForgetServer) ? 1 : 0, ForgottenLastCopy),
            (setup.Allows(FaultKind.LoseStore) ? 1 : 0, NewManagerAfterCrash),
            (setup.Allows(FaultKind.CloseAgentPorts) ? 2 : 0, ManagerLossBehindClosedPorts),
            (setup.Allows(FaultKind.CopyAgentFile) ? 1 : 0, FailoverBesideCopiedAgentFile)
        )();

    // It outlasts connections and the write lease, but not the tolerance.
    private Plot Flap()
    {
        var kind = dice.OneOf(
            FaultKind.DropIncoming,
            FaultKind.DropOutgoing,
            FaultKind.IsolateServer,
            FaultKind.PauseHost
        );
        return new(Patient, [OnPrimary(kind, after: dice.Below(2000), lasts: dice.Between(3000, 9000))]);
    }

    // The primary is back before the failover gives up.
    private Plot CrashAndFailingCandidate()
    {
        var crash = OnPrimary(
            dice.OneOf(FaultKind.KillServer, FaultKind.RestoreServer),
            after: dice.Between(1000, 4000),
            lasts: dice.Below(400)
        );
        return new(setup, [crash, OnCandidate(afterChanges: dice.Between(1, 5))]);
    }

    // The primary has lost its write lease by then.
    private Plot PartitionAndFailingCandidate()
    {
        var partition = OnPrimary(
            FaultKind.IsolateServer,
            after: dice.Below(2000),
            lasts: dice.Between(10_000, 16_000)
        );
        return new(setup with { ToleranceSeconds = 2 }, [partition, OnCandidate(afterChanges: dice.Between(6, 10))]);
    }

    // Only one replica receives the last commits, and may crash before it has applied them.
    private Plot LastCopy()
    {
        var cut = OnPrimary(FaultKind.IsolateFromOneServer, after: dice.Below(1000), lasts: dice.Between(3000, 6000));
        var kind = dice.Of((2, FaultKind.PowerFailureInRack), (1, FaultKind.KillServer));
        var crash = OnPrimary(kind, after: dice.Between(500, 2000), lasts: dice.Between(3000, 15_000));
        return new(setup with { IsBusy = true }, [cut, crash]);
    }

    // The only replica with the last commits dies and is forgotten, before or after the primary that it has starved.
    private Plot ForgottenLastCopy()
    {
        var cut = OnPrimary(FaultKind.IsolateServer, after: dice.Below(1000), lasts: dice.Between(14_000, 18_000));
        var holder = OnPrimary(FaultKind.KillServer, after: dice.Between(500, 2000), lasts: 50_000);
        var crash = OnPrimary(FaultKind.KillServer, after: dice.Between(6000, 10_000), lasts: 36_000);
        var forget = OnPrimary(FaultKind.ForgetServer, after: dice.Below(3000), lasts: 0);
        return new(
            setup with
            {
                SourceOf = [-1, 0, 0],
                ReceiverTimeoutSeconds = 4,
            },
            [
                cut with
                {
                    Target = FaultTarget.Replica,
                    Variant = 0,
                },
                holder with
                {
                    Target = FaultTarget.Replica,
                    Variant = 1,
                },
                .. dice.Chance(50) ? new[] { crash, forget } : [forget, crash],
            ]
        );
    }

    // The interruption is longer than the budget of a switchover.
    private Plot InterruptedSwitchover()
    {
        var kind = dice.OneOf(
            FaultKind.StallStore,
            FaultKind.ManagerDiskFull,
            FaultKind.KillManager,
            FaultKind.PauseManager,
            FaultKind.IsolateManager
        );
        var interruption = OnPrimary(kind, after: dice.Between(1, 10), lasts: dice.Between(7000, 12_000)) with
        {
            Trigger = FaultTrigger.ServerChanges,
        };
        return new(setup, [OnPrimary(FaultKind.Switchover, after: dice.Below(2000), lasts: 0), interruption]);
    }

    private Plot RestartBehindPartition()
    {
        var partition = OnPrimary(FaultKind.IsolateServer, after: dice.Below(2000), lasts: dice.Between(6000, 13_000));
        return new(
            Patient,
            [partition, OnPrimary(FaultKind.KillServer, after: dice.Between(1000, 7000), lasts: dice.Below(400))]
        );
    }

    // The manager ran on the primary's host, and its replacement never sees that primary.
    private Plot NewManagerAfterCrash()
    {
        var loss = OnPrimary(FaultKind.LoseStore, after: dice.Below(2000), lasts: dice.Between(1000, 8000));
        var kind = dice.OneOf(FaultKind.PowerFailure, FaultKind.KillServer);
        return new(setup, [loss, OnPrimary(kind, after: dice.Below(100), lasts: dice.Between(20_000, 50_000))]);
    }

    private Plot ManagerLossBehindClosedPorts()
    {
        var firewall = OnPrimary(FaultKind.CloseAgentPorts, after: dice.Below(2000), lasts: 25_000);
        var kind = dice.OneOf(FaultKind.RestartManager, FaultKind.KillManager);
        return new(setup, [firewall, OnPrimary(kind, after: dice.Below(8000), lasts: dice.Between(6000, 12_000))]);
    }

    // The agent has time to take the primary's write lease, and may then see its own server promoted.
    private Plot FailoverBesideCopiedAgentFile()
    {
        var copy = OnPrimary(FaultKind.CopyAgentFile, after: dice.Below(2000), lasts: 36_000);
        return new(
            setup,
            [
                copy,
                OnPrimary(FaultKind.KillServer, after: dice.Between(3000, 20_000), lasts: dice.Between(3000, 15_000)),
            ]
        );
    }

    private Fault OnPrimary(FaultKind kind, int after, int lasts) =>
        new(kind, FaultTarget.Primary, FaultTrigger.Milliseconds, after, lasts) { Variant = dice.Below(60) };

    // A session waits 10 s for a silent server.
    private Fault OnCandidate(int afterChanges)
    {
        var kind = dice.Of((2, FaultKind.HangServer), (1, FaultKind.KillServer));
        return new(
            kind,
            FaultTarget.LastChanged,
            FaultTrigger.ServerChanges,
            afterChanges,
            dice.Between(11_000, 20_000)
        );
    }
}
