using Ham4Db.Core.Sites;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Shows and changes the zones, sites and permanent rules of a cluster's servers.</summary>
internal sealed class SiteEndpoints(
    FleetLookup lookup,
    DesiredChanges changes,
    TopologyReader reader,
    Audit audit,
    Ham4DbOptions options
) : IEndpointGroup
{
    private const int LongestName = 63;

    public void Map(RouteGroupBuilder group)
    {
        group
            .MapGet("/clusters/{id}/sites", GetAsync)
            .Named(
                "GetSites",
                "The sites and zones of a cluster, and what the promotion of a standby site would lose.",
                new() { Answer = typeof(SitesView) }
            );
        group
            .MapPost("/clusters/{id}/placement", ChangeAsync)
            .Named(
                "ChangePlacement",
                "Sets the zone, the site and the permanent rules of servers, or acknowledgment across zones.",
                new() { Answer = typeof(SitesView), Body = typeof(PlacementBody) }
            );
    }

    private static void Validate(PlacementBody body)
    {
        var changesServers =
            body is not { Zone: null, Site: null, Priority: null, NeverPromote: null, NeverAcknowledge: null };
        if (changesServers != body.Instances is [_, ..] || (!changesServers && body.AcrossZones is null))
        {
            throw OperationException.Invalid(
                "Give acrossZones, or instances together with zone, site, priority, neverPromote or neverAcknowledge."
            );
        }

        if ((body.Zone is { Length: > 0 } zone && !IsName(zone)) || (body.Site is { } site && !IsName(site)))
        {
            throw OperationException.Invalid(
                $"The name of a zone or a site has 1 to {LongestName} letters, digits, dots, hyphens and underscores."
            );
        }
    }

    private static bool IsName(string text) =>
        text.Length is > 0 and <= LongestName
        && text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-' or '_');

    private static ServerPlacement Apply(ServerPlacement server, PlacementBody body) =>
        server with
        {
            Zone = body.Zone ?? server.Zone,
            Site = body.Site ?? server.Site,
            Priority = body.Priority ?? server.Priority,
            NeverPromote = body.NeverPromote ?? server.NeverPromote,
            NeverAcknowledge = body.NeverAcknowledge ?? server.NeverAcknowledge,
        };

    private static string Describe(ServerPlacement server) =>
        $"Site '{server.Site}', zone '{server.Zone}', priority {server.Priority}, never promote: {server.NeverPromote}, never acknowledge: {server.NeverAcknowledge}.";

    private async Task<IResult> GetAsync(string id, HttpContext context, CancellationToken cancellationToken)
    {
        var record = await lookup.FindClusterAsync(id, EngineSegment.Of(context), cancellationToken);
        return await ShowAsync(record.ClusterId, cancellationToken);
    }

    private async Task<IResult> ChangeAsync(string id, HttpContext context, CancellationToken cancellationToken)
    {
        var clusterId = (await lookup.FindClusterAsync(id, EngineSegment.Of(context), cancellationToken)).ClusterId;
        var body = await V2Body.ReadAsync<PlacementBody>(
            context.Request,
            "{\"instances\":[\"host:port\"],\"zone\":\"a\"}",
            none: null,
            cancellationToken
        );
        Validate(body);
        List<InstanceKey> keys = [];
        foreach (var address in body.Instances ?? [])
        {
            keys.Add(await lookup.FigureAsync(address ?? "", EngineSegment.Of(context), cancellationToken));
        }

        var caller = context.Caller();
        var placement = (
            await changes.ApplyAsync(clusterId, topology => Change(topology, keys, body), caller, cancellationToken)
        ).Placement!;
        foreach (var key in keys)
        {
            await audit.WriteAsync("placement", clusterId, key, caller, Describe(placement.Of(key)));
        }

        if (body.AcrossZones is { } isOn)
        {
            await audit.WriteAsync(
                "placement",
                clusterId,
                instance: null,
                caller,
                $"Acknowledgment across zones is {(isOn ? "on" : "off")}."
            );
        }

        return await ShowAsync(clusterId, cancellationToken);
    }

    private DesiredState Change(ClusterTopology topology, List<InstanceKey> keys, PlacementBody body)
    {
        var placement = topology.Desired.Placement ?? new();
        foreach (var key in keys)
        {
            if (!topology.Members.ContainsKey(key))
            {
                throw OperationException.NotFound($"{key} is not a member of this cluster.");
            }

            placement = placement.With(Apply(placement.Of(topology.CanonicalKey(key)), body));
        }

        placement = placement with { AcrossZones = body.AcrossZones ?? placement.AcrossZones };
        return PlacementRules.WhyNot(topology, placement, Policies.ForRecovery(options, topology)) is { } reason
            ? throw OperationException.Refused($"{reason} Nothing was changed.")
            : topology.Desired with
            {
                Placement = placement,
            };
    }

    private async Task<IResult> ShowAsync(string clusterId, CancellationToken cancellationToken)
    {
        var topology = await reader.ReadAsync(clusterId, cancellationToken);
        var view = new SitesView(
            clusterId,
            topology.Desired.Placement?.AcrossZones == true,
            SiteStatus.ListOf(topology)
        );
        return TypedResults.Json(view, V2Json.Options);
    }
}
