using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>Deliveries to webhooks. They share a partition, so that one moves between the queue and the dead letters atomically.</summary>
public sealed class WebhookDeliveryRepository(ITableStore store)
{
    private const string Queued = "q";
    private const string Dead = "x";

    private readonly TypedTable<WebhookDelivery> _webhooks = new(store, FleetTables.Webhooks);

    /// <summary>Puts a delivery into the queue; once more where it is there already at the same time.</summary>
    public Task QueueAsync(WebhookDelivery delivery, CancellationToken cancellationToken) =>
        _webhooks.UpsertAsync(QueuedRow(delivery), delivery, cancellationToken);

    /// <summary>Deliveries that are due, the oldest first.</summary>
    public async Task<List<WebhookDelivery>> ListDueAsync(
        DateTimeOffset now,
        int limit,
        CancellationToken cancellationToken
    ) =>
        await _webhooks.ListAsync(
            new RowRange(FleetTables.Webhooks, Queued, Queued + FleetTables.Rising(now.AddTicks(1), ""), limit),
            cancellationToken
        );

    /// <summary>All that wait, those first that are due first.</summary>
    public IAsyncEnumerable<WebhookDelivery> ListQueuedAsync(CancellationToken cancellationToken) =>
        _webhooks.StreamAsync(RowRange.RowPrefix(FleetTables.Webhooks, Queued), cancellationToken);

    /// <summary>Those that were given up, the latest first.</summary>
    public IAsyncEnumerable<WebhookDelivery> ListDeadAsync(CancellationToken cancellationToken) =>
        _webhooks.StreamAsync(RowRange.RowPrefix(FleetTables.Webhooks, Dead), cancellationToken);

    /// <summary>Moves a delivery in the queue.</summary>
    /// <returns>False when it is not where it was: somebody else has it.</returns>
    public Task<bool> TryMoveAsync(WebhookDelivery from, WebhookDelivery to, CancellationToken cancellationToken) =>
        TryReplaceAsync(QueuedRow(from), QueuedRow(to), to, cancellationToken);

    /// <summary>Gives a delivery up.</summary>
    /// <returns>False when it is not in the queue.</returns>
    public Task<bool> TryMoveToDeadLetterAsync(
        WebhookDelivery from,
        WebhookDelivery dead,
        CancellationToken cancellationToken
    ) => TryReplaceAsync(QueuedRow(from), DeadRow(dead), dead, cancellationToken);

    /// <summary>Puts a delivery that was given up back into the queue.</summary>
    /// <returns>False when it is not among those given up.</returns>
    public Task<bool> TryReplayAsync(
        WebhookDelivery dead,
        WebhookDelivery queued,
        CancellationToken cancellationToken
    ) => TryReplaceAsync(DeadRow(dead), QueuedRow(queued), queued, cancellationToken);

    /// <summary>Takes a delivery that has arrived out of the queue.</summary>
    public Task RemoveAsync(WebhookDelivery delivery, CancellationToken cancellationToken) =>
        _webhooks.RemoveAsync(QueuedRow(delivery), cancellationToken);

    /// <summary>Removes a dead letter.</summary>
    public Task RemoveDeadAsync(WebhookDelivery delivery, CancellationToken cancellationToken) =>
        _webhooks.RemoveAsync(DeadRow(delivery), cancellationToken);

    /// <summary>Removes deliveries that were given up before a time.</summary>
    /// <returns>How many.</returns>
    public Task<int> PurgeAsync(DateTimeOffset before, int limit, CancellationToken cancellationToken) =>
        _webhooks.PurgeAsync(
            new RowRange(FleetTables.Webhooks, Dead + FleetTables.Falling(before.AddTicks(-1), ""), "y", limit),
            cancellationToken
        );

    private static string QueuedRow(WebhookDelivery delivery) =>
        Queued + FleetTables.Rising(delivery.DueAt, delivery.Id);

    private static string DeadRow(WebhookDelivery delivery) => Dead + FleetTables.Falling(delivery.DueAt, delivery.Id);

    private async Task<bool> TryReplaceAsync(
        string from,
        string to,
        WebhookDelivery delivery,
        CancellationToken cancellationToken
    )
    {
        // Only with its version is the row's absence a conflict.
        if (await _webhooks.FindRowAsync(from, cancellationToken) is not { } row)
        {
            return false;
        }
        try
        {
            RowWrite[] writes =
            [
                new(WriteKind.Delete, FleetTables.Webhooks, from, IfMatch: row.Version),
                new(WriteKind.Upsert, FleetTables.Webhooks, to, FleetJson.Write(delivery)),
            ];
            await _webhooks.WriteBatchAsync(writes, cancellationToken);
            return true;
        }
        catch (RowConflictException)
        {
            return false;
        }
    }
}
