using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Api;

/// <summary>An instance.</summary>
/// <param name="Key">Address.</param>
/// <param name="ClusterId">Its cluster.</param>
/// <param name="Role">What it is there.</param>
/// <param name="Depth">Sources between it and its root.</param>
/// <param name="Source">The known instance that it replicates from; null for none.</param>
/// <param name="Freshness">How old what we know of it is.</param>
/// <param name="LastCheckError">Why the latest probe failed; empty after a success.</param>
/// <param name="Problems">What is wrong with it, in the words of the older interfaces.</param>
/// <param name="PromotionRule">Rule in force.</param>
/// <param name="Downtime">Its downtime; null for none.</param>
/// <param name="Maintenance">The maintenance that it is under; null for none.</param>
/// <param name="IsDemoted">A failover took its role away and it has not rejoined.</param>
/// <param name="ErrantGtidSet">Transactions that it has and its source never had; empty for none, null when unknown.</param>
/// <param name="Snapshot">What its last good probe saw.</param>
internal sealed record InstanceView(
    InstanceKey Key,
    string ClusterId,
    InstanceRole Role,
    int Depth,
    InstanceKey? Source,
    Freshness Freshness,
    string LastCheckError,
    IReadOnlyList<string> Problems,
    PromotionRule PromotionRule,
    Downtime? Downtime,
    MaintenanceRecord? Maintenance,
    bool IsDemoted,
    string? ErrantGtidSet,
    InstanceSnapshot Snapshot
)
{
    /// <summary>A failover took its role away, and it cannot rejoin because of transactions that only it has.</summary>
    public bool IsInvalidated => IsDemoted && !string.IsNullOrEmpty(ErrantGtidSet);

    /// <summary>Its zone; empty if that is unknown.</summary>
    public string Zone { get; init; } = "";

    /// <summary>Its site; empty if all servers of its cluster are at one site.</summary>
    public string Site { get; init; } = "";

    /// <summary>The primary is at another site.</summary>
    public bool IsAtStandbySite { get; init; }

    public static InstanceView Of(KnownInstance instance)
    {
        var (member, topology) = (instance.Member, instance.Cluster.Topology);
        return new InstanceView(
            member.Key,
            instance.Cluster.Record.ClusterId,
            InstanceRoles.Of(topology, member.Key),
            topology.DepthOf(member.Key),
            topology.SourceOf(member.Key)?.Key,
            instance.Freshness,
            member.LastCheckError,
            instance.Problems,
            member.PromotionRule,
            member.Downtime,
            member.InMaintenance
                ? instance.Cluster.State.Maintenance.GetValueOrDefault(FleetTables.RowKey(member.Key))
                : null,
            member.IsDemoted,
            member.ErrantGtidSet,
            member.Snapshot
        )
        {
            Zone = member.FindZone(),
            Site =
                member.Placement is null || topology.Members.Values.All(member.SharesSiteWith) ? "" : member.FindSite(),
            IsAtStandbySite = topology.IsAtStandbySite(member),
        };
    }
}

/// <summary>An instance that is to be known.</summary>
/// <param name="Instance">Its address, as <c>host:port</c>.</param>
internal sealed record DiscoverBody(string? Instance);

/// <summary>An instance that traffic may be sent to.</summary>
/// <param name="Instance">The instance.</param>
/// <param name="Address">Its address: <c>host:port</c>.</param>
internal sealed record RoleView(InstanceKey Instance, string Address);

/// <summary>How an instance did in the last hour, as far as the process that answers has probed it.</summary>
/// <param name="Instance">The instance.</param>
/// <param name="Process">The process that answers.</param>
/// <param name="Prober">The process that probes the instance's cluster; empty where none has yet. Where it is another one, that one has the measurements.</param>
/// <param name="SpanSeconds">Each point is the worst of so many seconds.</param>
/// <param name="KeptSeconds">So much is kept at most, in memory: a process that has just started has none.</param>
/// <param name="Points">The points, the oldest first. Spans without a probe have none.</param>
internal sealed record MeasurementsView(
    InstanceKey Instance,
    string Process,
    string Prober,
    int SpanSeconds,
    int KeptSeconds,
    IReadOnlyList<MeasuredSpan> Points
);
