using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Events;

/// <summary>The right to send a delivery. It is short and is renewed, so that a dead manager blocks a lane only briefly.</summary>
internal sealed class DeliveryLease(WebhookDeliveryRepository deliveries, WebhookDelivery delivery, TimeProvider time)
{
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Renewal = TimeSpan.FromSeconds(1);

    /// <summary>The delivery as it is stored now.</summary>
    public WebhookDelivery Row { get; private set; } = delivery;

    /// <summary>Takes or renews the lease; false if another manager has the delivery.</summary>
    public async Task<bool> TryExtendAsync()
    {
        var next = Row with { IsLeased = true, NotBefore = null, DueAt = time.GetUtcNow() + Duration };
        var isOurs = await deliveries.TryMoveAsync(Row, next, CancellationToken.None);
        if (isOurs)
        {
            Row = next;
        }

        return isOurs;
    }

    /// <summary>Renews the lease until a request ends, and releases it if the request was canceled.</summary>
    /// <returns>Whether the lease is still held.</returns>
    public async Task<bool> KeepDuringAsync(Task request)
    {
        var isOurs = true;
        try
        {
            await request.EndsWithinAsync(Renewal, time);
            while (isOurs && !request.IsCompleted)
            {
                isOurs = await TryExtendAsync();
                await request.EndsWithinAsync(Renewal, time);
            }
        }
        finally
        {
            // Even without the lease, this process must not start a second request in the lane.
            await request.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (request.IsCompletedSuccessfully)
        {
            return isOurs;
        }

        var released = Row with { IsLeased = false, DueAt = time.GetUtcNow() };
        await deliveries.TryMoveAsync(Row, released, CancellationToken.None);
        return false;
    }
}
