using Ham4Db.Durability.Tests.Manager;
using Ham4Db.Topologies;

namespace Ham4Db.Durability.Tests.Support;

/// <summary>
/// Several clusters under one manager, each with a test of its own. Starting a manager costs more than all else in such a test, so one death serves all:
/// its work on each cluster stops at that test's boundary, and it is killed when it has stopped in all.
/// </summary>
public sealed class KillRounds
{
    private readonly Lock _lock = new();
    private readonly ManagerSite _site;
    private readonly List<(string Subjects, Boundary Boundary)> _traps = [];
    private TaskCompletionSource _armed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _tests;

    private KillRounds(ManagerSite site) => _site = site;

    /// <summary>Starts the topologies and their manager, and runs a test on each.</summary>
    public static Task RunAsync(params IReadOnlyList<(TopologyOptions Topology, Func<Rig, Task> Test)> tests) =>
        RunAsync(
            [.. tests.Select(t => t.Topology)],
            shares: false,
            _ => Task.CompletedTask,
            (rig, index) => tests[index].Test(rig)
        );

    /// <inheritdoc cref="RunAsync(IReadOnlyList{ValueTuple{TopologyOptions, Func{Rig, Task}}})"/>
    /// <param name="options">The topologies.</param>
    /// <param name="shares">Whether another manager stands by.</param>
    /// <param name="first">Runs on the first topology while nothing happens in the others.</param>
    /// <param name="test">Runs on each, with its place in the list.</param>
    public static async Task RunAsync(
        IReadOnlyList<TopologyOptions> options,
        bool shares,
        Func<Rig, Task> first,
        Func<Rig, int, Task> test
    )
    {
        List<Topology> topologies = [];
        try
        {
            foreach (var one in options)
            {
                topologies.Add(await Topology.StartAsync(one, TestContext.Current.CancellationToken));
            }
            await using var site = new ManagerSite(topologies, shares: shares);
            await new KillRounds(site) { _tests = topologies.Count }.RunAsync(topologies, first, test);
        }
        finally
        {
            foreach (var topology in topologies)
            {
                await topology.DisposeAsync();
            }
        }
    }

    /// <summary>Returns when every test has named its next boundary or has ended, and the manager knows them.</summary>
    public Task KillAtAsync(Rig rig, Boundary boundary) =>
        ArriveAsync(() =>
            _traps.Add(($"{rig.ClusterId},{string.Join(',', rig.Topology.Servers.Select(s => s.Port))}", boundary))
        );

    private async Task RunAsync(List<Topology> topologies, Func<Rig, Task> first, Func<Rig, int, Task> test)
    {
        List<Rig> rigs = [];
        try
        {
            foreach (var topology in topologies)
            {
                rigs.Add(await Rig.JoinAsync(topology, _site, this));
            }
            await first(rigs[0]);
            var failures = (
                await Task.WhenAll(rigs.Select((rig, index) => FailureOfAsync(rig, () => test(rig, index))))
            )
                .OfType<string>()
                .ToList();
            Assert.True(failures.Count == 0, string.Join("\n\n", failures));
        }
        finally
        {
            foreach (var rig in rigs)
            {
                await rig.DisposeAsync();
            }
        }
    }

    private async Task<string?> FailureOfAsync(Rig rig, Func<Task> test)
    {
        try
        {
            await test();
            return null;
        }
        // Whatever it was, the others go on.
        catch (Exception exception)
        {
            var failure = $"=== killed {rig.LastBoundary}: {exception}\n{await rig.DescribeAsync()}";
            _site.Manager.Spring(rig.ClusterId);
            return failure;
        }
        finally
        {
            _ = ArriveAsync(() => _tests--);
        }
    }

    private Task ArriveAsync(Action arrive)
    {
        lock (_lock)
        {
            arrive();
            var armed = _armed;
            if (_traps.Count < _tests || _traps.Count == 0)
            {
                return armed.Task;
            }
            var traps = _traps.ToList();
            _traps.Clear();
            _armed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _ = Task.Run(() => ArmAsync(traps)).ContinueWith(armed.SetFromTask, TaskScheduler.Default);
            return armed.Task;
        }
    }

    private Task ArmAsync(List<(string Subjects, Boundary Boundary)> traps)
    {
        _site.MayDie = true;
        return _site.Manager.KillAtAsync(traps);
    }
}
