using System.Text.Json;
using Ham4Db.Bench.Rivals;
using Ham4Db.Topologies;
using Ham4Db.Topologies.Routing;

namespace Ham4Db.Bench.Soak;

/// <summary>
/// Switchovers and rolling restarts of all managers and agents, as in an upgrade, in the recommended layout and under
/// writes. None of them may raise an alert, suspend the primary or lose a row.
/// </summary>
internal sealed class PlannedWork(BenchServers servers, Contender managers, Application application, SoakFaults faults)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly HashSet<string> _alerts = [];
    private int _suspensions;

    public static async Task<int> RunAsync(string[] args)
    {
        var switchovers = int.Parse(BenchArguments.Find(args, "--switchovers") ?? "100");
        var upgrades = int.Parse(BenchArguments.Find(args, "--upgrades") ?? "20");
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

        await using var application = new Application(
            () => servers.Writer.Connection(RouterProgram.Host, router.Port),
            servers.Writer.Table,
            poolSize: 1
        );
        var faults = new SoakFaults(servers, managers, router);
        var work = new PlannedWork(servers, managers, application, faults);
        var failures = await work.RepeatAsync("switchover", switchovers, faults.SwitchOverAsync);
        failures += await work.RepeatAsync("upgrade", upgrades, work.RestartAllAsync);
        return failures + await work.CountHarmAsync() == 0 ? 0 : 1;
    }

    private static int CountSuspensions(string log) =>
        File.ReadLines(log).Count(line => line.Contains("The primary is suspended", StringComparison.Ordinal));

    private async Task<int> RepeatAsync(string name, int count, Func<Task> runAsync)
    {
        List<double> gaps = [];
        var failures = 0;
        for (var round = 1; round <= count; round++)
        {
            var began = RunClock.Now;
            try
            {
                await runAsync();
                await UntilSettledAsync();
                await CollectAlertsAsync();
            }
            catch (Exception exception) when (exception is InvalidOperationException or HttpRequestException)
            {
                Console.WriteLine($"{name} {round} failed: {exception.Message}");
                failures++;
            }

            gaps.Add(application.GapSince(began).TotalSeconds);
            Console.WriteLine($"{name} {round}: {(RunClock.Now - began).TotalSeconds:F1} s, gap {gaps[^1]:F2} s");
        }

        if (count > 0)
        {
            Console.WriteLine(
                $"{count} {name}s, {failures} failed; gap: median {Statistics.Of(gaps).Median:F2} s, longest {gaps.Max():F2} s"
            );
        }

        return failures;
    }

    private async Task RestartAllAsync()
    {
        for (var index = 0; index < managers.Apis.Count; index++)
        {
            await managers.RestartAsync(index, ServerLauncher.SignalTerminate);
            await UntilSettledAsync();
        }

        for (var index = 0; index < servers.All.Count; index++)
        {
            // The restart empties the log.
            _suspensions += CountSuspensions(servers.Agents.LogPaths.ElementAt(index));
            await servers.Agents.RestartAsync(index);
            await UntilSettledAsync();
        }
    }

    // An operator continues when every manager is ready and the cluster is protected.
    private async Task UntilSettledAsync()
    {
        using var limit = new CancellationTokenSource(Patience);
        await managers.UntilReadyAsync(limit.Token);
        await managers.UntilProtectedAsync(limit.Token);
    }

    // Each list has only its latest page, so it is read after every round.
    private async Task CollectAlertsAsync()
    {
        using var http = new HttpClient { BaseAddress = new Uri(managers.Apis[0]) };
        var detections = await http.GetFromJsonAsync<List<JsonElement>>("v2/detections");
        var recoveries = await http.GetFromJsonAsync<List<JsonElement>>("v2/recoveries");
        _alerts.UnionWith(detections!.Select(detection => $"{detection}"));
        _alerts.UnionWith(recoveries!.Where(IsUnplanned).Select(recovery => $"recovery {recovery.GetProperty("uid")}"));

        static bool IsUnplanned(JsonElement recovery) =>
            !recovery.GetProperty("kind").ValueEquals("plannedTakeover")
            || recovery.GetProperty("status").GetString() is not ("succeeded" or "running");
    }

    private async Task<int> CountHarmAsync()
    {
        var suspensions = _suspensions + servers.Agents.LogPaths.Sum(CountSuspensions);
        var lost = await application.CountLostAsync(await faults.FindPrimaryAsync(), CancellationToken.None);
        foreach (var alert in _alerts)
        {
            Console.WriteLine($"alert: {alert}");
        }

        Console.WriteLine(
            $"alerts: {_alerts.Count}, suspensions: {suspensions}, commits: {application.Commits}, lost: {lost}"
        );
        return _alerts.Count + suspensions + lost;
    }
}
