namespace Ham4Db.Simulator.Scenarios;

/// <summary>Draws a scenario from a seed. Half of the clusters are protected.</summary>
internal sealed class ScenarioDrawer(Dice dice)
{
    public static Scenario Draw(int seed)
    {
        var dice = new Dice(seed);
        var setup = new ScenarioDrawer(dice).DrawSetup();
        var storms = new StormDrawer(dice, setup);
        if (!dice.Chance(30))
        {
            return new Scenario(seed, setup, storms.Draw());
        }

        var plot = new PlotDrawer(dice, setup).Draw();
        return new Scenario(seed, plot.Setup, storms.Continue(plot.Faults, count: dice.Of((3, 0), (2, 1), (1, 2))));
    }

    private Setup DrawSetup()
    {
        var engine = dice.Of(
            (3, SimEngine.MySql),
            (3, SimEngine.MariaDb),
            (3, SimEngine.PostgreSql),
            (2, SimEngine.OpenGauss)
        );
        var setup = new Setup(engine)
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
        if (dice.Chance(10) && engine != SimEngine.OpenGauss)
        {
            setup = setup with { SourceOf = [-1, 0, 0, 1] };
        }

        return dice.Chance(50) ? setup : Weaken(setup);
    }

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
        };
        return weaker.IsProtected ? Weaken(setup) : weaker;
    }
}
