using System.Diagnostics;
using Ham4Db.Core.Planning;
using Ham4Db.Durability.Tests.Manager;
using Ham4Db.Topologies;

namespace Ham4Db.Durability.Tests.Support;

/// <summary>Finds the boundaries of a change of the primary by watching one, and kills the manager at each of them.</summary>
public static class KillMatrix
{
    /// <param name="flavor">Of the servers.</param>
    /// <param name="kind">Failover or takeover.</param>
    /// <param name="isTried">Which of the boundaries are tried.</param>
    /// <param name="useGtid">Whether replication goes by GTID; otherwise by file and position.</param>
    /// <param name="hasStandby">Whether another manager goes on; otherwise the one that was killed is started again.</param>
    public static async Task RunAsync(ServerFlavor flavor, RecoveryKind kind, Func<Boundary, bool> isTried, bool useGtid = true, bool hasStandby = false)
    {
        // One topology at a time: each costs processor time for as long as it is up, and other tests run beside this one.
        Task<Rig> StartAsync() => Rig.StartAsync(flavor, useGtid: useGtid, shares: hasStandby);
        var rig = await StartAsync();
        List<string> failures = [];
        try
        {
            var changes = await new KillCase(rig, boundary: null).RunAsync(kind);
            TestContext.Current.TestOutputHelper?.WriteLine($"changes: {string.Join(", ", changes)}");
            var boundaries = BoundariesOf(changes).Where(isTried).ToList();
            Assert.NotEmpty(boundaries);
            foreach (var boundary in boundaries)
            {
                rig ??= await StartAsync();
                if (await FailureOfAsync(rig, boundary, kind) is not { } failure) continue;
                failures.Add(failure);
                await rig.DisposeAsync();
                rig = null;
            }
        }
        finally
        {
            if (rig is not null) await rig.DisposeAsync();
        }

        Assert.True(failures.Count == 0, string.Join("\n\n", failures));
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
            if (!IsWithinActivity(previous) || !IsWithinActivity(label)) boundaries.Add(new Boundary(IsBefore: true, occurrence, label));
            boundaries.Add(new Boundary(IsBefore: false, occurrence, label));
            previous = label;
        }

        return boundaries;
    }

    private static bool IsWithinActivity(string label) =>
        label.StartsWith("server ", StringComparison.Ordinal) || label.StartsWith("write step ", StringComparison.Ordinal);

    private static async Task<string?> FailureOfAsync(Rig rig, Boundary boundary, RecoveryKind kind)
    {
        var watch = Stopwatch.StartNew();
        try
        {
            await new KillCase(rig, boundary).RunAsync(kind);
            TestContext.Current.SendDiagnosticMessage($"{kind} {boundary}: {watch.ElapsedMilliseconds} ms");
            return null;
        }
        // Whatever it was, the next boundary is tried on servers of its own.
        catch (Exception exception)
        {
            return $"=== killed {boundary}: {exception.Message}\n{await rig.DescribeAsync()}";
        }
    }
}
