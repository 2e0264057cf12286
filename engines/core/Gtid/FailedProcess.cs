using Ham4Db.Core.Model;

namespace Ham4Db.Core.Gtid;

/// <summary>The process of a primary, as it was known when its failover was decided.</summary>
/// <param name="StartedAt">When it had started, by its own clock.</param>
/// <param name="Sent">PostgreSQL: the furthest WAL position that a standby had received from it.</param>
public sealed record FailedProcess(DateTimeOffset StartedAt, long Sent)
{
    /// <summary>Describes a primary; null if it does not report when it started.</summary>
    public static FailedProcess? Of(ClusterTopology topology, InstanceKey primary)
    {
        if (topology.Members.GetValueOrDefault(primary)?.Snapshot.StartedAt is not { } startedAt)
        {
            return null;
        }

        var received = topology.ReplicasOf(primary).Select(standby => standby.Snapshot.Replication?.Read.Position ?? 0);
        return new(startedAt, received.DefaultIfEmpty().Max());
    }
}
