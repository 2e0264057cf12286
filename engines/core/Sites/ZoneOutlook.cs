using Ham4Db.Core.Health;
using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Reconciliation;

namespace Ham4Db.Core.Sites;

/// <summary>Answers what the loss of each zone, or of the active site, would cost. Pure.</summary>
public static class ZoneOutlook
{
    /// <summary>A line for each zone of the active site and for each standby site, if an operator has placed servers.</summary>
    public static IEnumerable<CheckLine> Check(ClusterTopology topology, RecoveryPolicy policy, GatePolicy gate)
    {
        if (topology.Primary is not { IsLastCheckValid: true, Placement: { } placement } primary)
        {
            return [];
        }

        var hasZones = placement.AcrossZones || placement.Servers.Any(server => server.Zone.Length > 0);
        var zones = topology
            .SiteOf(primary)
            .Select(member => member.FindZone())
            .Where(zone => hasZones && zone.Length > 0)
            .Distinct()
            .Order(StringComparer.Ordinal);
        var unplaced = topology.SiteOf(primary).Where(member => hasZones && member.FindZone().Length == 0);
        var standbys = SiteStatus.ListOf(topology).Where(site => !site.IsActive);
        return zones
            .Select(zone => OfZone(topology, zone, policy, gate))
            .Concat(unplaced.Select(OfUnplaced))
            .Concat(standbys.Select(site => OfSite(topology, site)));
    }

    private static CheckLine OfUnplaced(ClusterMember member) =>
        new(
            CheckTopic.Zones,
            CheckStatus.Warn,
            $"{member.Key} has no zone, so it counts as lost with the primary's zone.",
            $"ham4db place {member.Key} --zone NAME"
        );

    private static CheckLine OfZone(ClusterTopology topology, string zone, RecoveryPolicy policy, GatePolicy gate)
    {
        var primary = topology.Primary!;
        var lost = topology
            .SiteOf(primary)
            .Where(member => member.FindZone() == zone || (member.FindZone().Length == 0 && primary.FindZone() == zone))
            .Select(member => member.Key)
            .ToHashSet();
        var required = primary.Snapshot.SemiSync.CountRequired();
        var acknowledgers = topology
            .ReplicasOf(primary.Key)
            .Where(replica =>
                replica
                    is {
                        IsLastCheckValid: true,
                        Snapshot: { SemiSync.ReplicaEnabled: true, Replication.IsConnected: true }
                    }
            )
            .ToList();
        var lostAcknowledgers = acknowledgers.Count(replica => lost.Contains(replica.Key));
        var name = VisibleText.Of(zone);
        if (!lost.Contains(primary.Key))
        {
            var blocks =
                acknowledgers.Count - lostAcknowledgers < required
                && !DurabilityDifference.MayDegrade(topology, policy);
            return blocks
                ? NeedsOperator(name, "too few replicas would be left to acknowledge commits")
                : Survives(name);
        }

        if (lostAcknowledgers >= required || !PromotionGate.NeedsReplicasToCommit(primary, new PrimaryOutage()))
        {
            var effect =
                policy.DataLoss == DataLossPolicy.Require
                    ? "could lose commits, and would need an operator"
                    : "could lose commits";
            return new(
                CheckTopic.Zones,
                CheckStatus.Warn,
                $"Losing zone '{name}' {effect}: a commit does not always wait for another zone.",
                primary.Key.Engine == DatabaseEngine.OpenGauss
                    ? ""
                    : $"ham4db desired {topology.ClusterId} --across-zones on"
            );
        }

        if (primary.IsUnderElections && 2 * lost.Count >= topology.SiteOf(primary).Count())
        {
            return NeedsOperator(name, "too few agents would be left to elect a primary");
        }

        return WhyNoFailover(Without(topology, lost), primary.Key, policy, gate) is { } reason
            ? NeedsOperator(name, reason)
            : Survives(name);
    }

    private static string? WhyNoFailover(
        ClusterTopology rest,
        InstanceKey primary,
        RecoveryPolicy policy,
        GatePolicy gate
    )
    {
        var witnesses = Witnesses.OfFailure(rest, rest.Members[primary]);
        if (gate.RequiresMajority && witnesses.Confirming.Count < witnesses.Majority)
        {
            return "too few replicas would be left to confirm the failure";
        }

        // The replicas are a moment behind the primary's probe, which is no loss here.
        var plan = RecoveryPlanner.PlanDeadPrimary(rest, primary, policy with { DataLoss = DataLossPolicy.Prefer });
        if (!plan.IsExecutable)
        {
            return "no replica could be promoted";
        }

        var blocks =
            plan.Commits is { Outcome: not CommitOutcome.Acknowledged }
            && !DurabilityDifference.MayDegrade(rest, policy);
        return blocks ? "too few replicas would be left to acknowledge commits" : null;
    }

    private static ClusterTopology Without(ClusterTopology topology, HashSet<InstanceKey> lost)
    {
        return new(topology.ClusterId, topology.Members.Values.Select(After)) { Desired = topology.Desired };

        ClusterMember After(ClusterMember member)
        {
            if (lost.Contains(member.Key))
            {
                return member with { IsLastCheckValid = false };
            }

            return topology.SourceOf(member.Key) is { } source && lost.Contains(source.Key)
                ? member.AsDisconnected()
                : member;
        }
    }

    private static CheckLine Survives(string zone) =>
        new(CheckTopic.Zones, CheckStatus.Pass, $"Losing zone '{zone}' would lose no commit and need no operator.");

    private static CheckLine NeedsOperator(string zone, string reason) =>
        new(
            CheckTopic.Zones,
            CheckStatus.Warn,
            $"Losing zone '{zone}' would lose no commit, but would need an operator: {reason}.",
            "Spread the servers evenly over three zones."
        );

    private static CheckLine OfSite(ClusterTopology topology, SiteStatus site)
    {
        var show = $"ham4db site list {topology.ClusterId}";
        if (
            site is not { Leader: { } leader, Unreplicated: { } unreplicated }
            || !MemberHealth.Replicates(topology, topology.Members[leader])
        )
        {
            return new(
                CheckTopic.Sites,
                CheckStatus.Warn,
                $"The standby site '{site.Name}' does not receive the primary's commits.",
                show
            );
        }

        var loss = unreplicated.Length > 0 ? unreplicated : "only the commits that are on their way";
        var description = $"The standby site '{site.Name}' follows through {leader}. Its promotion would lose {loss}.";
        var successor = topology.Members[leader];
        if (!topology.SiteOf(successor).Any(StandbyLeader.MayBePromoted))
        {
            return new(
                CheckTopic.Sites,
                CheckStatus.Warn,
                $"The standby site '{site.Name}' cannot be promoted: each of its servers has '--promote never', is delayed, or does not log what it replicates.",
                show
            );
        }

        var unplaced = topology.SiteOf(successor).FirstOrDefault(member => member.FindZone().Length == 0);
        if (successor.Placement!.AcrossZones && unplaced is not null)
        {
            return new(
                CheckTopic.Sites,
                CheckStatus.Warn,
                $"{description} {unplaced.Key} has no zone, so it could not acknowledge commits afterward.",
                $"ham4db place {unplaced.Key} --zone NAME"
            );
        }

        var acknowledgers = topology
            .SiteOf(successor)
            .Count(member => member.Key != leader && member.MayAcknowledge(successor));
        return acknowledgers >= topology.Desired.Durability.Acknowledgers
            ? new(CheckTopic.Sites, CheckStatus.Pass, description)
            : new(
                CheckTopic.Sites,
                CheckStatus.Warn,
                $"{description} It has too few servers to acknowledge commits.",
                show
            );
    }
}
