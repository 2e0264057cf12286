using Ham4Db.Core.Health;
using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;

namespace Ham4Db.Core.Protection;

/// <summary>Everything that a cluster's protection depends on.</summary>
/// <param name="Topology">The cluster, with its desired state.</param>
/// <param name="Gate">Its quorum and data loss policy.</param>
/// <param name="Setups">One entry for each member with a live agent; null if no manager has looked recently.</param>
public sealed record ProtectionFacts(ClusterTopology Topology, GatePolicy Gate, IReadOnlyList<ServerSetup>? Setups)
{
    /// <summary>What keeps a failover from starting automatically; null for nothing.</summary>
    public FailoverHold? Hold { get; init; }

    /// <summary>The replica that a failover would promote; null if there is none.</summary>
    public InstanceKey? Candidate { get; init; }

    /// <summary>The users and roles that, by the operator's word, no application uses.</summary>
    public IReadOnlyList<string> AdministratorAccounts { get; init; } = [];

    /// <summary>The members at the primary's site, each under one address. A standby site has no part in the promise.</summary>
    internal IEnumerable<ClusterMember> Servers =>
        Topology.Members.Values.Where(member =>
            Topology.CanonicalKey(member.Key) == member.Key && !Topology.IsAtStandbySite(member)
        );

    /// <summary>The members whose snapshots are current.</summary>
    internal IEnumerable<ClusterMember> Reachable => Servers.Where(member => member.IsLastCheckValid);

    internal ServerSetup? SetupOf(InstanceKey key) => Setups?.FirstOrDefault(setup => setup.Key == key);
}
