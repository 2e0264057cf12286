using System.Globalization;
using System.Text;
using Ham4Db.Functions.Decisions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Hosting;

namespace Ham4Db.Functions.Api;

/// <summary>Live changes as server-sent events.</summary>
internal sealed class EventsEndpoint(
    FleetEvents events,
    FleetLookup lookup,
    FleetReader reader,
    IHostApplicationLifetime lifetime,
    TimeProvider time
) : IEndpointGroup
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(15);

    // A browser reconnects automatically, and then authenticates again.
    private static readonly TimeSpan Longest = TimeSpan.FromHours(1);

    private readonly StreamLimit _seats = new();

    /// <summary>A client that reads no event for this long is disconnected. It resumes from its position when it reconnects.</summary>
    internal TimeSpan Patience { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>Streams that are open.</summary>
    internal int Streams => _seats.Taken;

    public void Map(RouteGroupBuilder group)
    {
        group
            .MapGet("/events", StreamAsync)
            .Named("FollowEvents", "Live changes, as server-sent events.", new() { MediaType = "text/event-stream" })
            .FilteredByCluster()
            .OfOwnClusters();
    }

    public async Task StreamAsync(HttpContext context, string? cluster, string? after)
    {
        var aborted = context.RequestAborted;
        var clusterId = string.IsNullOrEmpty(cluster)
            ? null
            : (await lookup.FindClusterAsync(cluster, EngineSegment.Of(context), aborted)).ClusterId;
        var from = Position(context.Request.Headers["Last-Event-ID"].ToString() is { Length: > 0 } last ? last : after);
        var caller = RateLimits.CallerOf(context) ?? "";
        if (_seats.Take(caller) is { } reason)
        {
            context.Response.Headers.RetryAfter = "10";
            await V2Problem.WriteAsync(context, StatusCodes.Status429TooManyRequests, reason);
            return;
        }

        using var ended = CancellationTokenSource.CreateLinkedTokenSource(aborted, lifetime.ApplicationStopping);
        using var stop = new Deadline(Longest, time, ended.Token);
        try
        {
            await FollowAsync(context, from, clusterId, stop.Token);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The stream has ended: by its client, by its time, or with the service.
        }
        finally
        {
            _seats.Leave(caller);
        }
    }

    private static long? Position(string? text) =>
        string.IsNullOrEmpty(text) ? null
        : long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var position) ? position
        : throw OperationException.Invalid($"'{text}' is not an event id; use the id of a received event.");

    private async Task FollowAsync(HttpContext context, long? from, string? clusterId, CancellationToken stop)
    {
        var now = await events.GetPositionAsync(stop);
        context.Features.Get<IHttpResponseBodyFeature>()?.DisableBuffering();
        context.Response.ContentType = "text/event-stream";
        context.Response.Headers.CacheControl = "no-store";
        // Proxies that would otherwise keep events back.
        context.Response.Headers["X-Accel-Buffering"] = "no";
        var position = from ?? now;
        await WriteAsync(context, "retry: 1000\n" + Text(new FleetEvent(position, EventTypes.Ready, null, "{}")), stop);
        var written = time.GetTimestamp();
        using var timer = new PeriodicTimer(Interval, time);
        do
        {
            var text = new StringBuilder();
            if (await events.ReadAsync(position, stop) is var (found, next))
            {
                position = next;
                // Asked again with each event: a cluster's alias, which a role may hang on, may have changed.
                var seen = found.Count > 0 && clusterId is null ? await V2Scope.SeenAsync(reader, context, stop) : null;
                foreach (
                    var one in found.Where(e =>
                        e.Type == EventTypes.Settings
                        || (
                            (clusterId is null || e.ClusterId == clusterId)
                            && (seen is null || (e.ClusterId is { } id && seen.Contains(id)))
                        )
                    )
                )
                {
                    text.Append(Text(one));
                }
            }
            else
            {
                position = await events.GetPositionAsync(stop);
                text.Append(Text(new FleetEvent(position, EventTypes.Reset, null, "{}")));
            }

            if (text.Length == 0 && time.GetElapsedTime(written) > Heartbeat)
            {
                text.Append(": so that nobody takes the line for dead\n\n");
            }
            if (text.Length == 0)
            {
                continue;
            }
            await WriteAsync(context, text.ToString(), stop);
            written = time.GetTimestamp();
        } while (await timer.WaitForNextTickAsync(stop));
    }

    private static string Text(FleetEvent one) =>
        string.Create(CultureInfo.InvariantCulture, $"id: {one.Id}\nevent: {one.Type}\ndata: {one.Data}\n\n");

    private async Task WriteAsync(HttpContext context, string text, CancellationToken stop)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(stop);
        using var timer = time.CreateTimer(_ => patience.Cancel(), null, Patience, Timeout.InfiniteTimeSpan);
        try
        {
            await context.Response.WriteAsync(text, patience.Token);
            await context.Response.Body.FlushAsync(patience.Token);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            context.Abort();
            throw new OperationCanceledException(stop);
        }
    }
}
