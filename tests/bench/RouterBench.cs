using Ham4Db.Bench.Rivals;
using Ham4Db.Topologies;
using Ham4Db.Topologies.Routing;

namespace Ham4Db.Bench;

/// <summary>Measures an application behind a router beside a direct client, which writes to every server at once.</summary>
internal static class RouterBench
{
    private const int Budget = 5000;
    private const double AllowedMilliseconds = 100;

    public static async Task<int> RunAsync(string[] args, string[] faults)
    {
        var via = BenchArguments.Find(args, "--via");
        string[] engines = via switch
        {
            "pgbouncer" => ["postgresql"],
            "haproxy" or "haproxy-agent" => ["mariadb", "mysql", "postgresql"],
            _ => [],
        };
        engines = Array.FindAll(engines, engine => engine == (BenchArguments.Find(args, "--engine") ?? engine));
        var count = int.Parse(BenchArguments.Find(args, "--rounds") ?? "10");
        if (engines.Length == 0 || count < 1 || faults.Except(["kill", "hang", "takeover"]).Any())
        {
            await Console.Error.WriteLineAsync(
                "--via takes haproxy or haproxy-agent (mariadb, mysql, postgresql) or pgbouncer (postgresql), with the faults kill, hang and takeover."
            );
            return 2;
        }

        var isMet = true;
        foreach (var engine in engines)
        {
            foreach (var fault in faults)
            {
                List<Round> rounds = [];
                for (var i = 0; i < count; i++)
                {
                    rounds.Add(await RunRoundAsync(via!, engine, fault));
                }

                Console.WriteLine(
                    $"{engine} via {via}, {fault}: {count} rounds, lost rows {rounds.Sum(round => round.Lost)}"
                );
                Print("direct gap, ms", rounds.Select(round => round.DirectGap));
                Print("routed gap, ms", rounds.Select(round => round.Gap));
                var added = Print("added by the router, ms", rounds.Select(round => round.Gap - round.DirectGap));
                Print("direct failed requests", rounds.Select(round => (double)round.DirectErrors));
                var errors = Print("routed failed requests", rounds.Select(round => (double)round.Errors));
                isMet &= added.Median <= AllowedMilliseconds && rounds.TrueForAll(round => round.Lost == 0);
                isMet &= (via, fault) != ("pgbouncer", "takeover") || errors.Max == 0;
            }
        }

        return isMet ? 0 : 1;
    }

    private static async Task<Round> RunRoundAsync(string via, string engine, string fault)
    {
        await using var cluster = new RoutedCluster(Contender.Service, via, CancellationToken.None);
        await cluster.StartAsync(engine);
        await using var routed = cluster.StartApplication();
        await using var old = Direct(0);
        await Task.Delay(RivalBench.Settling);
        await using var second = Direct(1);
        await using var third = Direct(2);
        await cluster.UntilItCommitsAsync(routed);
        var (began, earlier) = (RunClock.Now, routed.Errors.Count);
        switch (fault)
        {
            case "kill":
                cluster.Servers[0].Kill();
                break;
            case "hang":
                cluster.Servers[0].Hang();
                break;
            default:
                await cluster.SwitchAsync(cluster.Servers[1], Budget);
                break;
        }

        await cluster.UntilAsync("a replica accepts writes", () => Task.FromResult(second.Commits + third.Commits > 0));
        await cluster.UntilItCommitsAsync(routed);
        var (next, successor) = second.Commits > 0 ? (second, cluster.Servers[1]) : (third, cluster.Servers[2]);
        var (stopped, resumed) = (old.CommitTimes[^1], next.CommitTimes[0]);
        return new Round(
            routed.GapSince(began).TotalMilliseconds,
            routed.Errors.Count - earlier,
            (resumed - stopped).TotalMilliseconds,
            old.CountErrors(began, resumed),
            await routed.CountLostAsync(successor, CancellationToken.None)
        );

        Application Direct(int index) =>
            new(
                () => cluster.Writing.Connection(cluster.Servers[index].Host, cluster.Servers[index].Port),
                cluster.Writing.Table,
                index == 0 ? Application.UsualPoolSize : 1
            );
    }

    private static Statistics Print(string name, IEnumerable<double> values)
    {
        var figures = Statistics.Of(values);
        Console.WriteLine(
            $"  {name, -26} min {figures.Min, 7:F0}  median {figures.Median, 7:F0}  max {figures.Max, 7:F0}"
        );
        return figures;
    }

    private sealed record Round(double Gap, int Errors, double DirectGap, int DirectErrors, int Lost);
}
