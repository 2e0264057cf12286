using System.Diagnostics;
using Ham4Db.Functions.Events;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Tests.Api.Fixtures;
using Ham4Db.Functions.Tests.Webhooks.Fixtures;

namespace Ham4Db.Functions.Tests.Webhooks;

/// <summary>The order of events, the receiver's requests for a pause, and proxies.</summary>
public sealed class DeliveryOrderTests
{
    private static readonly HookEvent Trigger = Hooks.Event(HookPoint.Detection) with
    {
        At = DateTimeOffset.UtcNow.AddMinutes(-1),
    };
    private static readonly HookEvent Resolve = Hooks.Event() with { At = Trigger.At.AddMilliseconds(1) };

    [Fact]
    public async Task A_resolve_waits_for_its_trigger_and_both_for_the_requested_pause()
    {
        var pause = new Stopwatch();
        await using var receiver = await Receiver.StartAsync(
            (context, count) =>
            {
                if (count > 1)
                {
                    pause.Stop();
                    return Task.CompletedTask;
                }

                pause.Start();
                context.Response.Headers.RetryAfter = "4";
                return Receiver.StatusAsync(context, 429);
            }
        );
        await using var host = await DeliveryTests.StartAsync(Hooks.Endpoint(receiver) with { Format = "pagerduty" });

        await QueueAsync(host, Trigger);
        await QueueAsync(host, Resolve);

        var told = await receiver.UntilAsync(3);
        Assert.Equal(["trigger", "trigger", "resolve"], told.Select(t => DeliveryTests.Text(t.Json, "event_action")));
        Assert.InRange(pause.Elapsed.TotalSeconds, 3.9, 60);
    }

    [Theory, InlineData(200), InlineData(400), InlineData(410)]
    public async Task A_new_event_is_not_stuck_behind_a_long_back_off_or_a_rejected_event(int status)
    {
        await using var receiver = await Receiver.StartAsync(
            (context, count) => Receiver.StatusAsync(context, count == 1 ? status : 200)
        );
        await using var host = await DeliveryTests.StartAsync(Hooks.Endpoint(receiver) with { Format = "pagerduty" });
        var deliveries = host.Store.Deliveries;
        await deliveries.QueueAsync(
            new WebhookDelivery("ops", Trigger) { Attempts = 15, DueAt = DateTimeOffset.UtcNow.AddHours(1) },
            ApiHost.Cancellation
        );

        await QueueAsync(host, Resolve);

        await DeliveryTests.UntilAsync(async () =>
            !await deliveries.ListQueuedAsync(ApiHost.Cancellation).AnyAsync(ApiHost.Cancellation)
        );
        Assert.Equal([Trigger.Id, Resolve.Id], receiver.All.Select(told => told.Id));
        Assert.Empty(await deliveries.ListDeadAsync(ApiHost.Cancellation).ToListAsync(ApiHost.Cancellation));
    }

    [Fact]
    public async Task A_proxy_gets_the_request_and_its_credentials()
    {
        await using var target = await Receiver.StartAsync();
        await using var proxy = await Receiver.StartAsync(
            (context, count) =>
            {
                context.Response.Headers.ProxyAuthenticate = "Basic realm=\"proxy\"";
                return Receiver.StatusAsync(context, count == 1 ? 407 : 200);
            }
        );
        using var sender = new WebhookSender(TimeProvider.System);
        var endpoint = Hooks.Endpoint(target) with
        {
            Proxy = $"http://u:p%40@{new Uri(proxy.Url).Authority}",
            TimeoutSeconds = 60,
        };

        Assert.Equal("", (await sender.SendAsync(endpoint, Trigger, ApiHost.Cancellation)).Problem);
        Assert.Equal($"Basic {Convert.ToBase64String("u:p@"u8)}", proxy.All[^1].Headers["Proxy-Authorization"]);
        Assert.Empty(target.All);
    }

    [Fact]
    public async Task A_question_follows_the_event_of_the_previous_recovery()
    {
        await using var receiver = await Receiver.StartAsync();
        await using var host = await DeliveryTests.StartAsync(
            Hooks.Endpoint(receiver, "ops", "pre-failover") with
            {
                TimeoutSeconds = 60,
            }
        );
        await host.AddClusterAsync("db", alias: "shop");
        var earlier = Resolve with
        {
            Fields = Resolve.Fields with { ClusterId = await DeliveryTests.ClusterAsync(host) },
        };
        await host.Store.Deliveries.QueueAsync(
            new WebhookDelivery("ops", earlier) { Attempts = 15, DueAt = DateTimeOffset.UtcNow.AddHours(1) },
            ApiHost.Cancellation
        );

        _ = (await host.GetAsync("/api/graceful-master-takeover-auto/shop/db3/3306")).Ok;

        Assert.Equal(
            ["io.ham4db.post-primary-failover", "io.ham4db.pre-graceful-takeover"],
            receiver.All.Select(told => told.Type)
        );
    }

    [Fact]
    public async Task A_lease_is_short_is_renewed_and_is_released_at_shutdown()
    {
        await using var receiver = await Receiver.StartAsync(
            (context, _) => Task.Delay(Timeout.Infinite, context.RequestAborted)
        );
        await using var host = await DeliveryTests.StartAsync(Hooks.Endpoint(receiver) with { TimeoutSeconds = 60 });
        await QueueAsync(host, Resolve);
        await receiver.UntilAsync(1);

        var first = await RowAsync();
        Assert.True(first.DueAt < DateTimeOffset.UtcNow.AddSeconds(6));
        await DeliveryTests.UntilAsync(async () => (await RowAsync()).DueAt > first.DueAt);
        host.Service<WebhookDispatcher>().Dispose();
        await DeliveryTests.UntilAsync(async () => await RowAsync() is { IsLeased: false, Attempts: 0 });
        Assert.Single(receiver.All);

        ValueTask<WebhookDelivery> RowAsync() =>
            host.Store.Deliveries.ListQueuedAsync(ApiHost.Cancellation).FirstAsync(ApiHost.Cancellation);
    }

    private static Task QueueAsync(ApiHost host, HookEvent hook) =>
        host.Service<WebhookQueue>().QueueAsync(hook, ApiHost.Cancellation);
}
