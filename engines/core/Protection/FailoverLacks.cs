using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;

namespace Ham4Db.Core.Protection;

/// <summary>The fourth condition: failovers are automatic, need a majority and accept no loss, and self-fencing works.</summary>
internal static class FailoverLacks
{
    public static IEnumerable<ProtectionLack> Of(ProtectionFacts facts) =>
        OfPolicy(facts).Concat(OfAgents(facts)).Concat(OfPrimary(facts));

    private static IEnumerable<ProtectionLack> OfPolicy(ProtectionFacts facts)
    {
        if (facts.Gate is { DataLoss: not DataLossPolicy.Require } or { AcceptsAsynchronousLoss: true })
        {
            yield return new(
                LackCode.DataLossPolicy,
                "The data loss policy allows a failover that loses commits.",
                "Set DataLossPolicy, or this cluster's entry in DataLossPolicyByCluster, to require. Leave RequireAcceptsAsynchronousLoss off.",
                []
            );
        }

        if (!facts.Gate.RequiresMajority)
        {
            yield return new(
                LackCode.NoMajorityQuorum,
                "One replica suffices to confirm a failure.",
                "Set FailoverQuorum, or this cluster's entry in FailoverQuorumByCluster, to majority.",
                []
            );
        }

        // A hold without a command comes from the configuration, and its description says what to change.
        if (facts.Hold is { } hold)
        {
            yield return hold.Command.Length > 0
                ? new(LackCode.FailoverNotAutomatic, hold.Description, $"Run '{hold.Command}'.", [])
                : new(LackCode.FailoverNotAutomatic, "Failovers do not start automatically.", hold.Description, []);
        }
    }

    // Any replica can become the primary, so every agent must use the lease.
    private static IEnumerable<ProtectionLack> OfAgents(ProtectionFacts facts)
    {
        foreach (var key in facts.Servers.Select(server => server.Key))
        {
            if (facts.SetupOf(key) is { LeaseWitnesses: null })
            {
                yield return new(
                    LackCode.SelfFencingOff,
                    "The agent does not use the write lease.",
                    "Remove Fencing:Enabled=false from the agent's configuration, or upgrade the agent.",
                    [key]
                );
            }
        }
    }

    private static IEnumerable<ProtectionLack> OfPrimary(ProtectionFacts facts)
    {
        var topology = facts.Topology;
        if (topology.Primary is not { IsLastCheckValid: true } primary)
        {
            yield break;
        }

        if (facts.Candidate is null)
        {
            yield return new(
                LackCode.FailoverBlocked,
                "A failover would find no replica to promote.",
                $"Remove the obstacles that 'ham4db plan {topology.ClusterId}' lists.",
                []
            );
        }

        if (facts.SetupOf(primary.Key)?.LeaseWitnesses is not { } witnesses)
        {
            yield break;
        }

        var missing = topology
            .LocalReplicasOf(primary.Key)
            .Select(replica => replica.Key)
            .Where(key => topology.CanonicalKey(key) == key && !witnesses.Contains(key.ToString()))
            .ToList();
        if (missing.Count > 0)
        {
            yield return new(
                LackCode.MissingWitnesses,
                "The replica does not renew the primary's write lease.",
                "Let the primary's agent reach the HTTP port of the replica's agent.",
                missing
            );
        }
    }
}
