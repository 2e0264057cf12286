using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Shows what is left of a primary's tolerance. No decision depends on it.</summary>
internal sealed class CountdownEndpoints(
    FleetLookup lookup,
    FleetReader reader,
    FleetStore store,
    PrimarySuspicions suspicions,
    ManagerHeartbeats managers
) : IEndpointGroup
{
    public void Map(RouteGroupBuilder group) =>
        group
            .MapGet("/clusters/{id}/failover-countdown", GetAsync)
            .Named("GetFailoverCountdown", "How long a silent or restarting primary has to return.");

    private async Task<JsonHttpResult<CountdownView>> GetAsync(
        string id,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var cluster = await lookup.FindClusterAsync(id, EngineSegment.Of(context), cancellationToken);
        var view = await reader.ReadAsync(cluster, cancellationToken);
        var global = await store.GlobalSwitch.GetAsync(cancellationToken);
        var remaining = HoldView.OfFailover(view, global) is null ? FindRemaining(view) : null;
        var seconds = remaining is { Ticks: > 0 } left ? Math.Round(left.TotalSeconds, 1) : (double?)null;
        return TypedResults.Json(new CountdownView(seconds), V2Json.Options);
    }

    private TimeSpan? FindRemaining(ClusterView view)
    {
        if (
            view
            is not { IsStale: false, State.ActiveRecovery: null, Topology.Primary: { IsLastCheckValid: false } primary }
        )
        {
            return null;
        }

        if (view.State.Block is { } block && block.Instance == primary.Key)
        {
            return block.ToleranceEndsAt - view.Now;
        }

        // Replicas stay connected to a primary that hangs, so no failover has been refused yet.
        var silentFor = managers
            .Living.SelectMany(manager => manager.Suspects)
            .Concat(suspicions.Own)
            .Where(suspect => suspect.Key == primary.Key)
            .Max(suspect => (TimeSpan?)suspect.SilentFor);
        return Policies.ForGate(view.Options, view.Topology, isWithoutStore: false).Tolerance - silentFor;
    }
}
