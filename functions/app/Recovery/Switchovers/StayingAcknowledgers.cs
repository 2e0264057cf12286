using Ham4Db.Core.Gtid;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Inventory;

namespace Ham4Db.Functions.Recovery.Switchovers;

/// <summary>
/// Tests the replicas that already follow a switchover's candidate, where its commits would depend on them. No move
/// proves their connections, and a receiver reports a cut one as working until it times out.
/// </summary>
internal sealed class StayingAcknowledgers(EngineRegistry engines, TopologyReader reader, TimeProvider time)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    /// <summary>Returns when enough of them have received everything that the candidate has now.</summary>
    /// <exception cref="InstanceOperationException">Too few have.</exception>
    public async Task EnsureAsync(Switchover switchover, CancellationToken cancellationToken)
    {
        if (
            switchover.Plan
            is not { UsesPositions: false, Commits: { Outcome: CommitOutcome.Acknowledged } commits } plan
        )
        {
            return;
        }

        var key = switchover.Candidate.Key;
        var topology = await reader.ReadAsync(plan.ClusterId, cancellationToken);
        var staying = topology
            .ReplicasOf(key)
            .Where(replica =>
                replica.Key != plan.OldPrimary
                && plan.Steps.All(step => step.Kind != PlanStepKind.Repoint || step.Target != replica.Key)
            )
            .Where(replica => replica.IsLastCheckValid && replica.MayAcknowledge(topology.Members[key]))
            .Where(replica => key.Engine != DatabaseEngine.MySql || replica.Snapshot.SemiSync.ReplicaEnabled)
            .Select(replica => replica.Key)
            .ToList();
        var spare = commits.Available - commits.Needed;
        if (staying.Count <= spare)
        {
            return;
        }

        var candidate = await switchover.Candidate.Session.ProbeAsync(cancellationToken);
        var started = time.GetTimestamp();
        while (time.GetElapsedTime(started) < Patience)
        {
            var outcomes = await Task.WhenAll(
                staying.Select(replica => engines.For(replica).ProbeAsync(replica, Patience, cancellationToken))
            );
            staying = [.. staying.Where((_, index) => !KeepsUp(outcomes[index].Snapshot, candidate))];
            if (staying.Count <= spare)
            {
                return;
            }

            await Task.Delay(Pause, time, cancellationToken);
        }

        throw new InstanceOperationException(
            $"Commits on {key} would wait, because these replicas do not receive its changes: {string.Join(", ", staying)}. Writes were not stopped."
        );
    }

    private static bool KeepsUp(InstanceSnapshot? replica, InstanceSnapshot source)
    {
        if (replica?.Replication is not { IsConnected: true } channel)
        {
            return false;
        }

        var received = GtidSet.Parse(source.GtidKind, channel.RetrievedGtidSet);
        var held = GtidSet.Parse(source.GtidKind, replica.ExecutedGtidSet).Union(received);
        return held.Contains(GtidSet.Parse(source.GtidKind, source.ExecutedGtidSet));
    }
}
