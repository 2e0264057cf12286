using System.Globalization;
using System.Text.RegularExpressions;
using Ham4Db.Bench;

namespace Ham4Db.Production.Tests;

/// <summary><c>./bench.sh hosts</c>: what a client of the virtual IP sees in the recommended layout, and what protection costs.</summary>
internal sealed partial class HostsBench(Trio trio, int rounds, Figures figures)
{
    private const int LoadSeconds = 5;
    private const string Programs = "postgresql pgbouncer sysbench";

    /// <summary>Like a cluster in service, it has managers that have long been connected to everything.</summary>
    public static TimeSpan Settling { get; } = TimeSpan.FromSeconds(8);

    private Lab Lab => trio.Lab;

    private Shop Shop => trio.Shop;

    [GeneratedRegex(
        @"tps = (?<rate>[0-9.]+)|transactions: +\d+ +\((?<rate>[0-9.]+) per sec",
        RegexOptions.None,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex Rate { get; }

    public static async Task<int> RunAsync(string[] args)
    {
        var engines = (BenchArguments.Find(args, "--engine") ?? "mariadb,postgresql").Split(',');
        var router = BenchArguments.Find(args, "--via") ?? "haproxy";
        var rounds = int.Parse(BenchArguments.Find(args, "--rounds") ?? "3", CultureInfo.InvariantCulture);
        var events = (BenchArguments.Find(args, "--events") ?? "switchover,crash,host,address,cost").Split(',');
        var hasRivals = args.Contains("--rivals");
        await using var supplies = new Supplies
        {
            Programs = hasRivals ? $"{Programs} {RivalsBench.Programs}" : Programs,
        };
        await supplies.InitializeAsync();
        await (hasRivals && engines.Contains("mariadb") ? supplies.AddOrchestratorAsync() : Task.CompletedTask);
        var lost = 0;
        foreach (var engine in engines)
        {
            await using var trio = await Trio.SetUpAsync(supplies, engine, router);
            var figures = new Figures();
            var bench = new HostsBench(trio, rounds, figures);
            lost += await bench.MeasureOutagesAsync(events.Except(["cost"]));
            await (events.Contains("cost") ? bench.MeasureCostAsync() : Task.CompletedTask);
            figures.Print($"{engine} through {router}");
        }

        foreach (var engine in hasRivals ? engines : [])
        {
            await new RivalsBench(supplies, rounds).RunAsync(engine);
        }

        return lost == 0 ? 0 : 1;
    }

    /// <returns>The number of lost rows.</returns>
    private async Task<int> MeasureOutagesAsync(IEnumerable<string> events)
    {
        using var client = new PooledClient(Lab);
        await client.StartAsync(Shop);
        foreach (var name in events.SelectMany(name => Enumerable.Repeat(name, rounds)))
        {
            await Shop.UntilWholeAsync();
            var victim = await PrepareAsync(name);
            await trio.UntilMonitoredFromElsewhereAsync();
            await Task.Delay(Settling);
            var began = PooledClient.Now;
            await StrikeAsync(name, victim);
            await client.UntilWritingAsync();
            figures.Add($"{name}, s without writes", client.GapSince(began).TotalSeconds);
            await (name is "host" or "address" ? Lab.ControlAsync("on", victim) : Task.CompletedTask);
            await Shop.UntilWholeAsync();
            await trio.AcknowledgeAsync();
        }

        var lost = await client.CountLostAsync(await Shop.FindPrimaryAsync());
        figures.Add("lost rows", lost);
        return lost;
    }

    // A lost host takes the primary and the virtual IP with it. "address" loses the virtual IP alone.
    private async Task<string> PrepareAsync(string name)
    {
        var (primary, holder) = (await Shop.FindPrimaryAsync(), await trio.FindHolderAsync());
        var wanted = name switch
        {
            "host" => holder,
            "address" when primary == holder => Shop.Servers.First(host => host != holder),
            _ => primary,
        };
        if (wanted != primary)
        {
            await Shop.RunAsync(primary, $"ham4db switchover shop --to {wanted}:{Lab.Port}");
            await Shop.UntilWholeAsync();
        }

        return name == "address" ? holder : wanted;
    }

    private Task StrikeAsync(string name, string victim) =>
        name switch
        {
            "switchover" => Shop.RunAsync(victim, "ham4db switchover shop"),
            "crash" => Lab.CrashAsync(victim),
            "host" or "address" => Lab.ControlAsync("off", victim),
            _ => throw new ArgumentException($"There is no event {name}.", nameof(name)),
        };

    // The same primary serves both halves, and its replicas keep replicating. The pause keeps Ham4Db from undoing the change.
    private async Task MeasureCostAsync()
    {
        var primary = await Shop.FindPrimaryAsync();
        var address = $"10.0.0.{Lab.Numbers[primary]}";
        var url = $"postgresql://shop:{Shop.Password}@{address}/shop";
        var sysbench =
            $"sysbench oltp_insert --mysql-host={address} --mysql-user=shop --mysql-password={Shop.Password} --mysql-db=shop";
        await Lab.ControlAsync("client", Lab.IsPostgreSql ? $"pgbench -iq -s 2 {url}" : $"{sysbench} prepare");
        await Shop.RunAsync(primary, "ham4db pause shop");
        foreach (var clients in Enumerable.Repeat<int[]>([1, 8], rounds).SelectMany(counts => counts))
        {
            foreach (var waits in new[] { true, false })
            {
                await Lab.QueryAsync(
                    primary,
                    Lab.IsPostgreSql
                        ? $"ALTER ROLE shop SET synchronous_commit = {(waits ? "on" : "local")}"
                        : $"SET GLOBAL rpl_semi_sync_master_enabled = {(waits ? "ON" : "OFF")}"
                );
                var output = await Lab.ControlAsync(
                    "client",
                    Lab.IsPostgreSql
                        ? $"pgbench -n -N -c {clients} -T {LoadSeconds} {url}"
                        : $"{sysbench} --threads={clients} --time={LoadSeconds} run"
                );
                var rate = double.Parse(Rate.Match(output).Groups["rate"].Value, CultureInfo.InvariantCulture);
                var name = $"{(waits ? "protected" : "asynchronous")}, {clients} clients";
                figures.Add($"{name}, commits a second", rate);
                figures.Add($"{name}, ms for each", clients * 1000 / rate);
            }
        }
    }
}
