using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Api;

/// <summary>A webhook as it is configured, without its secrets.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Url">Its address without the path, which may be a secret.</param>
/// <param name="Format">Form of the body.</param>
/// <param name="Events">What it is told; empty for everything that does not wait for an answer.</param>
/// <param name="Clusters">Of which clusters; empty for all.</param>
/// <param name="OnError">What happens when it should be asked and gives no answer.</param>
/// <param name="TimeoutSeconds">Seconds to wait for an answer.</param>
/// <param name="MaxAttempts">Attempts after which a delivery is given up.</param>
/// <param name="IsSigned">Requests are signed.</param>
/// <param name="Queued">Deliveries that wait.</param>
/// <param name="Dead">Deliveries that were given up.</param>
internal sealed record WebhookView(
    string Name,
    string Url,
    string Format,
    IReadOnlyList<string> Events,
    IReadOnlyList<string> Clusters,
    string OnError,
    int TimeoutSeconds,
    int MaxAttempts,
    bool IsSigned,
    int Queued,
    int Dead
)
{
    public static WebhookView Of(WebhookEndpoint endpoint, int queued, int dead) =>
        new(
            endpoint.Name,
            endpoint.ShownUrl,
            endpoint.Format,
            endpoint.Events,
            endpoint.Clusters,
            endpoint.OnError,
            endpoint.TimeoutSeconds,
            endpoint.MaxAttempts,
            endpoint.Secrets.Count > 0,
            queued,
            dead
        );
}

/// <summary>An event on its way to a webhook, or given up.</summary>
/// <param name="Id">Id of the delivery.</param>
/// <param name="Endpoint">Name of the webhook.</param>
/// <param name="EventId">Id of the event: the header <c>webhook-id</c>.</param>
/// <param name="Event">Which event.</param>
/// <param name="At">When it happened (UTC).</param>
/// <param name="Attempts">Attempts so far.</param>
/// <param name="DueAt">When it is tried next, or was given up (UTC).</param>
/// <param name="Problem">What the latest attempt came to.</param>
/// <param name="Fields">What is told.</param>
internal sealed record DeliveryView(
    string Id,
    string Endpoint,
    string EventId,
    string Event,
    DateTimeOffset At,
    int Attempts,
    DateTimeOffset DueAt,
    string Problem,
    HookFields Fields
)
{
    public static DeliveryView Of(WebhookDelivery delivery) =>
        new(
            delivery.Id,
            delivery.Endpoint,
            delivery.Event.Id,
            delivery.Event.Point,
            delivery.Event.At,
            delivery.Attempts,
            delivery.DueAt,
            delivery.Problem,
            delivery.Event.Fields
        );
}

/// <summary>What was put on its way again.</summary>
/// <param name="Replayed">Ids of the deliveries.</param>
internal sealed record ReplayView(IReadOnlyList<string> Replayed);
