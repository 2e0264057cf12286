using System.Globalization;
using Ham4Db.Bench.Rivals;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Bench;

/// <summary>What a manager does to a healthy simulated fleet while it runs for only a quarter of the time.</summary>
internal static class OverloadBench
{
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RecoveredWithin = TimeSpan.FromMinutes(1);

    public static async Task<int> RunAsync(string[] args)
    {
        var instances = int.Parse(BenchArguments.Find(args, "--instances") ?? "1000", CultureInfo.InvariantCulture);
        var seconds = int.Parse(BenchArguments.Find(args, "--seconds") ?? "60", CultureInfo.InvariantCulture);
        foreach (var product in Product.From(args).Where(product => product.Rival is null))
        {
            Console.WriteLine(
                $"{product.Name}: {await MeasureAsync(product, instances, TimeSpan.FromSeconds(seconds))}"
            );
        }

        return 0;
    }

    private static async Task<string> MeasureAsync(Product product, int instances, TimeSpan duration)
    {
        await using var fleet = await ScaleBench.StartFleetAsync(instances);
        await using var service = await ScaleBench.StartServiceAsync(product, fleet);
        await ScaleBench.UntilFoundAsync(service, instances);
        await Task.Delay(WarmUp);
        using var end = new CancellationTokenSource();
        var starving = service.StarveAsync(end.Token);
        await Task.Delay(duration);
        var harm =
            $"{service.CountLogLines(" Dead")} findings of dead servers, "
            + $"{service.CountLogLines(" Unreachable")} of unreachable ones, "
            + $"{service.CountLogLines("Asking the replicas")} orders to reconnect, "
            + $"{service.CountRows(FleetTables.Recoveries)} recoveries, "
            + $"{service.CountLogLines("short of processor time")} warnings of an overload";
        var replacement = await KillAsync(fleet);
        await end.CancelAsync();
        await starving;
        return $"{harm}; a primary that was then killed {replacement}";
    }

    private static async Task<string> KillAsync(SimulationProcess fleet)
    {
        try
        {
            var took = await fleet.KillPrimaryAsync(fleet.Seeds[0], ScaleBench.ClusterSize, RecoveredWithin);
            return $"was replaced after {took.TotalSeconds:F1} s";
        }
        catch (TimeoutException)
        {
            return $"was not replaced within {RecoveredWithin.TotalSeconds} s";
        }
    }
}
