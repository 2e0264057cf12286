using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Decides for callers whose role holds on some clusters only: every cluster and instance that the path names must be of one of these, and it must name one.</summary>
internal sealed class ClusterLimits(FleetLookup lookup, FleetStore store)
{
    private const string Host = "host";
    private const string Port = "port";
    private const string Instance = "instance";
    private const string Uid = "uid";
    private const string V2Clusters = "api/v2/clusters/{id}";

    /// <summary>Whether the caller has the role on all that the request is about.</summary>
    public async Task<bool> AllowAsync(
        CallerIdentity caller,
        AccessRole role,
        RouteEndpoint endpoint,
        HttpContext context
    )
    {
        try
        {
            var clusters = await TargetsAsync(endpoint, context);
            return clusters.Count > 0 && clusters.All(cluster => caller.RoleOn(cluster) >= role);
        }
        catch (OperationException)
        {
            // What is not known is of no cluster of theirs.
            return false;
        }
    }

    private async Task<IReadOnlyList<ClusterRecord>> TargetsAsync(RouteEndpoint endpoint, HttpContext context)
    {
        var (engine, cancellation) = (EngineSegment.Of(context), context.RequestAborted);
        // As the handler will read it: what is judged here and what is changed there must be the same.
        var call = endpoint.Metadata.GetMetadata<LegacyRoute>() is null ? null : new LegacyCall(context);
        string Value(string name) => call is not null ? call[name] : context.Request.RouteValues[name] as string ?? "";
        var targets = new List<ClusterRecord>();
        foreach (
            var name in endpoint
                .RoutePattern.Parameters.Select(parameter => parameter.Name)
                .Where(name => Value(name).Length > 0)
        )
        {
            if (name.EndsWith(Host, StringComparison.OrdinalIgnoreCase))
            {
                targets.Add(
                    await lookup.FindClusterAsync(
                        await lookup.FigureAsync(
                            Value(name),
                            Value(name[..^Host.Length] + (char.IsUpper(name[^Host.Length]) ? "Port" : Port)),
                            engine,
                            cancellation
                        ),
                        cancellation
                    )
                );
            }
            else if (name == Instance)
            {
                targets.Add(
                    await lookup.FindClusterAsync(
                        await lookup.FigureAsync(Value(name), engine, cancellation),
                        cancellation
                    )
                );
            }
            else if (name == Uid && await OfUidAsync(Value(name), cancellation) is { } cluster)
            {
                targets.Add(await lookup.FindClusterAsync(cluster, engine, cancellation));
            }
            else if (name is "hint" or "cluster" or "alias" || (name == "id" && IsV2Cluster(endpoint)))
            {
                targets.Add(await lookup.FindClusterAsync(Value(name), engine, cancellation));
            }
        }

        // A list of one cluster only shows what is of that cluster.
        if (
            targets.Count == 0
            && endpoint.Metadata.GetMetadata<ClusterFilterMark>() is not null
            && context.Request.Query[ClusterFilterMark.Name].ToString() is { Length: > 0 } filter
        )
        {
            targets.Add(await lookup.FindClusterAsync(filter, engine, cancellation));
        }
        return targets;
    }

    // An operation or a recovery that was asked for, or one that began by itself.
    private async Task<string?> OfUidAsync(string uid, CancellationToken cancellationToken) =>
        (await store.Accepted.FindAsync(uid, cancellationToken))?.ClusterId
        ?? (await store.Recoveries.FindAsync(uid, cancellationToken))?.ClusterId;

    private static bool IsV2Cluster(RouteEndpoint endpoint) =>
        endpoint.RoutePattern.RawText?.TrimStart('/').StartsWith(V2Clusters, StringComparison.Ordinal) == true;
}
