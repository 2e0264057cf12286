using Ham4Db.Functions.Fleet;
using Ham4Db.Storage;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>What load balancers and orchestrators of containers ask. They have no credentials, and learn no more than one word.</summary>
internal sealed class HealthEndpoints(FleetStore store, TimeProvider time)
{
    // A process that died is replaced within seconds; alerts ring after the same time.
    private static readonly TimeSpan LongestUnwatched = TimeSpan.FromMinutes(1);

    // Everybody may ask, and a large fleet is much to read.
    private static readonly TimeSpan AskAgain = TimeSpan.FromSeconds(2);

    private (long At, Task<bool> IsWatched)? _asked;

    /// <summary>Maps them.</summary>
    public void Map(IEndpointRouteBuilder endpoints)
    {
        endpoints
            .MapMethods("/health/live", ["GET", "HEAD"], () => TypedResults.Text("live\n"))
            .WithName("IsLive")
            .WithSummary("The process answers.");
        endpoints
            .MapMethods("/health/ready", ["GET", "HEAD"], ReadyAsync)
            .WithName("IsReady")
            .WithSummary("The store can be read, and every cluster is monitored.");
    }

    private async Task<ContentHttpResult> ReadyAsync(CancellationToken cancellationToken)
    {
        try
        {
            await store.GlobalSwitch.GetAsync(cancellationToken);
            // Others may do better.
            if (store.DetachedSince is not null)
            {
                throw new StoreUnavailableException("The shared store cannot be reached.");
            }
            if (_asked is not { } asked || time.GetElapsedTime(asked.At) > AskAgain)
            {
                _asked = asked = (time.GetTimestamp(), AreWatchedAsync());
            }
            if (await asked.IsWatched.WaitAsync(cancellationToken))
            {
                return TypedResults.Text("ready\n");
            }
        }
        catch (StoreUnavailableException)
        {
            // Not ready either.
        }

        return TypedResults.Text("not ready\n", statusCode: StatusCodes.Status503ServiceUnavailable);
    }

    // By whichever process does it.
    private async Task<bool> AreWatchedAsync()
    {
        var clusters = (await store.Directory.GetRecentAsync(CancellationToken.None)).ByCluster;
        if (clusters.Count == 0)
        {
            return true;
        }
        var (beats, now) = (await store.Heartbeats.ListByKeyAsync(CancellationToken.None), time.GetUtcNow());
        return clusters.Keys.All(id =>
            beats.TryGetValue(id, out var beat)
            && now - beat.At < TimeSpan.FromSeconds(beat.IntervalSeconds) + LongestUnwatched
        );
    }
}
