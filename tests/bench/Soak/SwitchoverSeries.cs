using Ham4Db.Bench.Rivals;

namespace Ham4Db.Bench.Soak;

/// <summary>Switches a protected MariaDB cluster over again and again, and shows the memory of its agents and its manager.</summary>
internal static class SwitchoverSeries
{
    private const int Lines = 10;

    public static async Task<int> RunAsync(string[] args)
    {
        var count = int.Parse(BenchArguments.Find(args, "--count") ?? "1000");
        await using var servers = await BenchServers.StartAsync(new("mariadb", IsProtected: true));
        await using var manager = new Contender(Product.Ours, servers);
        using (var limit = new CancellationTokenSource(TimeSpan.FromMinutes(3)))
        {
            await manager.StartAsync(1, limit.Token);
        }

        Console.WriteLine("switchovers  largest agent, MB (private)  manager, MB (private)");
        Print(0);
        var refused = 0;
        for (var done = 0; done < count && refused <= count; )
        {
            try
            {
                await manager.SwitchOverAsync(servers.All[done % 3], servers.All[(done + 1) % 3], default);
                done++;
            }
            catch (InvalidOperationException exception)
            {
                // The former primary may not have reconnected yet.
                Console.Error.WriteLine($"Switchover {done + 1}: {exception.Message}");
                refused++;
                await Task.Delay(200);
                continue;
            }

            if (done % Math.Max(1, count / Lines) == 0)
            {
                Print(done);
            }
        }

        Console.WriteLine($"refused or failed: {refused}");
        return refused <= count ? 0 : 1;

        void Print(int done) =>
            Console.WriteLine(
                $"{done, 11}  {Memory(servers.Agents.ProcessIds), 27}  {Memory([.. manager.ProcessIds]), 21}"
            );
    }

    private static string Memory(IReadOnlyList<int> ids) =>
        $"{ids.Max(ProcessFigures.ResidentMegabytes):F0} ({ids.Max(ProcessFigures.PrivateMegabytes):F0})";
}
