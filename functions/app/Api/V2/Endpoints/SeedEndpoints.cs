using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>The configured seeds that could not be discovered.</summary>
internal sealed class SeedEndpoints(FleetStore store, AgentDirectory agents, Ham4DbOptions options) : IEndpointGroup
{
    public void Map(RouteGroupBuilder group) =>
        group
            .MapGet("/failed-seeds", ListAsync)
            .Named("ListFailedSeeds", "The entries of DiscoverySeeds that cannot be reached or logged in to.");

    public async Task<JsonHttpResult<List<FailedSeed>>> ListAsync(CancellationToken cancellationToken)
    {
        var failed = await store.FailedSeeds.ListAsync(cancellationToken);
        var directory = await store.Directory.GetRecentAsync(cancellationToken);
        var configured = options
            .DiscoverySeeds.Select(seed =>
                DiscoverySeed.TryParse(seed, options.DefaultInstancePort, out var key) ? key : default
            )
            .ToHashSet();
        await agents.RefreshAsync(cancellationToken);
        return TypedResults.Json(
            failed.FindAll(seed => configured.Contains(seed.Key) && !directory.Contains(seed.Key)).ConvertAll(Explain),
            V2Json.Options
        );
    }

    private FailedSeed Explain(FailedSeed seed) =>
        agents.Beside(seed.Key) is [{ Report.IsSuspended: true }, ..]
            ? seed with
            {
                Error = AgentWarnings.SuspendedUnmonitored,
            }
            : seed;
}
