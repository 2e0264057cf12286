using Ham4Db.Core.Analysis;
using Ham4Db.Core.Model;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Events;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Tests.Api.Fixtures;
using Ham4Db.Functions.Tests.Webhooks.Fixtures;
using Microsoft.DurableTask.Client;

namespace Ham4Db.Functions.Tests.Webhooks;

/// <summary>Findings are told once when they are registered, and once when the instance is well again.</summary>
public sealed class DetectionTests
{
    [Fact]
    public async Task A_finding_is_told_once_and_so_is_its_end()
    {
        await using var receiver = await Receiver.StartAsync();
        await using var host = await DeliveryTests.StartAsync(Hooks.Endpoint(receiver));
        var keys = await host.AddClusterAsync("db", alias: "shop");
        var cluster = await DeliveryTests.ClusterAsync(host);
        var (mild, worse) = (Seen(keys, AnalysisCode.UnreachablePrimary), Seen(keys, AnalysisCode.DeadPrimary));
        foreach (var seen in new[] { [mild], [mild], [mild], [worse], Array.Empty<Detection>(), [], [worse], [] })
        {
            await DetectAsync(host, cluster, seen);
        }

        var told = await receiver.UntilAsync(3);
        // The end is told of what was told; a finding that comes back within the block period is not told, and neither is its end.
        Assert.Equal(
            ["detection UnreachableMaster", "detection DeadMaster", "detection-ended DeadMaster"],
            told.OrderBy(t => t.Json.GetProperty("time").GetDateTimeOffset())
                .Select(t => $"{t.Type["io.ham4db.".Length..]} {DeliveryTests.Text(t.Data, "failureType")}")
        );
        Assert.Equal(3, told.Select(t => t.Id).Distinct().Count());
        Assert.Equal("It is dead.", DeliveryTests.Text(told[0].Data, "failureDescription"));
        Assert.All(told, t =>
            Assert.Equal(
                $"ham4db runbook {DeliveryTests.Text(t.Data, "failureType")}",
                DeliveryTests.Text(t.Data, "runbook")
            )
        );
        await DeliveryTests.UntilAsync(async () =>
            !await host.Store.Deliveries.ListQueuedAsync(ApiHost.Cancellation).AnyAsync(ApiHost.Cancellation)
        );
        Assert.Equal(3, receiver.All.Count);
    }

    [Fact]
    public async Task PagerDuty_follows_a_failure_that_returns_within_the_quiet_period()
    {
        await using var receiver = await Receiver.StartAsync();
        await using var host = await DeliveryTests.StartAsync(Hooks.Endpoint(receiver) with { Format = "pagerduty" });
        var keys = await host.AddClusterAsync("db", alias: "shop");
        var cluster = await DeliveryTests.ClusterAsync(host);
        for (var outage = 0; outage < 2; outage++)
        {
            await DetectAsync(host, cluster, [Seen(keys, AnalysisCode.DeadPrimary)]);
            await DetectAsync(host, cluster, []);
        }

        var told = await receiver.UntilAsync(4);
        Assert.Equal(
            ["trigger", "resolve", "trigger", "resolve"],
            told.Select(t => DeliveryTests.Text(t.Json, "event_action"))
        );
    }

    [Fact]
    public async Task A_refused_or_degraded_switchover_opens_no_incident()
    {
        await using var receiver = await Receiver.StartAsync();
        await using var host = await DeliveryTests.StartAsync(Hooks.Endpoint(receiver) with { Format = "pagerduty" });
        var fields = Hooks.Event().Fields with { RecoveryKind = "PlannedTakeover", Result = "degraded" };
        foreach (var point in new[] { HookPoint.PostUnsuccessfulFailover, HookPoint.PostGracefulTakeover })
        {
            await host.Service<WebhookQueue>()
                .QueueAsync(new HookEvent(point, point, DateTimeOffset.UtcNow, fields), ApiHost.Cancellation);
        }

        var told = await receiver.UntilAsync(1);
        Assert.Equal("resolve", DeliveryTests.Text(told[0].Json, "event_action"));
    }

    private static Detection Seen(IReadOnlyList<InstanceKey> keys, AnalysisCode code) =>
        new(keys[0], code, "It is dead.", DateTimeOffset.UtcNow)
        {
            ClusterName = "db1:3306",
            ClusterAlias = "shop",
            Replicas = [keys[1]],
        };

    private static Task<bool?> DetectAsync(ApiHost host, string cluster, IReadOnlyList<Detection> seen) =>
        CallClusterEntity.CallAsync<bool?>(
            host.Store,
            host.Service<DurableTaskClient>(),
            cluster,
            ClusterOperations.Detect,
            seen,
            ApiHost.Cancellation
        );
}
