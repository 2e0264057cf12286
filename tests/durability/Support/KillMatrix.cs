using System.Collections.Concurrent;
using Ham4Db.Core.Planning;
using Ham4Db.Durability.Tests.Manager;
using Ham4Db.Topologies;

namespace Ham4Db.Durability.Tests.Support;

/// <summary>Finds the boundaries of a change of the primary by watching one, and kills the manager at each of them.</summary>
/// <param name="Servers">Each topology.</param>
/// <param name="Clusters">How many of them share the boundaries, and each death.</param>
public sealed record KillMatrix(TopologyOptions Servers, int Clusters)
{
    /// <summary>The changes of the primary that are tried.</summary>
    public IReadOnlyList<RecoveryKind> Kinds { get; init; } = [RecoveryKind.DeadPrimary, RecoveryKind.PlannedTakeover];

    /// <summary>Whether another manager goes on; otherwise the one that was killed is started again.</summary>
    public bool HasStandby { get; init; }

    /// <param name="isTried">Which of the boundaries are tried.</param>
    public async Task RunAsync(Func<Boundary, bool> isTried)
    {
        ConcurrentQueue<(RecoveryKind Kind, Boundary Boundary)> cases = [];
        await KillRounds.RunAsync([.. Enumerable.Repeat(Servers, Clusters)], HasStandby, WatchAsync, async (rig, _) =>
        {
            while (cases.TryDequeue(out var next))
            {
                await new KillCase(rig, next.Boundary).RunAsync(next.Kind);
            }
        });

        async Task WatchAsync(Rig rig)
        {
            foreach (var kind in Kinds)
            {
                var changes = await new KillCase(rig, boundary: null).RunAsync(kind);
                var boundaries = BoundariesOf(changes).Where(isTried).ToList();
                TestContext.Current.TestOutputHelper?.WriteLine(
                    $"{kind}, {boundaries.Count} boundaries in: {string.Join(", ", changes)}"
                );
                Assert.NotEmpty(boundaries);
                foreach (var boundary in boundaries)
                {
                    cases.Enqueue((kind, boundary));
                }
            }
        }
    }

    // Right before a change is the same as right after the one before it, unless something durable happens in between; within an activity nothing does.
    private static List<Boundary> BoundariesOf(IReadOnlyList<string> changes)
    {
        List<Boundary> boundaries = [];
        Dictionary<string, int> seen = [];
        var previous = "";
        // What is seen of the servers is written when it is seen; that is the discovery's.
        foreach (var label in changes.Where(l => l is not ("write members" or "write directory")))
        {
            var occurrence = seen[label] = seen.GetValueOrDefault(label) + 1;
            if (!IsWithinActivity(previous) || !IsWithinActivity(label))
            {
                boundaries.Add(new Boundary(IsBefore: true, occurrence, label));
            }
            boundaries.Add(new Boundary(IsBefore: false, occurrence, label));
            previous = label;
        }

        return boundaries;
    }

    private static bool IsWithinActivity(string label) =>
        label.StartsWith("server ", StringComparison.Ordinal)
        || label.StartsWith("write step ", StringComparison.Ordinal);
}
