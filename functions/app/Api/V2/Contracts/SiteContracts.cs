using Ham4Db.Core.Sites;

namespace Ham4Db.Functions.Api;

/// <summary>The sites of a cluster, with the zones and rules of their servers.</summary>
/// <param name="ClusterId">The cluster.</param>
/// <param name="AcrossZones">Only replicas outside the primary's zone acknowledge its commits.</param>
/// <param name="Sites">The sites, the active one first.</param>
internal sealed record SitesView(string ClusterId, bool AcrossZones, IReadOnlyList<SiteStatus> Sites);

/// <summary>A change of the placement. What is left out stays.</summary>
/// <param name="AcrossZones">Whether only replicas outside the primary's zone acknowledge its commits.</param>
/// <param name="Instances">The servers, as host:port, to which the other members apply.</param>
/// <param name="Zone">Their zone; empty for the data center that probes detect.</param>
/// <param name="Site">Their site.</param>
/// <param name="Priority">Their promotion priority; the highest is promoted first.</param>
/// <param name="NeverPromote">Whether they are never promoted.</param>
/// <param name="NeverAcknowledge">Whether no commit waits for them.</param>
internal sealed record PlacementBody(
    bool? AcrossZones,
    IReadOnlyList<string>? Instances,
    string? Zone,
    string? Site,
    int? Priority,
    bool? NeverPromote,
    bool? NeverAcknowledge
);

/// <summary>The standby site to which the primary moves.</summary>
/// <param name="Site">Its name.</param>
/// <param name="BudgetMilliseconds">How long a switch may stop writes; null for the cluster's budget.</param>
/// <param name="Confirm">Accepts the loss of a promotion.</param>
internal sealed record SiteBody(string? Site, int? BudgetMilliseconds = null, bool Confirm = false)
{
    public const string Example = "{\"site\":\"dr\"}";
}
