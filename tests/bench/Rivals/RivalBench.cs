using System.Data.Common;
using System.Diagnostics;
using Ham4Db.Topologies;

namespace Ham4Db.Bench.Rivals;

/// <summary>Ham4Db as a process, in turn with a rival where there is one, each round on five new servers. The client asks the servers who takes writes, so that no product's API counts.</summary>
internal static class RivalBench
{
    private const string LostRows = "lost rows";
    private const string MostWritable = "most writable at once";

    private static readonly TimeSpan Watching = TimeSpan.FromSeconds(10);

    /// <summary>From discovery to the fault. orchestrator recovers nothing in its first seconds; .NET optimises its code for about a minute.</summary>
    public static TimeSpan Settling { get; set; } = TimeSpan.FromSeconds(6);

    /// <param name="rival">Its command; null for none.</param>
    /// <param name="engine">The servers.</param>
    /// <param name="faults">kill, hang or takeover.</param>
    /// <param name="managers">Of several, the one in charge dies with the primary.</param>
    /// <param name="rounds">For each fault and product.</param>
    public static async Task<int> RunAsync(
        string? rival,
        string engine,
        IEnumerable<string> faults,
        int managers,
        int rounds
    )
    {
        var code = 0;
        foreach (var fault in faults)
        {
            List<(string? Command, string Name, double Value)> figures = [];
            foreach (var command in Enumerable.Range(0, rounds).SelectMany(_ => new[] { null, rival }.Distinct()))
            {
                try
                {
                    figures.AddRange(
                        (await MeasureAsync(command, engine, fault, managers)).Select(figure =>
                            (command, figure.Key, figure.Value)
                        )
                    );
                }
                catch (Exception exception) when (exception is InvalidOperationException or OperationCanceledException)
                {
                    Console.WriteLine($"A round of {command ?? "Ham4Db"} failed: {exception.Message}");
                    code = 1;
                }
            }

            if (figures.Exists(figure => figure is (null, LostRows, > 0) or (null, MostWritable, > 1)))
            {
                code = 1;
            }
            Console.WriteLine(
                $"{$"{engine}, {fault}, managers: {managers}", -36}{"Ham4Db", -32}{"rival", -32}rival / Ham4Db"
            );
            foreach (var row in figures.GroupBy(figure => figure.Name))
            {
                var (ours, theirs) = (
                    Statistics.Of(row.Where(f => f.Command is null).Select(f => f.Value)),
                    Statistics.Of(row.Where(f => f.Command is not null).Select(f => f.Value))
                );
                Console.WriteLine(
                    $"  {row.Key, -34}{Cell(ours), -32}{Cell(theirs), -32}{(ours.Median > 0 && theirs.Count > 0 ? $"{theirs.Median / ours.Median:F1}" : "")}"
                );
            }
        }

        return code;
    }

    private static string Cell(Statistics figures) =>
        figures.Count == 0 ? "" : $"{figures.Median:F0} ({figures.Min:F0} to {figures.Max:F0}; {figures.Count})";

    private static async Task<Dictionary<string, double>> MeasureAsync(
        string? rival,
        string engine,
        string fault,
        int managers
    )
    {
        await using var servers = await BenchServers.StartAsync(engine);
        using var limit = new CancellationTokenSource(Settling + TimeSpan.FromMinutes(2));
        await using var contender = new Contender(rival, servers);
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

        if (managers > 1 && fault != "takeover")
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
        else
        {
            await contender.SwitchOverAsync(servers.All[1], limit.Token);
        }
        if (fault == "takeover")
        {
            figures["whole call, ms"] = (RunClock.Now - faultAt).TotalMilliseconds;
        }
        var first = await writer.WaitForAsync(write => write.Port != servers.Primary.Port, limit.Token);
        await writer.StopAsync();
        figures["without writes, ms"] = (
            first.AcknowledgedAt - writer.Acknowledged.Last(write => write.Port == servers.Primary.Port).AcknowledgedAt
        ).TotalMilliseconds;
        figures[LostRows] = (
            await writer.VerifyNoneLostAsync(servers.All.Single(server => server.Port == first.Port), limit.Token)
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
