using Ham4Db.Functions.Configuration;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>
/// Which role each endpoint needs: the first matching line decides, and a request that matches no line is refused. A path of the older interfaces changes
/// something if its own table says so; anywhere else, everything but GET does.
/// </summary>
internal static class AccessTable
{
    private static readonly AccessRow[] Rows =
    [
        // Load balancers and orchestrators of containers have no credentials, and learn nothing but that the service is there.
        new("/health/live", null, AccessRole.None),
        new("/health/ready", null, AccessRole.None),
        new("/api/_ping", null, AccessRole.None),
        new("/api/lb-check", null, AccessRole.None),
        new("/api/leader-check", null, AccessRole.None),
        new("/api/routed-leader-check", null, AccessRole.None),
        // The web UI's files are public, because they contain no data. The UI gets its data from the API, with a token that the user enters.
        new("/", false, AccessRole.None),
        new("/ui", false, AccessRole.None),
        new("/web", false, AccessRole.None),
        // What holds for all clusters, or takes with it what cannot be had back.
        new("/api/enable-global-recoveries", true, AccessRole.Admin),
        new("/api/disable-global-recoveries", true, AccessRole.Admin),
        new("/api/forget-cluster", true, AccessRole.Admin),
        new("/api/reload-configuration", null, AccessRole.Admin),
        new("/api/v2/settings", true, AccessRole.Admin),
        new("/api/v2/managers", true, AccessRole.Admin),
        new("/api/v2/hosts", true, AccessRole.Admin),
        new("/api/v2/join-tokens", true, AccessRole.Admin),
        new("/api/v2/setups", true, AccessRole.Admin),
        // A command or an access rule among them may contain a password.
        new("/api/v2/setups/{name}/settings", false, AccessRole.Admin),
        new("/api/v2/logs", false, AccessRole.Admin),
        new("/api/v2/clusters/{id}/forget", true, AccessRole.Admin),
        // What agents report. Their credentials are on every database host, and must be good for nothing else.
        new("/api/agent/health", null, AccessRole.Agent),
        new("/api/v2/agents/{agent}", true, AccessRole.Operator),
        new("/api/v2/agents", true, AccessRole.Agent),
        new("/api/v2/host-reports", true, AccessRole.Agent),
        // A host that joins has no role yet. These check its join token.
        new("/api/v2/join", null, AccessRole.None),
        // It reads, but connects to whatever host and port the path names.
        new("/api/resolve", null, AccessRole.Operator),
        new("/api/v2/me", false, AccessRole.Known),
        new("/metrics", false, AccessRole.Viewer),
        new("/api", false, AccessRole.Viewer),
        new("/api", true, AccessRole.Operator),
    ];

    /// <summary>What an endpoint needs; null where no line is about it.</summary>
    public static AccessNeed? Of(RouteEndpoint endpoint)
    {
        var legacy = endpoint.Metadata.GetMetadata<LegacyRoute>();
        var path = legacy is not null ? "/api/" + legacy.Path : "/" + (endpoint.RoutePattern.RawText ?? "").Trim('/');
        var changes = legacy?.Changes ?? !IsRead(endpoint.Metadata.GetMetadata<IHttpMethodMetadata>());
        return Array.Find(Rows, row => row.IsAbout(path, changes)) is { } row ? new(row.Role, changes) : null;
    }

    private static bool IsRead(IHttpMethodMetadata? methods) =>
        methods is { HttpMethods.Count: > 0 } && methods.HttpMethods.All(method => method is "GET" or "HEAD");
}
