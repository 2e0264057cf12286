using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Judging;
using Ham4Db.Faults.Tests.Network;
using Ham4Db.Faults.Tests.Reporting;
using Ham4Db.Faults.Tests.Workload;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Stalls;

/// <summary>One stall after another on the same three servers, with and without clients. At the end the primary hangs for good, which shows that the manager would have acted.</summary>
internal static class StallRun
{
    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>The servers and settings for the stalls of a drawn round's seed and engine.</summary>
    public static Round RoundFor(Round drawn) =>
        new()
        {
            Seed = drawn.Seed,
            Engine = drawn.Engine,
            SourceOf = [-1, 0, 0],
            Placement = Placement.Simple(3),
            Settings = new Settings
            {
                Waiting = drawn.Seed % 2 == 1 ? Waiting.OneReplica : Waiting.Nobody,
            }.WithDefaults(),
            Faults = [new Fault(FaultKind.Hang, FaultTarget.Primary, 0, null)],
        };

    public static async Task<RoundResult> RunAsync(Round round, int count)
    {
        var story = new Story();
        await using var site = new LabSite(await LabNetwork.CreateAsync(round.Placement));
        var wrong = await site.StartAsync(round)
            ? await StallAsync(round, site, count, story)
            : new Wrong(WrongKind.NotFound, "The manager did not find all servers.");
        return new RoundResult(round)
        {
            Wrongs = wrong is null ? [] : [wrong],
            Took = RunClock.Now,
            Story = story.ToString(),
            Log = site.Log,
        };
    }

    private static async Task<Wrong?> StallAsync(Round round, LabSite site, int count, Story story)
    {
        var fleet = site.Fleets[0];
        var random = new Random((int)round.Seed);
        var kinds = StallKinds.For(fleet, site.Managers.First, site.Network).ToList();
        for (var number = 0; number < count; number++)
        {
            var kind = kinds[number % kinds.Count];
            var length = Shortest + ((kind.Longest - Shortest) * random.NextDouble());
            await using var clients = random.Next(2) == 0 ? new Clients(round, fleet) : null;
            await Task.Delay(random.Next(100, 500));
            var what = $"{kind.Name} for {length.TotalSeconds:0.0} s, {(clients is null ? "idle" : "under writes")}";
            story.Tell(what);
            await kind.RunAsync(length);
            await Task.Delay(Rest);
            // One that is opened and given up has paged somebody, too.
            if (await site.Managers.ReadRecoveriesAsync() is [var recovery, ..])
            {
                return new Wrong(WrongKind.NeedlessFailover, $"Stall {number + 1}, {what}: {recovery}");
            }
        }

        fleet.Servers[0].Hang();
        var isReplaced = await Waits.ForAsync(
            async () => (await site.Managers.ReadRecoveriesAsync()).Any(recovery => recovery.Successor.Length > 0),
            Patience
        );
        return isReplaced
            ? null
            : new Wrong(WrongKind.LongOutage, "The primary that hung at the end was not replaced.");
    }
}
