using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>
/// Tells which rounds of a healthy cluster in a large fleet need neither an evaluation nor a write: those in which only
/// positions have moved. Both would cost more CPU time than the probes themselves.
/// </summary>
public sealed class QuietRounds(MonitoredCluster cluster, PingInterval pings, AgentDirectory agents)
{
    /// <summary>The longest time between two evaluations, which bounds the delay of a finding that rests on positions.</summary>
    public static readonly TimeSpan Longest = TimeSpan.FromSeconds(30);

    private volatile Evaluated? _settled;
    private volatile bool _isQuiet;

    /// <summary>Whether this cluster can have such rounds. Terms and leases need a manager's attention in every round.</summary>
    public bool ArePossible =>
        pings.IsFleetLarge
        && cluster.State.Term is not { IsProtected: true }
        && !cluster.State.HoldsElections()
        && cluster.Instances.All(pair => agents.Beside(pair.Key).Count == 0);

    /// <summary>Whether the latest round was skipped, so that the store and <see cref="Topology"/> lack its positions.</summary>
    public bool IsQuiet => _isQuiet;

    /// <summary>The topology for callers that need only roles and sources.</summary>
    public ClusterTopology Topology => _isQuiet && _settled is { } settled ? settled.Topology : cluster.Topology;

    /// <summary>Requires an evaluation of every round until <see cref="Settle"/>.</summary>
    public void End() => (_isQuiet, _settled) = (false, null);

    /// <summary>Takes an evaluation that has found nothing to report or to do.</summary>
    /// <param name="members">The members as they were probed, before the topology was composed of them.</param>
    /// <param name="topology">The topology that was evaluated.</param>
    public void Settle(IReadOnlyList<ClusterMember> members, ClusterTopology topology) =>
        _settled = members.All(member => member.IsLastCheckValid) ? new(cluster.State, members, topology) : null;

    /// <summary>Skips a round if only positions have moved since the last evaluation, and no decision was made.</summary>
    public bool TrySkip(ClusterState state)
    {
        var isSkipped =
            _settled is { } settled
            && ReferenceEquals(settled.State, state)
            && settled.Members.Count == cluster.Instances.Count
            && settled.Members.All(IsUnchanged)
            && ArePossible;
        _isQuiet |= isSkipped;
        return isSkipped;
    }

    private bool IsUnchanged(ClusterMember before) =>
        cluster.Instances.GetValueOrDefault(before.Key) is { IsJudged: true, MissedAnswers: 0 } instance
        && MemberShape.IsSame(before, instance.Member);

    private sealed record Evaluated(ClusterState State, IReadOnlyList<ClusterMember> Members, ClusterTopology Topology);
}
