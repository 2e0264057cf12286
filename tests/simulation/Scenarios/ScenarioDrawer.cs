namespace Ham4Db.Simulator.Scenarios;

/// <summary>Draws a scenario from a seed. Half of the clusters are protected.</summary>
internal sealed class ScenarioDrawer(Dice dice)
{
    /// <summary>The seeds from this one on draw protected clusters with zones or a standby site.</summary>
    public const int FirstPlacedSeed = 100_000_000;

    /// <summary>The seeds from this one on draw the recommended layout, with the store on the cluster.</summary>
    public const int FirstRecommendedSeed = 200_000_000;

    /// <summary>The seeds from this one on draw protected clusters whose manager fails during a change of the primary.</summary>
    public const int FirstInterruptedSeed = 300_000_000;

    /// <summary>The seeds from this one on draw protected clusters in which a part stays down while others fail.</summary>
    public const int FirstDegradedSeed = 400_000_000;

    /// <summary>The seeds from this one on draw protected clusters in which one of Ham4Db's own parts has a defect.</summary>
    public const int FirstOwnPartSeed = 500_000_000;

    // The managers read a router each second.
    private const int RouterGapLead = 2000;

    public static Scenario Draw(int seed)
    {
        var drawer = new ScenarioDrawer(new Dice(seed));
        var scenario = seed switch
        {
            >= FirstOwnPartSeed => drawer.DrawOwnPart(seed),
            >= FirstDegradedSeed => drawer.DrawDegraded(seed),
            >= FirstInterruptedSeed => drawer.DrawInterrupted(seed),
            >= FirstRecommendedSeed => drawer.DrawRecommended(seed),
            >= FirstPlacedSeed => drawer.DrawPlaced(seed),
            _ => drawer.DrawFaults(seed, drawer.DrawSetup()),
        };
        return drawer.MakeLasting(seed >= FirstOwnPartSeed ? scenario : drawer.AddRouterGap(scenario));
    }

    private Scenario MakeLasting(Scenario scenario) =>
        scenario.Setup.IsProtected && dice.Chance(50) ? new LastingDrawer(dice).Draw(scenario) : scenario;

    // Such a gap matters only if it lasts, and is there before the primary changes.
    private Scenario AddRouterGap(Scenario scenario)
    {
        if (!scenario.Setup.HasRouter || !dice.Chance(30))
        {
            return scenario;
        }

        var kind = dice.OneOf(FaultKind.IsolateFromRouter, FaultKind.RouterLacksMember);
        var gap = new Fault(kind, FaultTarget.Replica, FaultTrigger.Milliseconds, After: 0, LastsMilliseconds: 15_000)
        {
            Variant = dice.Below(60),
        };
        var first = scenario.Faults[0];
        var later = first with { After = first.After + RouterGapLead };
        return scenario with { Faults = [gap, later, .. scenario.Faults.Skip(1)] };
    }

    private Scenario DrawInterrupted(int seed)
    {
        var setup = dice.Chance(30) ? DrawRecommendedSetup() : DrawProtected(dice.OneOf(Enum.GetValues<SimEngine>()));
        return new(seed, setup, new InterruptionDrawer(dice, setup).Draw());
    }

    private Scenario DrawDegraded(int seed)
    {
        var setup = dice.Chance(50) ? DrawRecommendedSetup() : DrawProtected(dice.OneOf(Enum.GetValues<SimEngine>()));
        return new(seed, setup, new DegradationDrawer(dice, setup).Draw());
    }

    private Scenario DrawOwnPart(int seed)
    {
        var setup = dice.Chance(25) ? DrawRecommendedSetup() : DrawProtected(dice.OneOf(Enum.GetValues<SimEngine>()));
        return new(seed, setup, new OwnPartDrawer(dice, setup).Draw());
    }

    private Setup DrawRecommendedSetup() =>
        DrawProtected(dice.OneOf(SimEngine.MySql, SimEngine.MariaDb, SimEngine.PostgreSql)) with
        {
            Managers = 3,
            HostsStore = true,
            HasRouter = true,
        };

    private Scenario DrawRecommended(int seed)
    {
        var setup = DrawRecommendedSetup();
        Scenario scenario;
        do
        {
            scenario = DrawFaults(seed, setup);
        } while (!scenario.Faults.All(fault => setup.Allows(fault.Kind)));
        return scenario;
    }

    private Scenario DrawFaults(int seed, Setup setup)
    {
        var storms = new StormDrawer(dice, setup);
        if (!dice.Chance(30))
        {
            return new Scenario(seed, setup, storms.Draw());
        }

        var plot = new PlotDrawer(dice, setup).Draw();
        return new Scenario(seed, plot.Setup, storms.Continue(plot.Faults, count: dice.Of((3, 0), (2, 1), (1, 2))));
    }

    private Setup DrawPlacedSetup()
    {
        var plain = DrawProtected(dice.OneOf(SimEngine.MySql, SimEngine.MariaDb, SimEngine.PostgreSql));
        var zones = dice.Of<string[]>((3, []), (1, ["a", "b", "c"]), (2, ["a", "b", "c", "a", "b"]));
        var setup = plain with
        {
            SourceOf = [-1, .. Enumerable.Repeat(0, zones.Length > 0 ? zones.Length - 1 : 5)],
            Zones = zones,
            StandbyServers = zones.Length > 0 ? 0 : 3,
            HasDistantServer = false,
            IsSupervised = dice.Chance(60),
            ReportingServer = zones.Length == 5 && dice.Chance(30) ? 5 : 0,
            PriorityServer = dice.Chance(30) ? 3 : 0,
            SchedulesWork = dice.Chance(30),
        };
        return setup switch
        {
            { StandbyServers: > 0 } when dice.Chance(25) => setup with { Zones = ["a", "b", "c", "d", "e", "f"] },
            { StandbyServers: 0, Managers: > 1 } => setup with { Managers = 3, HostsStore = true },
            _ => setup,
        };
    }

    private Scenario DrawPlaced(int seed)
    {
        var setup = DrawPlacedSetup();

        var storms = new StormDrawer(dice, setup);
        var kinds = Enum.GetValues<FaultKind>().Where(kind => kind >= FaultKind.LoseZone && setup.Allows(kind));
        var first = new Fault(
            dice.OneOf([.. kinds]),
            dice.OneOf(FaultTarget.Primary, FaultTarget.Replica),
            FaultTrigger.Milliseconds,
            dice.Below(2000),
            dice.Between(3000, 40_000)
        )
        {
            Variant = dice.Below(60),
        };
        return new(
            seed,
            setup,
            dice.Chance(35) ? storms.Draw() : storms.Continue([first], count: dice.Of((3, 0), (2, 1), (1, 2)))
        );
    }

    private Setup DrawSetup()
    {
        var setup = DrawProtected(
            dice.Of((3, SimEngine.MySql), (3, SimEngine.MariaDb), (3, SimEngine.PostgreSql), (2, SimEngine.OpenGauss))
        );
        if (dice.Chance(10) && setup.Engine != SimEngine.OpenGauss)
        {
            setup = setup with { SourceOf = [-1, 0, 0, 1] };
        }

        return dice.Chance(50) ? setup : Weaken(setup);
    }

    private Setup DrawProtected(SimEngine engine) =>
        new(engine)
        {
            SourceOf = dice.Of<int[]>((16, [-1, 0, 0]), (2, [-1, 0, 0, 0]), (1, [-1, 0, 0, 0, 0])),
            Managers = dice.Of((16, 1), (3, 2), (1, 3)),
            HasRouter = dice.Chance(30),
            ClientsAskForWrites = engine == SimEngine.PostgreSql && dice.Chance(30),
            HasDistantServer = dice.Chance(25),
            HasPreferredServer = engine != SimEngine.OpenGauss && dice.Chance(30),
            IsBusy = dice.Chance(30),
            ReceiverTimeoutSeconds = engine == SimEngine.OpenGauss ? 3 : dice.Of((2, 4), (1, 60)),
            ToleranceSeconds = dice.Of((2, 2), (2, 4), (1, 10)),
            PollSeconds = dice.Of((1, 2), (2, 5)),
            HeartbeatSeconds = dice.Of((4, 3), (1, 10)),
            RepeatsFailovers = dice.Chance(70),
            ReopensPrimary = dice.Chance(40),
            RebuildsAutomatically = dice.Chance(90),
        };

    private Setup Weaken(Setup setup)
    {
        var weaker = setup with
        {
            SourceOf = dice.Chance(15) ? [-1, 0] : setup.SourceOf,
            HasAgents = setup.Engine == SimEngine.OpenGauss || dice.Chance(30),
            Waiting = dice.Of((3, Waiting.Forever), (setup.IsMySqlFamily ? 1 : 0, Waiting.Briefly), (2, Waiting.Never)),
            RequiresNoLoss = dice.Chance(30),
            StartsWritable = setup.IsMySqlFamily && dice.Chance(30),
            SkipsSync = setup.IsMySqlFamily && dice.Chance(15),
            CopiesSettings = setup.Engine == SimEngine.OpenGauss,
        };
        return weaker.IsProtected ? Weaken(setup) : weaker;
    }
}
