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
        var faults = DrawFaults(draws, engine, sourceOf.Count);
        return new Round
        {
            Seed = seed,
            Engine = engine,
            SourceOf = sourceOf,
            Settings = settings,
            Strangers = DrawStrangers(draws, engine, sourceOf),
            Faults = faults,
        };
    }

    /// <summary>2 to 7 servers; one tier, or a second one below one of the replicas.</summary>
    private static IReadOnlyList<int> DrawLayout(Draws draws)
    {
        var count = draws.Of((1, 2), (5, 3), (4, 4), (3, 5), (1, 6), (1, 7));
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
            LossPolicy = draws.Of((6, "prefer"), (3, "require"), (1, "none")),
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

    private static List<Fault> DrawFaults(Draws draws, LabEngine engine, int servers)
    {
        var faults = new List<Fault> { DrawFirst(draws, engine) };
        var count = draws.Of((4, 1), (4, 2), (2, 3));
        while (faults.Count < count)
        {
            var target = draws.Of((1, FaultTarget.Primary), (servers > 2 ? 1 : 0, FaultTarget.Replica));
            faults.Add(
                draws.Of((2, 0), (2, 1), (1, 2)) switch
                {
                    // In the middle of what the manager does about the fault before.
                    0 => new Fault(FaultKind.ManagerKill, target, draws.Between(0, 900), draws.Between(0, 3000)),
                    1 => new Fault(
                        draws.Of((3, FaultKind.Kill), (1, FaultKind.Hang)),
                        target,
                        draws.Between(0, 6000),
                        DrawReturn(draws)
                    ),
                    _ => new Fault(FaultKind.Takeover, FaultTarget.Primary, draws.Between(2000, 8000), null),
                }
            );
        }

        return faults;
    }

    private static Fault DrawFirst(Draws draws, LabEngine engine)
    {
        var isMySql = engine != LabEngine.PostgreSql;
        var kind = draws.Of(
            (8, FaultKind.Kill),
            (4, FaultKind.Hang),
            (4, FaultKind.PowerCut),
            (3, FaultKind.OldCopy),
            (1, FaultKind.Slow),
            (2, FaultKind.NoConnections),
            (isMySql ? 1 : 0, FaultKind.FullDisk),
            (isMySql ? 2 : 0, FaultKind.CableCut),
            (isMySql ? 1 : 0, FaultKind.ManagerCutOff),
            (isMySql ? 1 : 0, FaultKind.ReplicaCutOff),
            (1, FaultKind.ManagerKill),
            (1, FaultKind.Takeover)
        );
        return kind switch
        {
            FaultKind.Takeover => new Fault(kind, FaultTarget.Primary, 0, null),
            FaultKind.Kill or FaultKind.Hang => new Fault(kind, FaultTarget.Primary, 0, DrawReturn(draws)),
            FaultKind.PowerCut or FaultKind.OldCopy => new Fault(kind, FaultTarget.Primary, 0, draws.Between(200, 8000))
            {
                StateAgeMilliseconds = draws.Between(100, 3000),
            },
            _ => new Fault(kind, FaultTarget.Primary, 0, draws.Between(1000, 8000)),
        };
    }

    /// <summary>At any moment: while nobody has noticed, in the middle of the failover, long after it, or never.</summary>
    private static int? DrawReturn(Draws draws) =>
        draws.Of((3, 0), (3, 1), (3, 2), (1, 3)) switch
        {
            0 => draws.Between(50, 600),
            1 => draws.Between(600, 2500),
            2 => draws.Between(2500, 10_000),
            _ => null,
        };
}
