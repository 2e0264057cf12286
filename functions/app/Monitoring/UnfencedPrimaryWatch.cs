using System.Collections.Concurrent;
using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Monitoring;

/// <summary>
/// Pings former primaries that may still accept writes, independently of the cluster's other monitoring. During a
/// partition that work waits seconds for unreachable members, and a fence must not wait behind it.
/// </summary>
public sealed class UnfencedPrimaryWatch(
    MonitoredCluster cluster,
    DemotedPrimaryFencer fencer,
    EngineRegistry engines,
    PingInterval interval,
    TimeProvider time
)
{
    private readonly ConcurrentDictionary<InstanceKey, bool> _fencing = new();

    /// <summary>Pings each of them until <paramref name="end"/>.</summary>
    public Task RunAsync(DurableTaskClient client, DateTimeOffset end, CancellationToken cancellationToken)
    {
        if (cluster.State.Demoted.Count == 0)
        {
            return Task.CompletedTask;
        }

        // A killed primary counts as fenced, but it can start writable at any moment.
        var unfenced = cluster.Topology.Members.Values.Where(member =>
            member
                is { IsUnfenced: true }
                    or { IsDemoted: true, IsLastCheckValid: false }
                    or { IsDemoted: true, Snapshot.IsReadOnly: false }
        );
        return Task.WhenAll(unfenced.Select(member => WatchAsync(member, client, end, cancellationToken)));
    }

    /// <summary>Passes the answer to a ping to the fencer, unless it is still working on an earlier one.</summary>
    public async Task FenceIfDemotedAsync(
        InstanceSnapshot snapshot,
        LivenessOutcome answer,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        var isFirst = _fencing.TryAdd(snapshot.Key, true);
        if (!isFirst)
        {
            return;
        }

        try
        {
            var wasFenced = await fencer.FenceIfDemotedAsync(snapshot, answer, client, cancellationToken);
            if (wasFenced)
            {
                cluster.Instances.GetValueOrDefault(snapshot.Key)?.ProbeSoon();
            }
        }
        finally
        {
            _fencing.TryRemove(snapshot.Key, out _);
        }
    }

    private async Task WatchAsync(
        ClusterMember member,
        DurableTaskClient client,
        DateTimeOffset end,
        CancellationToken cancellationToken
    )
    {
        var timeout = member.Allow(FailureConfirmation.PingTimeout);
        while (time.GetSteadyNow() < end)
        {
            var pause = Task.Delay(interval.Configured, time, cancellationToken);
            var answer = await engines.For(member.Key).PingAsync(member.Key, timeout, cancellationToken);
            if (answer.IsWritable == true)
            {
                await FenceIfDemotedAsync(member.Snapshot, answer, client, cancellationToken);
            }

            await pause;
        }
    }
}
