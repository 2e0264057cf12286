using System.Globalization;
using Ham4Db.Functions.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Resources about what clusters looked like.</summary>
internal sealed class HistoryEndpoints(TopologyHistory history) : IEndpointGroup
{
    private const int DefaultSize = 100;
    private const int MaxSize = 1000;

    public void Map(RouteGroupBuilder group)
    {
        group
            .MapGet("/clusters/{id}/history", GetAsync)
            .Named(
                "GetHistory",
                "When a cluster changed, newest first; or what it looked like at a time.",
                new() { Answer = typeof(HistoryView), Or = typeof(PastTopologyView) }
            );
    }

    public async Task<Results<JsonHttpResult<HistoryView>, JsonHttpResult<PastTopologyView>>> GetAsync(
        string id,
        string? at,
        string? until,
        string? size,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var head = await history.FindAsync(id, EngineSegment.Of(context), cancellationToken);
        if (!string.IsNullOrEmpty(at))
        {
            var asked = ParseTime(at);
            return TypedResults.Json(
                PastTopologyView.Of(head, asked, await history.AtAsync(head, asked, cancellationToken)),
                V2Json.Options
            );
        }

        var rows = Numbers.Parse("size", size, DefaultSize, 1, MaxSize);
        var last = string.IsNullOrEmpty(until) ? DateTimeOffset.MaxValue : ParseTime(until);
        return TypedResults.Json(
            HistoryView.Of(head, await history.ChangesAsync(head.ClusterId, last, rows, cancellationToken)),
            V2Json.Options
        );
    }

    private static DateTimeOffset ParseTime(string text) =>
        DateTimeOffset.TryParse(
            text,
            CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal,
            out var time
        )
            ? time
            : throw OperationException.Invalid($"'{text}' is not a valid time; use one such as 2026-11-25T03:15:00Z.");
}
