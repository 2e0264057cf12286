using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Ham4Db.Bench.Rivals;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Bench;

/// <summary>
/// What the whole service costs by the size of the fleet, and whether a dead primary is replaced as quickly in a large one: simulated servers in one process, the service
/// as users start it in another, five instances to a cluster, ten transactions a second on each primary.
/// </summary>
internal static class ScaleBench
{
    public const int ClusterSize = 5;

    private const int WritesPerSecond = 10;

    private static readonly JsonSerializerOptions Format = new()
    {
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
    };
    private static readonly TimeSpan FoundWithin = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan RecoveredWithin = TimeSpan.FromMinutes(1);

    public static async Task<int> RunAsync(string[] args)
    {
        var sizes = (BenchArguments.Find(args, "--instances") ?? "100,1000,5000").Split(',').Select(int.Parse).ToList();
        var seconds = int.Parse(BenchArguments.Find(args, "--seconds") ?? "60", CultureInfo.InvariantCulture);
        var kills = int.Parse(BenchArguments.Find(args, "--kills") ?? "5", CultureInfo.InvariantCulture);
        foreach (var size in sizes)
        {
            foreach (var product in Product.From(args).Where(product => product.Rival is null))
            {
                var result = await MeasureAsync(product, size, TimeSpan.FromSeconds(seconds), kills);
                Console.WriteLine($"{product.Name}: {JsonSerializer.Serialize(result, Format)}");
            }
        }
        return Environment.ExitCode;
    }

    public static Task<SimulationProcess> StartFleetAsync(int instances) =>
        SimulationProcess.StartAsync(instances, ClusterSize, WritesPerSecond);

    public static Task<ServiceProcess> StartServiceAsync(Product product, SimulationProcess fleet) =>
        ServiceProcess.StartAsync(
            product,
            new()
            {
                ["MySQLTopologyUser"] = "manager",
                ["MySQLTopologyPassword"] = "manager",
                ["DiscoveryAllowedHosts"] = new[] { "127.0.0.0/8" },
                ["DiscoverySeeds"] = fleet.Seeds.Select(host => $"{host}:{fleet.Port}"),
                ["RecoverMasterClusterFilters"] = new[] { "*" },
            }
        );

    /// <returns>How long it has taken.</returns>
    public static async Task<TimeSpan> UntilFoundAsync(ServiceProcess service, int instances)
    {
        var watch = Stopwatch.StartNew();
        while (service.CountRows(FleetTables.Directory) is var known && known < instances)
        {
            if (watch.Elapsed > FoundWithin)
            {
                throw new InvalidOperationException(
                    $"Of {instances} instances {known} were found within {FoundWithin.TotalMinutes} min."
                );
            }
            await Task.Delay(200);
        }

        return watch.Elapsed;
    }

    private static async Task<ScaleResult> MeasureAsync(Product product, int instances, TimeSpan duration, int kills)
    {
        await using var fleet = await StartFleetAsync(instances);
        await using var service = await StartServiceAsync(product, fleet);
        var found = await UntilFoundAsync(service, instances);

        // What runs often is compiled for speed in the first minute.
        await Task.Delay(duration);
        var (before, cpu) = (await service.ReadMetricsAsync(), service.ProcessorTime);
        var watch = Stopwatch.StartNew();
        await Task.Delay(duration);
        var (after, used, took) = (await service.ReadMetricsAsync(), service.ProcessorTime - cpu, watch.Elapsed);
        var probes = after.Sum("ham4db_probe_seconds_count") - before.Sum("ham4db_probe_seconds_count");
        var load = (await File.ReadAllTextAsync("/proc/loadavg")).Split(' ')[0];
        var falseRecoveries = service.CountRows(FleetTables.Recoveries);
        List<double> promotions = [];
        try
        {
            foreach (var seed in fleet.Seeds.Take(kills))
            {
                promotions.Add((await fleet.KillPrimaryAsync(seed, ClusterSize, RecoveredWithin)).TotalMilliseconds);
            }
        }
        catch (TimeoutException)
        {
            // The other figures tell why.
            promotions.Add(double.PositiveInfinity);
            Environment.ExitCode = 1;
        }

        return new ScaleResult
        {
            Instances = instances,
            FoundAfterSeconds = found.TotalSeconds,
            ProbesPerSecond = probes / took.TotalSeconds,
            UnansweredProbes =
                (
                    after.Sum("ham4db_probe_seconds_count", "answered=\"no\"")
                    - before.Sum("ham4db_probe_seconds_count", "answered=\"no\"")
                ) / probes,
            CpuMillisecondsPerProbe = used.TotalMilliseconds / probes,
            CpuPercentOfOneCore = used / took * 100,
            TickLatenessP99Milliseconds = after.Quantile(before, "ham4db_tick_lateness_seconds", 0.99) * 1000,
            ResidentMegabytes = service.ResidentBytes / 1048576.0,
            FalseRecoveries = falseRecoveries,
            Load = load,
            DeathToPromotionMilliseconds = promotions.Count == 0 ? null : Statistics.Of(promotions).Median,
            DeathsToPromotionMilliseconds = promotions,
        };
    }
}
