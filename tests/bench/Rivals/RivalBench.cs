using System.Data.Common;
using System.Diagnostics;
using Ham4Db.Topologies;

namespace Ham4Db.Bench.Rivals;

/// <summary>Ham4Db as a process, in turn with a rival where there is one, each round on new servers. The client asks the servers who takes writes, so that no product's API counts.</summary>
internal static class RivalBench
{
    private const string LostRows = "lost rows";
    private const string MostWritable = "most writable at once";

    private static readonly TimeSpan Watching = TimeSpan.FromSeconds(10);

    /// <summary>From discovery to the fault. orchestrator recovers nothing in its first seconds; .NET optimises its code for about a minute.</summary>
    public static TimeSpan Settling { get; set; } = TimeSpan.FromSeconds(6);

    /// <param name="products">They take turns.</param>
    /// <param name="setup">The servers.</param>
    /// <param name="faults">kill, hang, partition or takeover.</param>
    /// <param name="managers">Of several, the one in charge dies with a killed or hung primary.</param>
    /// <param name="rounds">For each fault and product.</param>
    public static async Task<int> RunAsync(
        IReadOnlyList<Product> products,
        BenchSetup setup,
        IEnumerable<string> faults,
        int managers,
        int rounds
    )
    {
        var code = 0;
        foreach (var fault in faults)
        {
            var comparison = new Comparison([.. products.Select(product => product.Name)]);
            foreach (var product in Enumerable.Range(0, rounds).SelectMany(_ => products))
            {
                try
                {
                    var figures = await MeasureAsync(product, setup, fault, managers);
                    comparison.Add(product.Name, figures);
                    code |= product.IsOurs && (figures[LostRows] > 0 || figures[MostWritable] > 1) ? 1 : 0;
                }
                catch (Exception exception) when (exception is InvalidOperationException or OperationCanceledException)
                {
                    Console.WriteLine($"A round of {product.Name} failed: {exception.Message}");
                    code = 1;
                }
            }

            comparison.Print($"{setup.Engine}, {fault}, managers: {managers}");
        }

        return code;
    }

    private static async Task<Dictionary<string, double>> MeasureAsync(
        Product product,
        BenchSetup setup,
        string fault,
        int managers
    )
    {
        await using var servers = await BenchServers.StartAsync(setup with { HasNetwork = fault == "partition" });
        using var limit = new CancellationTokenSource(Settling + TimeSpan.FromMinutes(2));
        await using var contender = new Contender(product, servers);
        await contender.StartAsync(managers, limit.Token);
        var hasFailed = false;
        var replicas = await Task.WhenAll(
            servers
                .All.Skip(1)
                .Select(async server => (Server: server, Connection: await server.ConnectAsync(limit.Token)))
        );
        await using var writer = new WriterProbe(
            async ending =>
                hasFailed ? await FindWritableAsync(replicas, ending) : (servers.Primary.Host, servers.Primary.Port),
            servers.Writer
        );

        // A switchover would watch a busy root session, and the checker would measure itself.
        await using var checker = new WritableChecker(servers.All, client: fault == "takeover" ? servers.Writer : null);
        await Task.Delay(Settling + TimeSpan.FromSeconds(Random.Shared.NextDouble()), limit.Token);

        // Under the Functions host, most of the work is done in child processes, which are not counted.
        var figures = managers > 1 && Contender.Host is null ? await MeasureCostAsync(contender) : [];

        if (managers > 1 && fault is ("kill" or "hang"))
        {
            (await contender.FindInChargeAsync()).Kill(entireProcessTree: Contender.Host is not null);
        }
        hasFailed = true;
        var faultAt = RunClock.Now;
        if (fault == "kill")
        {
            servers.Primary.Kill();
        }
        else if (fault == "hang")
        {
            servers.Primary.Hang();
        }
        else if (fault == "partition")
        {
            await servers.Network!.Links.IsolateAsync(0, limit.Token);
        }
        else
        {
            await contender.SwitchOverAsync(servers.Primary, servers.All[1], limit.Token);
        }
        if (fault == "takeover")
        {
            figures["whole call, ms"] = (RunClock.Now - faultAt).TotalMilliseconds;
        }
        var first = await writer.WaitForAsync(write => !IsOn(write, servers.Primary), limit.Token);
        await writer.StopAsync();
        figures["without writes, ms"] = (
            first.AcknowledgedAt - writer.Acknowledged.Last(write => IsOn(write, servers.Primary)).AcknowledgedAt
        ).TotalMilliseconds;
        figures[LostRows] = (
            await writer.VerifyNoneLostAsync(servers.All.Single(server => IsOn(first, server)), limit.Token)
        ).Count;
        figures[MostWritable] = checker.MaxSimultaneouslyWritable;
        foreach (var (phase, at) in await contender.ReadPhasesAsync(limit.Token))
        {
            figures[$"  {phase}, ms"] = (at - RunClock.ToUtc(faultAt)).TotalMilliseconds;
        }
        figures["  first write, ms"] = (first.AcknowledgedAt - faultAt).TotalMilliseconds;
        if (fault == "hang")
        {
            figures["writable after waking, ms of 1000"] = await WakeAsync(servers.Primary, checker);
        }
        foreach (var (_, connection) in replicas)
        {
            await connection.DisposeAsync();
        }
        return figures;
    }

    private static bool IsOn(AcknowledgedWrite write, IDatabaseServer server) =>
        write.Host == server.Host && write.Port == server.Port;

    // It wakes as writable as it was.
    private static async Task<double> WakeAsync(IDatabaseServer hung, WritableChecker checker)
    {
        var woken = RunClock.Now;
        hung.Resume();
        await Task.Delay(1000);
        return checker
            .Periods.Where(period => period.Server == hung && period.FirstAnswered > woken)
            .Sum(period => period.Duration.TotalMilliseconds);
    }

    private static async Task<(string Host, int Port)> FindWritableAsync(
        (IDatabaseServer Server, DbConnection Connection)[] replicas,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            foreach (var (server, connection) in replicas)
            {
                if (await server.IsWritableAsync(connection))
                {
                    return (server.Host, server.Port);
                }
            }
            await Task.Delay(4, cancellationToken);
        }
    }

    private static async Task<Dictionary<string, double>> MeasureCostAsync(Contender contender)
    {
        var before = Sum(process => process.TotalProcessorTime.TotalMilliseconds);
        await Task.Delay(Watching);
        return new()
        {
            ["CPU of all, ms a second"] =
                (Sum(process => process.TotalProcessorTime.TotalMilliseconds) - before) / Watching.TotalSeconds,
            ["memory of all, MB"] = Sum(process => process.WorkingSet64 / 1e6),
        };

        double Sum(Func<Process, double> figure) =>
            contender.ProcessIds.Sum(id =>
            {
                using var process = Process.GetProcessById(id);
                return figure(process);
            });
    }
}
