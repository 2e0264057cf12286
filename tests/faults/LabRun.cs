using System.Text.Json;
using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Faults;
using Ham4Db.Faults.Tests.Judging;
using Ham4Db.Faults.Tests.Manager;
using Ham4Db.Faults.Tests.Reporting;
using Ham4Db.Faults.Tests.Servers;
using Ham4Db.Faults.Tests.Workload;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests;

/// <summary>One round from its first server to the verdict. Nothing of it is left, however it ends.</summary>
internal static class LabRun
{
    private static readonly TimeSpan FoundWithin = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan QuietBefore = TimeSpan.FromSeconds(1);

    // Shorter ones are what a busy machine does by itself.
    private static readonly TimeSpan ShortestOutage = TimeSpan.FromMilliseconds(50);

    public static async Task<RoundResult> RunAsync(Round round)
    {
        var (start, story) = (RunClock.Now, new Story());
        foreach (var line in RoundStory.Lines(round))
        {
            story.Tell(start, line);
        }
        var result = new RoundResult(round, [], [], null, default, "", "");
        try
        {
            await using var fleet = await LabFleet.StartAsync(round);
            await using var managers = await ManagerGroup.CreateAsync(round, fleet.ManagerOptions);
            foreach (var server in fleet.Servers)
            {
                story.Tell($"{server.Name} is {server.Address}");
            }
            try
            {
                result = await WatchAsync(round, fleet, managers, story, result);
            }
            finally
            {
                result = result with { Log = managers.ReadLog() };
            }
        }
        catch (Exception exception)
        {
            result = result with { Wrongs = [.. result.Wrongs, new Wrong(WrongKind.Lab, exception.ToString())] };
        }

        return result with
        {
            Took = RunClock.Now - start,
            Story = story.ToString(),
        };
    }

    private static async Task<RoundResult> WatchAsync(
        Round round,
        LabFleet fleet,
        ManagerGroup managers,
        Story story,
        RoundResult result
    )
    {
        await managers.StartAsync();
        using var api = new ManagerApi(managers.Addresses);
        await using var watch = new ManagerWatch(api, story);
        await fleet.StartAgentsAsync(managers.First.Address);
        await using var reigns = new ReignWatch(fleet, story);
        if (!await IsFoundAsync(fleet, api))
        {
            return result with
            {
                Wrongs =
                [
                    new Wrong(WrongKind.NotFound, $"Not all servers are known after {FoundWithin.TotalSeconds:0} s."),
                ],
            };
        }
        await using var clients = new Clients(fleet);
        await Task.Delay(QuietBefore);
        story.Tell("all servers are known, and clients write");

        var faults = new FaultRunner(round, fleet, reigns, managers.First, api, watch, story);
        await faults.RunAsync();
        var judge = new EndJudge(round, fleet, reigns, api, watch, story);
        var primary = await judge.RestAsync(clients);
        var stopped = RunClock.Now;
        await clients.StopAsync();
        story.Tell($"the clients have stopped; {clients.Acknowledged.Count} rows were acknowledged");
        var facts = new RoundFacts(
            round,
            reigns.Reigns,
            faults.Strikes,
            clients.Acknowledged,
            clients.Outages(ShortestOutage, stopped),
            watch.Silences,
            watch.During
        );
        var outages = Verdicts.OfOutages(facts).ToList();
        List<Wrong> wrongs = [.. Verdicts.OfReigns(facts), .. outages.Select(outage => outage.Wrong).OfType<Wrong>()];
        List<string> refusals = [.. outages.Where(outage => outage.Wrong is null).Select(outage => outage.Reason)];
        if (primary is null)
        {
            var said = watch.Now;
            if (said is not { Findings.Count: > 0 } and not { Reasons.Count: > 0 })
            {
                wrongs.Add(new Wrong(WrongKind.NoPrimary, "Nobody takes writes at the end, and no reason is given."));
            }
        }
        else
        {
            if (watch.Now is { } said && said.Primary != primary.Address)
            {
                wrongs.Add(
                    new Wrong(
                        WrongKind.WrongPrimary,
                        $"{primary.Name} takes writes, and ham4db says that the primary is {(said.Primary.Length > 0 ? said.Primary : "nobody")}."
                    )
                );
            }
            var (contents, differing) = await judge.CompareAsync(primary, clients.NextId());
            wrongs.AddRange(Verdicts.OfLosses(facts, primary, contents));
            wrongs.AddRange(differing);
        }

        wrongs.AddRange(await judge.FindAbsentAsync());
        await TellRecoveriesAsync(api, story);
        return result with
        {
            Wrongs = wrongs,
            Refusals = refusals,
            Outage = facts.Outages.Select(outage => outage.Length).DefaultIfEmpty().Max(),
        };
    }

    private static async Task TellRecoveriesAsync(ManagerApi api, Story story)
    {
        try
        {
            foreach (var recovery in (await api.GetAsync("recoveries")).EnumerateArray().Reverse())
            {
                story.Tell(
                    $"  ham4db: {recovery.Text("kind")} of {ManagerJson.Address(recovery.GetProperty("failed"))} at {recovery.Text("startedAt")}: {recovery.Text("status")}, successor {ManagerJson.Address(recovery.GetProperty("successor"))}, errors {recovery.Text("errors")}"
                );
            }
        }
        catch (Exception exception) when (exception is HttpRequestException or TimeoutException)
        {
            story.Tell($"  ham4db does not tell its recoveries: {exception.Message}");
        }
    }

    public static async Task<bool> IsFoundAsync(LabFleet fleet, ManagerApi api)
    {
        for (var end = RunClock.Now + FoundWithin; RunClock.Now < end; await Task.Delay(100))
        {
            if (
                await api.FindClusterAsync(fleet.Servers[0].Address) is { } detail
                && detail.GetProperty("cluster") is var cluster
                && cluster.GetProperty("instances").GetInt32() == fleet.Servers.Count
                && ManagerJson.Address(cluster.GetProperty("primary")) == fleet.Servers[0].Address
                && cluster.GetProperty("outlook").ValueKind != JsonValueKind.Null
            )
            {
                return true;
            }
        }

        return false;
    }
}
