using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Events;

/// <summary>Delivers what is due, in the order of <see cref="DeliveryLanes"/> and under a <see cref="DeliveryLease"/>.</summary>
public sealed class WebhookDispatcher(
    FleetStore store,
    BackgroundTasks background,
    WebhookQueue queue,
    WebhookSender sender,
    Ham4DbOptions options,
    ServiceMetrics metrics,
    TimeProvider time,
    Random random,
    ILogger<WebhookDispatcher> logger
) : IDisposable
{
    private const int AtOncePerEndpoint = 4;
    private const int Gone = 410;

    // A slow receiver must not keep the others waiting for the next round.
    private static readonly TimeSpan MaxRound = TimeSpan.FromMilliseconds(800);
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan FlushPoll = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan ReleaseWait = TimeSpan.FromSeconds(1);

    private readonly HashSet<(string Endpoint, string Subject)> _running = [];
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stopping = new();
    private (DateTimeOffset Clock, DateTimeOffset Steady)? _last;

    /// <summary>Begins what is due and waits a moment for it. What takes longer goes on meanwhile.</summary>
    public async Task TickAsync(CancellationToken cancellationToken)
    {
        if (options.Webhooks.Count == 0)
        {
            return;
        }
        await FollowClockAsync(cancellationToken);
        var due = await store.Deliveries.ListDueAsync(time.GetUtcNow(), limit: 1, cancellationToken);
        if (due.Count == 0)
        {
            return;
        }

        // The rows of a running lane move while the queue is read, so that the listing can miss one.
        var busy = Running();
        var queued = await store.Deliveries.ListQueuedAsync(cancellationToken).ToListAsync(cancellationToken);
        var begun = DeliveryLanes
            .Ready(queued, time.GetUtcNow())
            .Where(lane => !busy.Contains(DeliveryLanes.KeyOf(lane[0])))
            .Select(RunAsync)
            .ToList();
        if (begun.Count > 0)
        {
            await Task.WhenAny(Task.WhenAll(begun), Task.Delay(MaxRound, time, cancellationToken));
        }
    }

    /// <summary>Cancels the running requests, and gives them a moment to release their leases.</summary>
    public void Dispose()
    {
        _stopping.Cancel();
        SpinWait.SpinUntil(() => Running().Count == 0, ReleaseWait);
    }

    /// <summary>Sends a lane now, and waits until the events of earlier recoveries have arrived or have failed again.</summary>
    internal async Task FlushAsync(
        (string Endpoint, string Subject) key,
        TimeSpan patience,
        CancellationToken cancellationToken
    )
    {
        var started = time.GetTimestamp();
        var wasTried = false;
        while (time.GetElapsedTime(started) < patience)
        {
            var isRunning = Running().Contains(key);
            var queued = await store.Deliveries.ListQueuedAsync(cancellationToken).ToListAsync(cancellationToken);
            var lane = DeliveryLanes.InOrder(queued.Where(d => DeliveryLanes.KeyOf(d) == key));
            var now = time.GetUtcNow();
            var pause = queued.Where(d => d.Endpoint == key.Endpoint).Max(d => d.NotBefore) - now;
            if (pause > patience || lane.TrueForAll(d => d.Event.Fields.RecoveryUID.Length == 0))
            {
                return;
            }

            var mustWait = isRunning || pause > TimeSpan.Zero || lane.Exists(d => d.IsLeased && d.DueAt > now);
            if (!mustWait)
            {
                if (wasTried && lane[0].Problem.Length > 0)
                {
                    return;
                }

                wasTried = true;
                background.Observe(RunAsync(lane));
            }

            await Task.Delay(FlushPoll, time, cancellationToken);
        }
    }

    private HashSet<(string Endpoint, string Subject)> Running()
    {
        lock (_lock)
        {
            return [.. _running];
        }
    }

    // Deliveries wait by the clock that all processes have in common. Where it is put back they would wait for as much longer: they are due soon instead, at worst once too often.
    private async Task FollowClockAsync(CancellationToken cancellationToken)
    {
        var (now, steady, last) = (time.GetUtcNow(), time.GetSteadyNow(), _last);
        _last = (now, steady);
        if (last is not { } before || steady - before.Steady - (now - before.Clock) < Grace)
        {
            return;
        }
        var soon = now + Grace;
        foreach (
            var delivery in await store
                .Deliveries.ListQueuedAsync(cancellationToken)
                .Where(delivery => delivery.DueAt > soon)
                .ToListAsync(cancellationToken)
        )
        {
            await store.Deliveries.TryMoveAsync(delivery, delivery with { DueAt = soon }, cancellationToken);
        }
    }

    private async Task RunAsync(List<WebhookDelivery> lane)
    {
        var key = DeliveryLanes.KeyOf(lane[0]);
        lock (_lock)
        {
            if (_running.Contains(key) || _running.Count(other => other.Endpoint == key.Endpoint) >= AtOncePerEndpoint)
            {
                return;
            }

            _running.Add(key);
        }

        try
        {
            var mayContinue = true;
            for (var i = 0; i < lane.Count && mayContinue; i++)
            {
                mayContinue = await DeliverAsync(lane[i], lane[(i + 1)..], CancellationToken.None);
            }
        }
        catch (Exception exception)
        {
            // It is due again when its lease has run out.
            WebhookLog.DeliveryFailed(logger, exception, lane[0].Event.Id, key.Endpoint);
        }
        finally
        {
            lock (_lock)
            {
                _running.Remove(key);
            }
        }
    }

    /// <returns>Whether the next event of the lane may be sent.</returns>
    private async Task<bool> DeliverAsync(
        WebhookDelivery delivery,
        List<WebhookDelivery> later,
        CancellationToken cancellationToken
    )
    {
        var idle = delivery with { IsLeased = false, NotBefore = null };
        var endpoint = options.Webhooks.FirstOrDefault(e => e.Name == delivery.Endpoint);
        if (endpoint is null)
        {
            await GiveUpAsync(delivery, idle with { Problem = "it is no longer configured" }, cancellationToken);
            return true;
        }

        var now = time.GetUtcNow();
        var lease = new DeliveryLease(store.Deliveries, delivery, time);
        var isOurs = await lease.TryExtendAsync();
        if (!isOurs)
        {
            return false;
        }

        var started = time.GetTimestamp();
        var request = sender.SendAsync(endpoint, delivery.Event, _stopping.Token);
        var isStillOurs = await lease.KeepDuringAsync(request);
        if (!isStillOurs)
        {
            return false;
        }

        var leased = lease.Row;
        var answer = await request;
        metrics.Called(endpoint.Name, answer.IsTaken, time.GetElapsedTime(started));

        // A request that a later event has brought forward does not use up an attempt.
        var counts = delivery.DueAt <= now || delivery.Attempts == 0 || answer.IsTaken;
        var tried = idle with { Attempts = delivery.Attempts + (counts ? 1 : 0), Problem = Describe(answer) };
        if (answer.IsTaken)
        {
            await DropResolvedAsync(endpoint, delivery, cancellationToken);
            await queue.RecordAsync(tried, time.GetUtcNow(), problem: "", cancellationToken);
            await store.Deliveries.RemoveAsync(leased, cancellationToken);
            WebhookLog.Delivered(logger, delivery.Event.Id, endpoint.Name, tried.Attempts);
            return true;
        }

        // An event whose content the receiver rejects must not block the later ones for hours.
        var isObstacle = later.Count > 0 && answer.Status is 400 or 413 or 422;
        var isLast = tried.Attempts >= endpoint.MaxAttempts || answer.Status == Gone || isObstacle;
        if (isLast)
        {
            await GiveUpAsync(leased, tried, cancellationToken);
        }
        else
        {
            await PostponeAsync(leased, tried, answer.RetryAfter, cancellationToken);
            WebhookLog.NotDelivered(logger, delivery.Event.Id, endpoint.Name, tried.Attempts, answer.Problem);
        }

        if (isLast && answer.RetryAfter is null)
        {
            return true;
        }

        foreach (var waiting in later.Where(d => d.DueAt <= now))
        {
            var blocked = waiting with
            {
                Attempts = waiting.Attempts + 1,
                Problem = $"it waits for an earlier event, for which {answer.Problem}",
            };
            await PostponeAsync(waiting, blocked, answer.RetryAfter, cancellationToken);
        }

        return false;
    }

    // A receiver of hooks explains in its final answer which command failed.
    private static string Describe(WebhookAnswer answer) =>
        answer.Status == Gone && ApprovalWebhooks.Read(answer.Text).Reason is { Length: > 0 } reason
            ? $"{answer.Problem}: {reason.TrimEnd('.')}"
            : answer.Problem;

    private async Task PostponeAsync(
        WebhookDelivery from,
        WebhookDelivery tried,
        TimeSpan? retryAfter,
        CancellationToken cancellationToken
    )
    {
        var now = time.GetUtcNow();
        var dueAt = tried.DueAt > now ? tried.DueAt : now + WebhookSchedule.After(tried.Attempts, random.NextDouble());
        var notBefore = now + retryAfter;
        var next = tried with
        {
            DueAt = notBefore > dueAt ? notBefore.Value : dueAt,
            NotBefore = notBefore,
            IsLeased = false,
        };
        await queue.RecordAsync(next, endedAt: null, problem: "", cancellationToken);
        await store.Deliveries.TryMoveAsync(from, next, cancellationToken);
    }

    // Replaying a trigger after its resolve would open an incident that nothing closes.
    private async Task DropResolvedAsync(
        WebhookEndpoint endpoint,
        WebhookDelivery delivered,
        CancellationToken cancellationToken
    )
    {
        if (endpoint.Format != "pagerduty")
        {
            return;
        }

        var resolved = await store
            .Deliveries.ListDeadAsync(cancellationToken)
            .Where(dead => dead.Endpoint == endpoint.Name && PagerDutyEvent.Supersedes(delivered.Event, dead.Event))
            .ToListAsync(cancellationToken);
        foreach (var dead in resolved)
        {
            await store.Deliveries.RemoveDeadAsync(dead, cancellationToken);
        }
    }

    private async Task GiveUpAsync(WebhookDelivery from, WebhookDelivery delivery, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        if (!await store.Deliveries.TryMoveToDeadLetterAsync(from, delivery with { DueAt = now }, cancellationToken))
        {
            return;
        }
        await queue.RecordAsync(
            delivery,
            now,
            $"The delivery failed permanently: {delivery.Problem}.",
            cancellationToken
        );
        metrics.GaveUp(delivery.Endpoint);
        WebhookLog.GivenUp(logger, delivery.Event.Id, delivery.Endpoint, delivery.Attempts, delivery.Problem);
    }
}
