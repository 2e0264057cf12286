namespace Ham4Db.Simulator.Scenarios;

/// <summary>Draws a scenario from a seed. Half of the clusters are protected.</summary>
internal sealed class ScenarioDrawer
{
    private static readonly (int Weight, FaultKind Kind)[] FirstFaults =
    [
        (8, FaultKind.KillServer),
        (3, FaultKind.Switchover),
        (2, FaultKind.RestartServer),
        (2, FaultKind.IsolateServer),
        (1, FaultKind.HangServer),
        (1, FaultKind.PowerFailure),
        (1, FaultKind.RestoreServer),
    ];

    // An undisturbed failover is over in 100 ms. These make it slow or make it fail.
    private static readonly (int Weight, FaultKind Kind)[] Handicaps =
    [
        (6, FaultKind.ApplyLag),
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
        [FaultKind.PauseManager] = 2,
        [FaultKind.IsolateWithManager] = 2,
    };

    private readonly Random _random;

    // The complement keeps these draws apart from those of the scheduler.
    private ScenarioDrawer(int seed) => _random = new Random(~seed);

    public static Scenario Draw(int seed)
    {
        var drawer = new ScenarioDrawer(seed);
        var setup = drawer.DrawSetup();
        return new Scenario(seed, setup, drawer.DrawFaults(setup));
    }

    private Setup DrawSetup()
    {
        var engine = Of(
            (3, SimEngine.MySql),
            (3, SimEngine.MariaDb),
            (3, SimEngine.PostgreSql),
            (2, SimEngine.OpenGauss)
        );
        var setup = new Setup(engine)
        {
            SourceOf = Of<int[]>((16, [-1, 0, 0]), (2, [-1, 0, 0, 0]), (1, [-1, 0, 0, 0, 0])),
            Managers = Of((15, 1), (3, 2), (2, 3)),
            HasRouter = Chance(30),
            ClientsAskForWrites = engine == SimEngine.PostgreSql && Chance(30),
            HasDistantServer = Chance(25),
            HasPreferredServer = engine != SimEngine.OpenGauss && Chance(30),
            ReceiverTimeoutSeconds = engine == SimEngine.OpenGauss ? 3 : Of((2, 4), (1, 60)),
            ToleranceSeconds = Of((2, 2), (2, 4), (1, 10)),
            PollSeconds = Of((1, 2), (2, 5)),
            HeartbeatSeconds = Of((4, 3), (1, 10)),
            RepeatsFailovers = Chance(80),
            ReopensPrimary = Chance(90),
            RebuildsAutomatically = Chance(90),
        };
        if (Chance(10) && engine != SimEngine.OpenGauss)
        {
            setup = setup with { SourceOf = [-1, 0, 0, 1] };
        }

        return Chance(50) ? setup : Weaken(setup);
    }

    private Setup Weaken(Setup setup)
    {
        var weaker = setup with
        {
            SourceOf = Chance(15) ? [-1, 0] : setup.SourceOf,
            HasAgents = setup.Engine == SimEngine.OpenGauss || Chance(30),
            Waiting = Of((3, Waiting.Forever), (setup.IsMySqlFamily ? 1 : 0, Waiting.Briefly), (2, Waiting.Never)),
            RequiresNoLoss = Chance(30),
            StartsWritable = setup.IsMySqlFamily && Chance(30),
            SkipsSync = setup.IsMySqlFamily && Chance(15),
        };
        return weaker.IsProtected ? Weaken(setup) : weaker;
    }

    private List<Fault> DrawFaults(Setup setup)
    {
        var kinds = Enum.GetValues<FaultKind>()
            .Where(setup.Allows)
            .Select(kind => (Weights.GetValueOrDefault(kind, 1), kind))
            .ToArray();

        List<Fault> faults = [];
        if (Chance(30))
        {
            var handicap = DrawFault(Of(Array.FindAll(Handicaps, choice => setup.Allows(choice.Kind))));
            faults.Add(
                Soon(handicap) with
                {
                    Target = FaultTarget.Replica,
                    LastsMilliseconds = 3000 + _random.Next(12_000),
                }
            );
        }

        // Most storms have a recovery early, so that the other faults meet one.
        faults.Add(
            Soon(Chance(75) ? DrawFault(Of(FirstFaults)) with { Target = FaultTarget.Primary } : DrawFault(Of(kinds)))
        );
        for (var left = Of((1, 0), (4, 1), (3, 2), (2, 3), (1, 5)); left > 0; left--)
        {
            // What has failed once tends to fail again.
            faults.Add(
                Chance(15) ? DrawFault(faults[^1].Kind) with { Target = faults[^1].Target } : DrawFault(Of(kinds))
            );
        }

        return faults;
    }

    private Fault Soon(Fault fault) => fault with { Trigger = FaultTrigger.Milliseconds, After = _random.Next(2000) };

    private Fault DrawFault(FaultKind kind)
    {
        var target = Of(
            (5, FaultTarget.Primary),
            (3, FaultTarget.Replica),
            (2, FaultTarget.LastChanged),
            (1, FaultTarget.FormerPrimary)
        );
        var trigger = Of(
            (4, FaultTrigger.Milliseconds),
            (3, FaultTrigger.ServerChanges),
            (2, FaultTrigger.StoreWrites)
        );
        var after = trigger switch
        {
            FaultTrigger.ServerChanges => 1 + _random.Next(14),
            FaultTrigger.StoreWrites => 1 + _random.Next(40),
            _ => _random.Next(Of((3, 150), (3, 2500), (1, 12_000))),
        };
        var lasts = Of((6, _random.Next(400)), (8, _random.Next(5000)), (5, 5000 + _random.Next(12_000)), (1, 36_000));
        return new Fault(kind, target, trigger, after, lasts) { Variant = _random.Next(60) };
    }

    private bool Chance(int percent) => _random.Next(100) < percent;

    private T Of<T>(params (int Weight, T Value)[] choices)
    {
        var rest = _random.Next(choices.Sum(choice => choice.Weight));
        return choices.First(choice => (rest -= choice.Weight) < 0).Value;
    }
}
