namespace Ham4Db.Cli.Client;

/// <summary>A webhook as it is configured.</summary>
internal sealed record WebhookModel(
    string Name,
    string Url,
    string Format,
    IReadOnlyList<string> Events,
    IReadOnlyList<string> Clusters,
    int Queued,
    int Dead
);

/// <summary>An event on its way to a webhook, or given up.</summary>
internal sealed record DeliveryModel(
    string Id,
    string Endpoint,
    string Event,
    DateTimeOffset At,
    int Attempts,
    string Problem
);

/// <summary>Deliveries that were put on their way.</summary>
internal sealed record ReplayModel(IReadOnlyList<string> Replayed);
