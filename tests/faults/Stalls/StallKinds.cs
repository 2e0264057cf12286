using Ham4Db.Faults.Tests.Manager;
using Ham4Db.Faults.Tests.Network;
using Ham4Db.Faults.Tests.Servers;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Stalls;

/// <summary>Troubles that pass, and for which no primary may be replaced.</summary>
internal static class StallKinds
{
    // A primary that stands still for longer than the default tolerance hangs, and is rightly replaced.
    private static readonly TimeSpan OfPrimary = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan OfOthers = TimeSpan.FromSeconds(5);

    public static IEnumerable<(string Name, TimeSpan Longest, Func<TimeSpan, Task> RunAsync)> For(
        LabFleet fleet,
        ServiceProcess manager,
        LabNetwork network
    )
    {
        var primary = fleet.Servers[0];
        Task ReplicasAsync(TimeSpan length) =>
            Task.WhenAll(fleet.Servers.Skip(1).Select(replica => PauseAsync(replica.Hang, replica.Resume, length)));
        Task BusyManagerAsync(TimeSpan length) => StutterAsync(manager.Hang, manager.Resume, length);

        yield return ("the primary stands still", OfPrimary, length =>
            PauseAsync(primary.Hang, primary.Resume, length)
        );
        yield return ("the primary is overloaded", OfOthers, length =>
            StutterAsync(primary.Hang, primary.Resume, length)
        );
        yield return ("all replicas stand still", OfOthers, ReplicasAsync);
        yield return ("the manager stands still", OfOthers, length => PauseAsync(manager.Hang, manager.Resume, length));
        yield return ("the manager is overloaded", OfOthers, BusyManagerAsync);
        yield return ("everything stands still", OfOthers, length =>
            Task.WhenAll(
                PauseAsync(manager.Hang, manager.Resume, length),
                PauseAsync(primary.Hang, primary.Resume, length),
                ReplicasAsync(length)
            )
        );

        Task CutOffAsync(TimeSpan length) =>
            WhileAsync(network.ApplyAsync(new Cut([primary.Host], [manager.Host])), length);
        Task SlowAsync(TimeSpan length) => WhileAsync(network.ThrottleAsync(primary.Host, kilobits: 64), length);
        yield return ("the manager is cut off from the primary", OfOthers, CutOffAsync);
        yield return ("the primary's network is slow", OfOthers, SlowAsync);
        yield return ("the manager is cut off, and the network slow", OfOthers, length =>
            Task.WhenAll(CutOffAsync(length), SlowAsync(length))
        );
        yield return ("the manager is cut off, and overloaded", OfOthers, length =>
            Task.WhenAll(CutOffAsync(length), BusyManagerAsync(length))
        );
    }

    private static async Task WhileAsync(Task<Func<Task>> beginning, TimeSpan length)
    {
        var end = await beginning;
        await Task.Delay(length);
        await end();
    }

    private static async Task PauseAsync(Action hang, Action resume, TimeSpan length)
    {
        hang();
        await Task.Delay(length);
        resume();
    }

    private static async Task StutterAsync(Action hang, Action resume, TimeSpan length)
    {
        for (var end = RunClock.Now + length; RunClock.Now < end; await Task.Delay(30))
        {
            await PauseAsync(hang, resume, TimeSpan.FromMilliseconds(300));
        }
    }
}
