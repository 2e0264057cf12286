namespace Ham4Db.Functions.Events;

/// <summary>Orders the queue. A lane holds the events of one cluster for one endpoint, and only its first event may be sent.</summary>
internal static class DeliveryLanes
{
    public static (string Endpoint, string Subject) KeyOf(WebhookDelivery delivery) =>
        (delivery.Endpoint, delivery.Event.Fields.ClusterId is { Length: > 0 } cluster ? cluster : delivery.Event.Id);

    /// <summary>
    /// The lanes to work on now. Any due event makes its lane ready, so that a new event does not sit out the long
    /// back-off of an old one after the receiver has returned.
    /// </summary>
    public static List<List<WebhookDelivery>> Ready(IReadOnlyList<WebhookDelivery> queued, DateTimeOffset now)
    {
        var throttled = queued.Where(d => d.NotBefore > now && d.DueAt > now).Select(d => d.Endpoint).ToHashSet();
        return
        [
            .. queued
                .Where(d => !throttled.Contains(d.Endpoint))
                .GroupBy(KeyOf)
                .Where(lane => lane.Any(d => d.DueAt <= now) && !lane.Any(d => d.IsLeased && d.DueAt > now))
                .Select(InOrder),
        ];
    }

    public static List<WebhookDelivery> InOrder(IEnumerable<WebhookDelivery> lane) =>
        [.. lane.OrderBy(d => d.Event.Fields.Epoch).ThenBy(d => d.Event.At).ThenBy(d => d.Id, StringComparer.Ordinal)];
}
