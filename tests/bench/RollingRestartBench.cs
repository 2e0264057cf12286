using Ham4Db.Bench.Rivals;
using Ham4Db.Topologies;
using Ham4Db.Topologies.Routing;

namespace Ham4Db.Bench;

/// <summary>Measures what an application behind PgBouncer sees of a rolling restart.</summary>
internal static class RollingRestartBench
{
    public static async Task<int> RunAsync(string[] args)
    {
        await using var cluster = new RoutedCluster(Contender.Service, "pgbouncer", CancellationToken.None);
        await cluster.StartAsync("postgresql");
        await cluster.StartAgentsAsync();
        await using var application = cluster.StartApplication();
        await cluster.UntilItCommitsAsync(application);
        List<(double Total, double Gap)> rounds = [];
        for (var left = int.Parse(BenchArguments.Find(args, "--rounds") ?? "5"); left > 0; left--)
        {
            var began = RunClock.Now;
            await cluster.RunAsync("rolling-restart");
            rounds.Add(((RunClock.Now - began).TotalSeconds, application.GapSince(began).TotalSeconds));
        }

        var lost = await application.CountLostAsync(await cluster.FindWriterAsync(), CancellationToken.None);
        Console.WriteLine($"median duration: {Statistics.Of(rounds.Select(round => round.Total)).Median:F1} s");
        Console.WriteLine($"median longest write gap: {Statistics.Of(rounds.Select(round => round.Gap)).Median:F2} s");
        Console.WriteLine($"commits: {application.Commits}, failed: {application.Errors.Count}, lost: {lost}");
        return application.Errors.Count + lost == 0 ? 0 : 1;
    }
}
