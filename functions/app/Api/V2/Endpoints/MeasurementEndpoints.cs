using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Monitoring;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Resources about what was measured of instances.</summary>
internal sealed class MeasurementEndpoints(
    FleetLookup lookup,
    SharedMeasurements measurements,
    ManagerHeartbeats managers
) : IEndpointGroup
{
    public void Map(RouteGroupBuilder group) =>
        group
            .MapGet("/instances/{instance}/measurements", GetAsync)
            .Named("GetMeasurements", "Lag and duration of the probes of an instance in the last hour.");

    private async Task<JsonHttpResult<MeasurementsView>> GetAsync(
        string instance,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var key = await lookup.FigureAsync(instance, EngineSegment.Of(context), cancellationToken);
        var known = await lookup.ReadInstanceAsync(key, cancellationToken);
        var span = (int)MeasurementHistory.Span.TotalSeconds;
        return TypedResults.Json(
            new MeasurementsView(
                key,
                managers.ProcessName,
                known.Cluster.Heartbeat?.Prober ?? "",
                span,
                span * MeasurementHistory.Spans,
                await measurements.ReadAsync(key, cancellationToken)
            ),
            V2Json.Options
        );
    }
}
