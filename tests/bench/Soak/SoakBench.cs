using System.Text.Json;
using Ham4Db.Bench.Rivals;
using Ham4Db.Topologies;
using Ham4Db.Topologies.Routing;

namespace Ham4Db.Bench.Soak;

/// <summary>
/// A protected MariaDB cluster with three managers, their store, HAProxy and an application, under a fault every minute.
/// It shows whether anything grows without a bound.
/// </summary>
internal static class SoakBench
{
    private const int Parts = 6;

    public static async Task<int> RunAsync(string[] args)
    {
        var minutes = int.Parse(BenchArguments.Find(args, "--minutes") ?? "120");
        await using var servers = await BenchServers.StartAsync(new("mariadb", IsProtected: true));
        await using var router = new RouterProgram("haproxy");
        await router.StartAsync(servers.All, progress: null, CancellationToken.None);
        await using var managers = new Contender(Product.Ours, servers)
        {
            Settings = await StoreOnCluster.ConfigureAsync((Topology)servers.Owner, router),
        };
        using (var limit = new CancellationTokenSource(TimeSpan.FromMinutes(5)))
        {
            await managers.StartAsync(3, limit.Token);
        }

        Console.WriteLine($"The managers' files are in {managers.Folder}.");
        await using var application = new Application(
            () => servers.Writer.Connection(RouterProgram.Host, router.Port),
            servers.Writer.Table,
            poolSize: 1
        );
        using var http = new HttpClient();
        var faults = new SoakFaults(servers, managers, router);
        var sampler = new SoakSampler(servers, managers, http);
        List<Dictionary<string, double>> samples = [];
        var failures = 0;
        using var timer = new PeriodicTimer(TimeSpan.FromMinutes(1));
        for (var minute = 0; minute < minutes; minute++)
        {
            var began = RunClock.Now;
            var (fault, problem) = await faults.StrikeAsync(minute);
            await timer.WaitForNextTickAsync();
            try
            {
                await AcknowledgeAsync(http, managers);
                samples.Add(await sampler.SampleAsync());
                var figures = string.Join(' ', samples[^1].Values.Select(value => $"{value:F0}"));
                var gap = application.GapSince(began).TotalSeconds;
                Console.WriteLine($"{minute + 1, 3} {fault, -16} gap {gap, 5:F1} s  {figures}  {problem}");
            }
            catch (Exception exception) when (exception is not OutOfMemoryException)
            {
                problem = $"{problem} {exception.Message}";
                Console.WriteLine($"{minute + 1, 3} {fault, -16} no sample: {problem}");
            }

            failures += problem is null ? 0 : 1;
        }

        Print(samples);
        var lost = await application.CountLostAsync(await faults.FindPrimaryAsync(), CancellationToken.None);
        Console.WriteLine($"commits: {application.Commits}, lost: {lost}, minutes with a problem: {failures}");
        return lost + failures == 0 ? 0 : 1;
    }

    // This stands for the operator who has reviewed the recoveries and the exports.
    private static async Task AcknowledgeAsync(HttpClient http, Contender managers)
    {
        var cluster = await managers.FindClusterAsync() ?? throw new InvalidOperationException("No cluster is listed.");
        var url = $"{managers.Apis[0]}v2/clusters/{cluster.GetProperty("clusterId")}";

        // Repeated failovers that nobody acknowledges block the next one.
        using var answer = await http.PostAsJsonAsync($"{url}/acknowledge", new { comment = "soak" });
        answer.EnsureSuccessStatusCode();
        var path = $"{url}/exports";
        var exports = await http.GetFromJsonAsync<JsonElement>(path);
        foreach (var directory in exports.GetProperty("directories").EnumerateArray())
        {
            // The agent may just have deleted it, so the next sample judges the result.
            using var _ = await http.PostAsJsonAsync(
                $"{path}/{directory.GetProperty("uid")}/acknowledgment",
                new { keepDays = 0 }
            );
        }
    }

    private static void Print(List<Dictionary<string, double>> samples)
    {
        var parts = samples.Chunk(Math.Max(1, (samples.Count + Parts - 1) / Parts)).ToList();
        Console.WriteLine($"Medians of {parts.Count} consecutive parts of the run:");
        foreach (var name in samples.SelectMany(sample => sample.Keys).Distinct())
        {
            var medians = parts.Select(part => $"{Statistics.Of(part.Select(sample => sample[name])).Median, 9:F0}");
            Console.WriteLine($"  {name, -36}{string.Concat(medians)}");
        }
    }
}
