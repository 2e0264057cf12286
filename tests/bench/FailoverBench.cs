using System.Diagnostics;
using System.Text.Json;
using Ham4Db.Bench.Rivals;

namespace Ham4Db.Bench;

/// <summary>Rounds of faults on each engine; prints for each phase least, median and largest milliseconds after the fault.</summary>
internal static class FailoverBench
{
    public static async Task<int> RunAsync(string[] args)
    {
        var rounds = int.Parse(BenchArguments.Find(args, "--rounds") ?? "5");
        string[] engines = BenchArguments.Find(args, "--engine") is { } engine
            ? [engine]
            : ["mariadb", "mysql", "postgresql", "opengauss"];
        string[] faults = BenchArguments.Find(args, "--fault") is { } fault ? [fault] : ["kill", "hang", "takeover"];
        var managers = int.Parse(BenchArguments.Find(args, "--managers") ?? "1");
        if (BenchArguments.Find(args, "--settle") is { } seconds)
        {
            RivalBench.Settling = TimeSpan.FromSeconds(int.Parse(seconds));
        }
        if (BenchArguments.Find(args, "--host") is { } host)
        {
            Contender.Host = new FunctionsHost(host);
        }
        if (args.Contains("--via"))
        {
            return await RouterBench.RunAsync(args, faults);
        }

        var code = 0;
        foreach (var one in engines)
        {
            // A rival speaks orchestrator's API, which knows MySQL and MariaDB only.
            var products = Product.From(args).FindAll(product => product.Rival is null || one != "postgresql");
            var setup = new BenchSetup(one, IsProtected: args.Contains("--protected"));
            code |=
                one == "opengauss"
                    ? await RunOpenGaussAsync(faults, rounds)
                    : await RivalBench.RunAsync(products, setup, faults, managers, rounds);
        }
        return code;
    }

    private static async Task<int> RunOpenGaussAsync(string[] faults, int rounds)
    {
        List<RoundResult> results = [];
        foreach (var fault in faults)
        {
            for (var round = 1; round <= rounds; round++)
            {
                results.Add(await RoundAsync(fault));
            }
            Print("opengauss", fault, [.. results.Where(r => r.Fault == fault)]);
        }

        return results.All(r => r is { Error.Length: 0, LostRows: 0, MostWritable: 1 }) ? 0 : 1;
    }

    private static async Task<RoundResult> RoundAsync(string fault)
    {
        using var child = Process.Start(
            new ProcessStartInfo(
                Environment.ProcessPath!,
                [typeof(FailoverBench).Assembly.Location, "failover-round", fault]
            )
            {
                UseShellExecute = false,
                RedirectStandardOutput = true,
            }
        )!;
        var output = await child.StandardOutput.ReadToEndAsync();
        await child.WaitForExitAsync();
        return JsonSerializer.Deserialize<RoundResult>(output.Trim().Split('\n')[^1])!;
    }

    private static void Print(string engine, string fault, IReadOnlyList<RoundResult> rounds)
    {
        Console.WriteLine(
            $"{engine}, {fault}: {rounds.Count} rounds, {rounds.Count(r => r.Error.Length > 0)} failed, lost rows {rounds.Sum(r => r.LostRows)}, most writable at once {rounds.Max(r => r.MostWritable)?.ToString() ?? "not measured"}"
        );
        foreach (var error in rounds.Where(r => r.Error.Length > 0))
        {
            Console.WriteLine($"  failed: {error.Error}");
        }
        var phases = rounds.SelectMany(r => r.Milliseconds.Keys).Distinct();
        foreach (var phase in phases)
        {
            var figures = Statistics.Of(
                rounds.Where(r => r.Milliseconds.ContainsKey(phase)).Select(r => r.Milliseconds[phase])
            );
            Console.WriteLine(
                $"  {phase, -36} min {figures.Min, 7:F0}  median {figures.Median, 7:F0}  max {figures.Max, 7:F0} ms"
            );
        }
    }
}
