using System.Globalization;
using Ham4Db.Bench.Rivals;
using Ham4Db.Topologies;

namespace Ham4Db.Bench;

/// <summary>What a manager without clusters costs after its start and one request, and how long <c>ham4db status</c> takes.</summary>
internal static class IdleBench
{
    private const int Commands = 5;

    // By then the manager has prepared the code of a failover.
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(12);

    public static async Task<int> RunAsync(string[] args)
    {
        var products = Product.From(args).FindAll(product => product.Rival is null);
        var rounds = int.Parse(BenchArguments.Find(args, "--rounds") ?? "3");
        var comparison = new Comparison([.. products.Select(product => product.Name)]);
        foreach (var product in Enumerable.Range(0, rounds).SelectMany(_ => products))
        {
            await using var service = await ServiceProcess.StartAsync(product, []);
            await RunStatusAsync(product, service.Address);
            await Task.Delay(Settling);
            comparison.Add(
                product.Name,
                new()
                {
                    ["CPU time since the start, ms"] = service.ProcessorTime.TotalMilliseconds,
                    ["resident, MB"] = ProcessFigures.ResidentMegabytes(service.Id),
                    ["private, MB"] = ProcessFigures.PrivateMegabytes(service.Id),
                }
            );
            for (var command = 0; command < Commands; command++)
            {
                var (real, processor) = await RunStatusAsync(product, service.Address);
                comparison.Add(product.Name, new() { ["ham4db status, ms"] = real, ["its CPU time, ms"] = processor });
            }
        }

        comparison.Print("an idle manager");
        return 0;
    }

    /// <returns>The command's duration and its CPU time, in milliseconds.</returns>
    private static async Task<(double Real, double Processor)> RunStatusAsync(Product product, Uri api)
    {
        const string Timed = """TIMEFORMAT='%R %U %S'; { time "$@" >/dev/null; } 2>&1""";
        var said = await Shell.RunAsync(
            "bash",
            ["-c", Timed, "-", .. product.Service, "status", "--api", $"{api}"],
            default
        );
        var times = Array.ConvertAll(said.Split(' '), text => 1000 * double.Parse(text, CultureInfo.InvariantCulture));
        return (times[0], times[1] + times[2]);
    }
}
