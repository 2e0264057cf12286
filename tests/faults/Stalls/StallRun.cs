using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Manager;
using Ham4Db.Faults.Tests.Servers;
using Ham4Db.Faults.Tests.Workload;

namespace Ham4Db.Faults.Tests.Stalls;

/// <summary>One stall after another on the same three servers, with and without clients. At the end the primary hangs for good, which shows that the manager would have acted.</summary>
internal static class StallRun
{
    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <returns>What went wrong; null when nothing did.</returns>
    public static async Task<string?> RunAsync(LabEngine engine, long seed, int count, Action<string> tell)
    {
        var round = new Round
        {
            Seed = seed,
            Engine = engine,
            SourceOf = [-1, 0, 0],
            Settings = new Settings { Waiting = seed % 2 == 1 ? Waiting.OneReplica : Waiting.Nobody, PollSeconds = 5 },
            // It is never dealt: it asks for a network that can be cut.
            Faults =
                engine == LabEngine.PostgreSql
                    ? []
                    : [new Fault(FaultKind.ManagerCutOff, FaultTarget.Primary, 0, null)],
        };
        await using var fleet = await LabFleet.StartAsync(round);
        await using var manager = new ServiceProcess(round, fleet.ManagerOptions);
        await manager.StartAsync();
        using var api = new ManagerApi([manager.Address]);
        if (!await LabRun.IsFoundAsync(fleet, api))
        {
            return "The servers were not found.";
        }

        var (random, kinds) = (new Random((int)seed), StallKinds.For(fleet, manager).ToList());
        for (var number = 0; number < count; number++)
        {
            var kind = kinds[number % kinds.Count];
            var length = Shortest + ((kind.Longest - Shortest) * random.NextDouble());
            await using var clients = random.Next(2) == 0 ? new Clients(fleet) : null;
            await Task.Delay(random.Next(100, 500));
            await kind.RunAsync(length);
            await Task.Delay(Rest);
            var story =
                $"{number + 1, 4} {kind.Name} for {length.TotalSeconds:0.0} s, {(clients is null ? "idle" : "under writes")}";
            // One that is opened and given up has paged somebody, too.
            if (await api.GetAsync("recoveries") is var recoveries && recoveries.GetArrayLength() > 0)
            {
                return $"{story}: {recoveries}\n{manager.ReadLog()}";
            }
            tell($"well {story}");
        }

        fleet.Servers[0].Hang();
        for (var waited = TimeSpan.Zero; waited < Patience; waited += Shortest)
        {
            await Task.Delay(Shortest);
            if (
                (await api.GetAsync("recoveries"))
                    .EnumerateArray()
                    .Any(recovery => recovery.Text("status") == "succeeded")
            )
            {
                return null;
            }
        }

        return $"The primary that hung at the end was not replaced.\n{manager.ReadLog()}";
    }
}
