using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Lists and acknowledges the exports and the former data directories of a cluster. No route serves their rows.</summary>
internal sealed class ExportEndpoints(
    FleetLookup lookup,
    TopologyReader reader,
    KeptData kept,
    Audit audit,
    Ham4DbOptions options
) : IEndpointGroup
{
    private const string Example = """{"keepDays":7}""";
    private const int MostKeepDays = 3650;

    public void Map(RouteGroupBuilder group)
    {
        group
            .MapGet("/clusters/{id}/exports", ListAsync)
            .Named(
                "ListExports",
                "The exports of lost transactions and the former data directories on the hosts of a cluster.",
                new() { Answer = typeof(KeptDirectories) }
            );
        group
            .MapPost("/clusters/{id}/exports/{uid}/acknowledgment", AcknowledgeAsync)
            .Named(
                "AcknowledgeExport",
                "Lets the agents delete what one rebuild has left, after some days.",
                new()
                {
                    Answer = typeof(KeptDirectories),
                    Body = typeof(ExportAcknowledgmentBody),
                    IsBodyOptional = true,
                }
            );
    }

    private async Task<IResult> ListAsync(string id, HttpContext context, CancellationToken cancellationToken)
    {
        var cluster = await lookup.FindClusterAsync(id, EngineSegment.Of(context), cancellationToken);
        return TypedResults.Json(await ReadAsync(cluster.ClusterId, cancellationToken), V2Json.Options);
    }

    private async Task<IResult> AcknowledgeAsync(
        string id,
        string uid,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var cluster = await lookup.FindClusterAsync(id, EngineSegment.Of(context), cancellationToken);
        var body = await V2Body.ReadAsync<ExportAcknowledgmentBody>(context.Request, Example, new(), cancellationToken);
        var keepDays = body.KeepDays ?? Math.Min(options.AuditPurgeDays, MostKeepDays);
        if (keepDays is < 0 or > MostKeepDays)
        {
            throw OperationException.Invalid($"'keepDays' is {keepDays}; it must be between 0 and {MostKeepDays}.");
        }

        var all = await ReadAsync(cluster.ClusterId, cancellationToken);
        var named = all.Directories.Where(directory => directory.Uid == uid).ToList();
        if (named.Count == 0)
        {
            throw new OperationException(
                OperationError.NotFound,
                string.Join(' ', ["The cluster has no export or kept data with this ID.", .. all.Problems])
            );
        }

        // The record comes first, because a call that times out may still take effect.
        await audit.WriteAsync(
            "acknowledge-export",
            cluster.ClusterId,
            named[0].Instance,
            context.Caller(),
            $"What {uid} has left may be deleted in {keepDays} days."
        );
        await kept.AcknowledgeAsync(named, keepDays, cancellationToken);
        return TypedResults.Json(await ReadAsync(cluster.ClusterId, cancellationToken), V2Json.Options);
    }

    private async Task<KeptDirectories> ReadAsync(string clusterId, CancellationToken cancellationToken)
    {
        var topology = await reader.ReadAsync(clusterId, cancellationToken);
        return await kept.ListAsync(topology.Members.Keys, cancellationToken);
    }
}
