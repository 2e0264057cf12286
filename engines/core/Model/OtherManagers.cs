namespace Ham4Db.Core.Model;

/// <summary>Tells whether another system decides the roles in a cluster. One member that says so speaks for all.</summary>
public static class OtherManagers
{
    private const string Setting = "manager";

    /// <summary>The name of a cluster's other manager; null for none.</summary>
    public static string? Of(ClusterTopology topology) =>
        topology.Members.Values.Select(Of).FirstOrDefault(name => name.Length > 0);

    /// <summary>The name of the manager that a member reports; empty for none.</summary>
    public static string Of(ClusterMember member) => member.Snapshot.Condition?.ManagedBy ?? SignsOn(member);

    /// <summary>Why a PostgreSQL cluster is only observed, and how to end that; null if no other manager is seen.</summary>
    public static string? Explain(ClusterTopology topology) =>
        topology.Members.Values.Select(SignsOn).FirstOrDefault(name => name.Length > 0) is { } manager
            ? $"{manager} manages this cluster, so Ham4Db only observes it. After a migration, add the cluster to IgnoreOtherManagerClusterFilters."
            : null;

    /// <summary>The member with the configuration's decision about its signs, and with a warning if they count.</summary>
    public static ClusterMember Mark(ClusterMember member, bool areIgnored)
    {
        var snapshot = member.Snapshot;
        if (snapshot.OtherManager.Length == 0)
        {
            return member;
        }

        var risks = snapshot.Risks.Where(risk => risk.Setting != Setting).ToList();
        if (!areIgnored)
        {
            var description = $"{snapshot.OtherManager} manages this cluster, so Ham4Db only observes it.";
            risks.Add(
                new(Setting, snapshot.OtherManager, description, "IgnoreOtherManagerClusterFilters, after a migration")
            );
        }

        return member with
        {
            IgnoresOtherManager = areIgnored,
            Snapshot = snapshot with { Risks = risks },
        };
    }

    private static string SignsOn(ClusterMember member) =>
        member.IgnoresOtherManager ? "" : member.Snapshot.OtherManager;
}
