using Ham4Db.Managers.Tests.Sites;
using Ham4Db.Topologies;

namespace Ham4Db.Bench;

/// <summary>Measures how long writes stop when a protected cluster switches between two sites that are 30 ms apart.</summary>
internal static class SiteSwitchBench
{
    public static async Task<int> RunAsync(string[] args)
    {
        var engine = BenchArguments.Find(args, "--engine") ?? "mariadb";
        if (
            engine is not ("mariadb" or "postgresql")
            || !int.TryParse(BenchArguments.Find(args, "--rounds") ?? "5", out var rounds)
            || rounds < 1
        )
        {
            await Console.Error.WriteLineAsync(
                "--engine must be mariadb or postgresql, and --rounds a positive number."
            );
            return 2;
        }

        await using var lab = await SiteLab.StartAsync(engine, far: SiteLab.StandbySite.Length);
        List<double> there = [];
        List<double> back = [];
        for (var round = 0; round < rounds; round++)
        {
            there.Add(await SwitchAsync(lab, "dr", SiteLab.StandbySite));
            back.Add(await SwitchAsync(lab, "main", SiteLab.MainSite));
        }

        var primary = await lab.AwaitWritesAsync();
        await lab.Writer.StopAsync();
        var lost = await lab.Writer.VerifyNoneLostAsync(lab.Servers[primary], CancellationToken.None);
        Report("to the distant site", Statistics.Of(there));
        Report("back", Statistics.Of(back));
        Console.WriteLine($"commits: {lab.Writer.Acknowledged.Count}, lost: {lost.Count}");
        return lost.Count == 0 ? 0 : 1;
    }

    /// <returns>The longest time between two commits, in seconds.</returns>
    private static async Task<double> SwitchAsync(SiteLab lab, string name, int[] site)
    {
        await lab.AwaitLeaderAsync(site, await lab.AwaitWritesAsync());
        await lab.AwaitHealthAsync();
        var before = lab.Writer.Acknowledged.Count;
        await lab.Manager.RunAsync("site", "switch", name, "--all");
        Assert.Contains(await lab.AwaitWritesAsync(), site);
        var writes = lab.Writer.Acknowledged.Skip(before - 1).ToList();
        return writes
            .Zip(writes.Skip(1), (last, next) => new WriteOutage(last, next))
            .Max(gap => gap.Duration.TotalSeconds);
    }

    private static void Report(string direction, Statistics gaps) =>
        Console.WriteLine($"without writes, {direction}: {gaps.Median:F2} s ({gaps.Min:F2} to {gaps.Max:F2})");
}
