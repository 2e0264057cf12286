namespace Ham4Db.Functions.Api;

/// <summary>The client that the API uses instead of the platform's when orchestrations run in this process.</summary>
/// <param name="Client">The embedded engine's client.</param>
public sealed record LocalDurableClient(DurableTaskClient Client);
