using System.Collections.Concurrent;
using Ham4Db.Core.Protection;
using Ham4Db.Functions.Changes;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Inspects the members that have agents from time to time. The results feed the verdict on protection only.</summary>
public sealed class SetupWatch(
    SetupInspection inspection,
    StartOptionUpkeep startOptions,
    AccountUpkeep accounts,
    BackgroundTasks background,
    TimeProvider time
)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<InstanceKey, Result> _results = new();
    private Task _running = Task.CompletedTask;

    /// <summary>The latest heartbeat and inspection of each member with a live agent.</summary>
    public IReadOnlyList<ServerSetup> SetupsOf(ClusterTopology topology) =>
        [.. topology.Members.Values.Select(SetupOf).OfType<ServerSetup>()];

    /// <summary>Starts the inspections that are due, without waiting for them.</summary>
    public void Begin(ClusterTopology topology, CancellationToken cancellationToken)
    {
        if (!_running.IsCompleted)
        {
            return;
        }

        var due = topology.Members.Values.Where(IsDue).ToList();
        if (due.Count > 0)
        {
            _running = Task.WhenAll(due.Select(member => InspectAsync(topology, member, cancellationToken)));
            background.Observe(_running);
        }
    }

    private ServerSetup? SetupOf(ClusterMember member)
    {
        if (inspection.FromHeartbeat(member.Key) is not { } setup)
        {
            _results.TryRemove(member.Key, out _);
            return null;
        }

        var inspected = FindResult(member)?.Setup;
        return setup with { Agent = inspected?.Agent, Accounts = inspected?.Accounts };
    }

    // A restarted server may have other options, or be another server.
    private Result? FindResult(ClusterMember member) =>
        _results.TryGetValue(member.Key, out var result) && result.Restarts == member.Restarts ? result : null;

    private bool IsDue(ClusterMember member)
    {
        if (FindResult(member) is not { } last)
        {
            return inspection.FromHeartbeat(member.Key) is not null;
        }

        var interval = last.Setup.Agent is { IsLoggedIn: true } ? Interval : RetryInterval;
        var hasReturned = member.IsLastCheckValid && !last.WasReachable;
        return time.GetElapsedTime(last.At) >= interval || hasReturned || last.Placement != member.Placement;
    }

    private async Task InspectAsync(ClusterTopology topology, ClusterMember member, CancellationToken cancellationToken)
    {
        var setup = new ServerSetup(member.Key);
        try
        {
            setup = await inspection.CompleteAsync(setup, member, cancellationToken);
            if (accounts.IsDue(topology, member, setup))
            {
                await accounts.RunAsync(member, setup, cancellationToken);
                setup = await inspection.CompleteAsync(setup, member, cancellationToken);
            }

            if (startOptions.IsDue(topology, member, setup))
            {
                await startOptions.RunAsync(topology, member, cancellationToken);
                setup = await inspection.CompleteAsync(setup, member, cancellationToken);
            }
        }
        finally
        {
            // Whatever went wrong, an older result is no longer evidence.
            _results[member.Key] = new(
                setup,
                member.Restarts,
                member.IsLastCheckValid,
                member.Placement,
                time.GetTimestamp()
            );
        }
    }

    private sealed record Result(ServerSetup Setup, int Restarts, bool WasReachable, Placement? Placement, long At);
}
