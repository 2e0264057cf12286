using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Faults;
using Ham4Db.Faults.Tests.Judging;
using Ham4Db.Faults.Tests.Network;
using Ham4Db.Faults.Tests.Reporting;
using Ham4Db.Faults.Tests.Workload;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests;

/// <summary>One round from its first server to the verdict, in the process that <see cref="Isolation"/> starts for it.</summary>
internal static class LabRun
{
    private static readonly TimeSpan QuietBefore = TimeSpan.FromSeconds(1.5);

    public static async Task<RoundResult> RunAsync(Round round)
    {
        var story = new Story();
        foreach (var line in RoundStory.Lines(round))
        {
            story.Tell(line);
        }
        var result = new RoundResult(round);
        await using var site = new LabSite(await LabNetwork.CreateAsync(round.Placement));
        List<LabCluster> clusters = [];
        try
        {
            if (await site.StartAsync(round))
            {
                clusters.AddRange(
                    site.Fleets.Select(
                        (fleet, index) =>
                            new LabCluster(index == 0 ? round : round.OfNeighbor(), fleet, site.Managers, story)
                    )
                );
                result = await StrikeAndJudgeAsync(round, site, clusters, story);
            }
            else
            {
                result = result with
                {
                    Wrongs = [new Wrong(WrongKind.NotFound, "The managers did not find all servers.")],
                };
            }
        }
        catch (Exception exception)
        {
            result = result with { Wrongs = [new Wrong(WrongKind.Lab, exception.ToString())] };
        }
        result = result with { Took = RunClock.Now, Story = story.ToString(), Log = site.Log };
        await Task.WhenAll(clusters.Select(cluster => cluster.DisposeAsync().AsTask()));
        return result;
    }

    private static async Task<RoundResult> StrikeAndJudgeAsync(
        Round round,
        LabSite site,
        List<LabCluster> clusters,
        Story story
    )
    {
        if (!await Waits.ForAsync(() => clusters.All(cluster => cluster.Commits(cluster.Primary)), Rules.Rest))
        {
            throw new InvalidOperationException("The clients cannot commit before any fault.");
        }
        if (round.IsProtected && !await Waits.ForAsync(() => clusters[0].IsProtected, Rules.Repair))
        {
            throw new InvalidOperationException("The cluster is not protected before any fault.");
        }
        story.Tell("all servers are known, and clients write");
        await Task.Delay(QuietBefore);
        var background = new BackgroundWork(round, site.Fleets[0], clusters[0].Clients, story);
        await background.StartAsync();
        var faults = new FaultRunner(clusters[0], site.Managers, site.Network, story);
        await faults.RunAsync();
        await Task.WhenAll(background.Completion, Task.Delay(TimeSpan.FromSeconds(round.WatchSeconds)));

        var judges = clusters.Select(cluster => new EndJudge(cluster, site.Managers, faults.Log.All, story)).ToList();
        var verdicts = await Task.WhenAll(judges.Select(judge => judge.JudgeAsync()));
        var facts = verdicts[0].Facts;
        foreach (var recovery in facts.Recoveries)
        {
            story.Tell($"  recovery: {recovery}");
        }
        foreach (var manager in site.Managers.All)
        {
            manager.Kill();
        }
        var late = await judges[0].JudgeDeadPrimaryAsync(facts);
        return new RoundResult(round)
        {
            Wrongs = [.. verdicts.SelectMany(verdict => verdict.Wrongs), .. late],
            Outage = Span.Longest(facts.Outages).Length,
            Promotions = verdicts.Sum(verdict => verdict.Facts.Promotions.Count),
        };
    }
}
