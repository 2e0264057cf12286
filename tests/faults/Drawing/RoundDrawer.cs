namespace Ham4Db.Faults.Tests.Drawing;

/// <summary>Makes a round of a seed: the same one each time. The weights are what is common among people, with a leaning to what goes wrong.</summary>
internal static class RoundDrawer
{
    /// <param name="seed">Any number.</param>
    /// <param name="only">The engine, where it is not left to the seed.</param>
    public static Round Draw(long seed, LabEngine? only = null)
    {
        var draws = new Draws(seed);
        var drawn = draws.Of((5, LabEngine.MariaDb), (4, LabEngine.MySql), (3, LabEngine.PostgreSql));
        var engine = only ?? drawn;
        var sourceOf = DrawLayout(draws);
        var settings = engine == LabEngine.PostgreSql ? DrawPostgreSql(draws) : DrawMySql(draws, engine);
        if (draws.Chance(50))
        {
            settings = settings.WithDefaults();
        }
        // No manager can keep "require" for a server that starts writable and without semi-synchronous replication.
        if (settings.LossPolicy == "require" && engine != LabEngine.PostgreSql)
        {
            settings = settings with { FirstPrimaryStartsWritable = false };
        }
        var round = new Round
        {
            Seed = seed,
            Engine = engine,
            SourceOf = sourceOf,
            Settings = settings,
            Placement = DrawPlacement(draws, sourceOf.Count),
            Strangers = DrawStrangers(draws, engine, sourceOf),
            Traits = DrawTraits(draws, engine),
            BacklogSeconds = draws.Of((3, 6), (1, 25)),
            Faults = [],
        };
        // A delayed replica never equals a primary whose scheduler keeps writing, so the two cannot be compared.
        if (round.Strangers.Any(one => one.Kind == StrangerKind.Delayed))
        {
            round = round with { Settings = settings with { HasJob = false } };
        }
        return round with { Faults = FaultDrawer.Draw(draws, round) };
    }

    /// <summary>A round in which a busy cluster is switched over once or twice, and nothing fails.</summary>
    public static Round DrawSwitchover(long seed, LabEngine? only = null)
    {
        var draws = new Draws(~seed);
        var engine = only ?? draws.Of((3, LabEngine.MariaDb), (2, LabEngine.MySql), (5, LabEngine.PostgreSql));
        var round = Draw(seed, engine);
        (Trait Trait, int Percent)[] common = [(Trait.TableLock, 15), (Trait.PrivilegedWriter, 20)];
        (Trait Trait, int Percent)[] chances =
            engine == LabEngine.PostgreSql
                ? [.. common, (Trait.Autovacuum, 50), (Trait.SlowArchive, 20), (Trait.ServerDefaults, 70)]
                : common;
        var traits = round
            .Traits.Concat(chances.Where(one => draws.Chance(one.Percent)).Select(one => one.Trait))
            .ToList();
        var first = new Fault(FaultKind.Takeover, FaultTarget.Primary, 0, null);
        return round with
        {
            Placement = Placement.Simple(round.SourceOf.Count),
            Traits = traits.Contains(Trait.SlowArchive) ? [.. traits.Union([Trait.WalArchive])] : traits,
            Strangers = [.. round.Strangers.Where(one => one.Kind is StrangerKind.Delayed or StrangerKind.Subscribed)],
            BacklogSeconds = 6,
            Faults = draws.Chance(30)
                ? [first, first with { AfterMilliseconds = draws.Between(8000, 13_000) }]
                : [first],
        };
    }

    /// <summary>A round in which an asynchronous cluster with agents is partitioned.</summary>
    public static Round DrawAgents(long seed, LabEngine? only = null)
    {
        var draws = new Draws(~seed);
        var round = Draw(seed, only);
        int[] sides = [0, .. round.SourceOf.Skip(1).Select(_ => draws.Of((1, 0), (5, 1)))];
        round = round with
        {
            Settings = round.Settings with { HasAgents = true, Waiting = Waiting.Nobody, LossPolicy = "prefer" },
            Placement = draws.Chance(25)
                ? new Placement(sides, [1, 0]) { Store = draws.Below(2) }
                : new Placement(sides, [1]),
            Strangers = [],
            BacklogSeconds = 6,
            ExpectsSelfFencing = true,
        };
        return round with { Faults = [FaultDrawer.DrawLongCut(draws, round)] };
    }

    /// <summary>A round in which the manager in charge dies after the primary, so that the other one must recover.</summary>
    public static Round DrawHandover(long seed, LabEngine? only = null)
    {
        var draws = new Draws(~seed);
        var round = Draw(seed, only);
        var kind = draws.Of((2, FaultKind.Kill), (1, FaultKind.Hang));
        var recoveryStart = kind == FaultKind.Hang ? round.Settings.ToleranceMilliseconds : 0;
        return round with
        {
            Placement = new Placement([.. round.SourceOf.Select(_ => 0)], [0, 0]) { Store = 0 },
            BacklogSeconds = 6,
            Faults =
            [
                new Fault(kind, FaultTarget.Primary, 0, recoveryStart + 20_000),
                new Fault(FaultKind.ManagerKill, FaultTarget.ManagerInCharge, recoveryStart + draws.Below(800), 20_000),
            ],
        };
    }

    /// <summary>A round in a protected cluster of three to five servers. Every fault ends, so the cluster must recover fully.</summary>
    public static Round DrawProtected(long seed, LabEngine? only = null)
    {
        var draws = new Draws(~seed);
        var round = Draw(seed, only);
        IReadOnlyList<int> sourceOf = round.SourceOf.Count is >= 3 and <= 5 ? round.SourceOf : [-1, 0, 0];
        var positioning = round.Settings.Positioning;
        round = round with
        {
            SourceOf = sourceOf,
            Settings = round.Settings with
            {
                Positioning = positioning == Positioning.FileAndPosition ? Positioning.Gtid : positioning,
                Waiting = Waiting.OneReplica,
                Syncing = Syncing.Everything,
                FirstPrimaryStartsWritable = round.Engine == LabEngine.PostgreSql,
                LossPolicy = "require",
                BlockSeconds = 1,
                HasAgents = true,
            },
            Placement = DrawPlacement(draws, sourceOf.Count) with { Neighbors = 0 },
            Strangers = [],
            ExpectsSelfFencing = true,
            IsProtected = true,
        };
        return round with { Faults = FaultDrawer.DrawProtected(draws, round) };
    }

    private static Placement DrawPlacement(Draws draws, int servers)
    {
        var sides = draws.Of((3, 2), (4, 3), (1, 4));
        int[] serverSides = [0, .. Enumerable.Range(1, servers - 1).Select(_ => draws.Below(sides))];
        if (draws.Chance(8))
        {
            // The first primary and its neighbors are alone behind one switch.
            int[] apart = [0, .. serverSides.Skip(1).Select(side => Math.Max(1, side))];
            return new Placement(apart, [1]) { Neighbors = draws.Of((3, 1), (1, 2), (1, 3)) };
        }
        var managers = draws.Of((15, 1), (2, 2), (3, 3));
        // Some host is always away from side 0, so that there is a link to cut.
        var first = serverSides.Max() == 0 ? 1 : draws.Below(sides);
        int[] managerSides = [.. Enumerable.Range(0, managers).Select(index => (first + index) % sides)];
        var hasStore = managers > 1 || draws.Chance(10);
        return new Placement(serverSides, managerSides) { Store = hasStore ? draws.Below(sides) : null };
    }

    private static List<Trait> DrawTraits(Draws draws, LabEngine engine) =>
        [
            .. Enum.GetValues<Trait>()
                .Where(trait => trait <= (engine == LabEngine.PostgreSql ? Trait.WalArchive : Trait.ReadWriteClients))
                .Where(_ => draws.Chance(22)),
        ];

    /// <summary>2 to 7 servers; one tier, or a second one below one of the replicas.</summary>
    private static IReadOnlyList<int> DrawLayout(Draws draws)
    {
        var count = draws.Of((2, 2), (12, 3), (8, 4), (4, 5), (1, 6), (1, 7));
        var hasSecondTier = count > 3 && draws.Chance(40);
        return [-1, .. Enumerable.Range(1, count - 1).Select(i => hasSecondTier && i > 2 && draws.Chance(60) ? 2 : 0)];
    }

    private static Settings DrawMySql(Draws draws, LabEngine engine)
    {
        var positioning =
            engine == LabEngine.MariaDb
                ? draws.Of(
                    (7, Positioning.Gtid),
                    (2, Positioning.OwnDomains),
                    (1, Positioning.CurrentPosition),
                    (1, Positioning.FileAndPosition)
                )
                : draws.Of((10, Positioning.Gtid), (1, Positioning.FileAndPosition));
        return DrawCommon(draws) with
        {
            Positioning = positioning,
            Syncing = draws.Of((3, Syncing.Everything), (3, Syncing.NotTheBinaryLog), (2, Syncing.Nothing)),
            Appliers = draws.Of((1, 0), (1, 4)),
            HasJob = draws.Chance(10),
        };
    }

    private static Settings DrawPostgreSql(Draws draws) =>
        DrawCommon(draws) with
        {
            FirstPrimaryStartsWritable = true,
            HasAgents = draws.Chance(50),
        };

    private static Settings DrawCommon(Draws draws) =>
        new()
        {
            Waiting = draws.Of((4, Waiting.Nobody), (5, Waiting.OneReplica), (1, Waiting.OneReplicaBriefly)),
            FirstPrimaryStartsWritable = draws.Chance(40),
            HasOpenSession = draws.Chance(20),
            LossPolicy = draws.Of((4, "prefer"), (5, "require"), (1, "none")),
            ToleranceMilliseconds = draws.Of((3, 4000), (1, 10_000), (1, 15_000)),
            BlockSeconds = draws.Of((4, 1), (1, 3600)),
            MakesPrimaryWritable = draws.Chance(70),
            PollSeconds = draws.Of((3, 1), (1, 5)),
        };

    private static IReadOnlyList<Stranger> DrawStrangers(Draws draws, LabEngine engine, IReadOnlyList<int> sourceOf)
    {
        // The last server, so that one replica at least is like all others.
        var server = sourceOf.Count - 1;
        if (!draws.Chance(30) || server < 2 || sourceOf[server] != 0)
        {
            return [];
        }
        var kind =
            engine == LabEngine.PostgreSql
                ? draws.Of((1, StrangerKind.Delayed), (1, StrangerKind.Subscribed))
                : draws.Of(
                    (3, StrangerKind.Delayed),
                    (3, StrangerKind.Filtered),
                    (2, StrangerKind.Broken),
                    (2, StrangerKind.NotReceiving),
                    (2, StrangerKind.Locked),
                    (2, StrangerKind.Flushed)
                );
        return [new Stranger(server, kind, kind == StrangerKind.Delayed ? draws.Of((1, 5), (1, 3600)) : 0)];
    }
}
