using Ham4Db.Functions.Configuration;
using Microsoft.AspNetCore.Http;

namespace Ham4Db.Functions.Api;

/// <summary>What a caller may see where an answer is about many clusters.</summary>
internal static class ClusterVisibility
{
    /// <summary>Whether they may see all clusters, and what is of none.</summary>
    public static bool CanViewAll(this HttpContext context) => Identity(context)?.RoleEverywhere >= AccessRole.Viewer;

    /// <summary>Whether they may see a cluster.</summary>
    public static bool CanView(this HttpContext context, ClusterRecord cluster) =>
        Identity(context)?.RoleOn(cluster) >= AccessRole.Viewer;

    private static CallerIdentity? Identity(HttpContext context) => context.Features.Get<Authentication>()?.Identity;
}
