using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Takes alerts of other systems. What they name and nobody knows is answered with 200 all the same: a sender would only send it again.</summary>
internal sealed class AlertEndpoints(IncomingAlerts alerts) : IEndpointGroup
{
    public void Map(RouteGroupBuilder group)
    {
        group
            .MapPost("/alerts/prometheus", (HttpContext context, CancellationToken cancellationToken) =>
                ProbeAsync(context, AlertmanagerAlerts.Read, cancellationToken)
            )
            .Named(
                "PrometheusAlerts",
                "Receives a message from Prometheus' Alertmanager (webhook version 4) and immediately probes the instances that it names.",
                new() { Body = typeof(JsonObject) }
            );
        group
            .MapPost("/alerts/azure", (HttpContext context, CancellationToken cancellationToken) =>
                ProbeAsync(context, AzureMonitorAlerts.Read, cancellationToken)
            )
            .Named(
                "AzureAlerts",
                "Receives a message from Azure Monitor (common alert schema) and immediately probes the instances that it names.",
                new() { Body = typeof(JsonObject) }
            );
    }

    private async Task<JsonHttpResult<AlertAnswer>> ProbeAsync(
        HttpContext context,
        Func<JsonElement, IReadOnlyList<IncomingAlert>> read,
        CancellationToken cancellationToken
    ) =>
        TypedResults.Json(
            await alerts.ProbeAsync(await ReadAsync(context, read, cancellationToken), cancellationToken),
            V2Json.Options
        );

    private static async Task<IReadOnlyList<IncomingAlert>> ReadAsync(
        HttpContext context,
        Func<JsonElement, IReadOnlyList<IncomingAlert>> read,
        CancellationToken cancellationToken
    )
    {
        try
        {
            using var document = await JsonDocument.ParseAsync(
                context.Request.Body,
                cancellationToken: cancellationToken
            );
            return read(document.RootElement);
        }
        catch (JsonException exception)
        {
            throw OperationException.Invalid($"The body is not JSON. {V2Body.Reason(exception)}");
        }
        catch (AlertFormatException exception)
        {
            throw OperationException.Invalid($"The body is not a message with alerts: {exception.Message}");
        }
    }
}
