using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Monitoring;
using Ham4Db.Storage;
using static Ham4Db.Functions.Api.LegacyRoute;

namespace Ham4Db.Functions.Api;

/// <summary>Calls about this deployment.</summary>
internal sealed class StatusCalls(
    FleetStore store,
    ManagerHeartbeats managers,
    Leadership lead,
    Ham4DbOptions options,
    TimeProvider time,
    Random random
) : ILegacyRoutes
{
    private static readonly HashSet<string> Secret = new(["Authorization", "Cookie"], StringComparer.OrdinalIgnoreCase);

    private readonly string _token = random.NewId();
    private readonly DateTimeOffset _started = time.GetUtcNow();

    /// <summary>The health of the service, which may have a path of its own.</summary>
    public LegacyRoute HealthRoute => Read("health", HealthAsync);

    public IEnumerable<LegacyRoute> Routes =>
        [
            HealthRoute,
            Read("status", HealthAsync),
            Read("lb-check", OkAsync),
            Read("_ping", OkAsync),
            Read("headers", HeadersAsync),
        ];

    public static Task<LegacyAnswer> OkAsync(LegacyCall call) => Task.FromResult(LegacyAnswer.Raw("OK"));

    /// <summary>The request's own headers, without those that a page's script is kept from reading.</summary>
    public static Task<LegacyAnswer> HeadersAsync(LegacyCall call) =>
        Task.FromResult(
            LegacyAnswer.Raw(
                call.Http.Request.Headers.Where(h => !Secret.Contains(h.Key))
                    .ToDictionary(h => h.Key, h => h.Value.ToArray())
            )
        );

    public async Task<LegacyAnswer> HealthAsync(LegacyCall call)
    {
        try
        {
            if (store.DetachedSince is { } since)
            {
                throw new StoreUnavailableException(
                    $"the shared store has been unreachable since {since:u}; a local copy is used."
                );
            }
            var heartbeats = await store.Heartbeats.ListByKeyAsync(call.Cancellation);
            var node = Node(heartbeats.Values.Select(h => (DateTimeOffset?)h.At).DefaultIfEmpty().Max());
            return LegacyAnswer.Ok("Application node is healthy", Health(node, error: null));
        }
        catch (StoreUnavailableException exception)
        {
            return LegacyAnswer.Error(
                $"Application node is unhealthy: {exception.Message}",
                Health(Node(probed: null), exception.Message)
            );
        }
    }

    private LegacyHealth Health(LegacyNodeHealth node, string? error) =>
        managers.IsShared
            ? LegacyHealth.Among(
                node,
                error,
                lead.IsOurs,
                lead.Holder,
                LegacyHealth.HostOf(managers.Living.FirstOrDefault(manager => manager.Name == managers.Name)),
                [.. managers.Living.Select(manager => Node(manager, node))]
            )
            : LegacyHealth.Of(node, error);

    private LegacyNodeHealth Node(ManagerRecord manager, LegacyNodeHealth own) =>
        manager.Name == managers.Name
            ? own with
            {
                Token = manager.Name,
                Hostname = LegacyHealth.HostOf(manager),
            }
            : own with
            {
                Hostname = LegacyHealth.HostOf(manager),
                Token = manager.Name,
                AppVersion = manager.Version,
                FirstSeenActive = LegacyTime.Text(manager.StartedAt),
                LastSeenActive = LegacyTime.Text(manager.At),
                LastReported = manager.At.UtcDateTime,
            };

    private LegacyNodeHealth Node(DateTimeOffset? probed) =>
        new(
            Environment.MachineName,
            _token,
            typeof(StatusCalls).Assembly.GetName().Version?.ToString(3) ?? "",
            LegacyTime.Text(_started),
            probed is { } at ? LegacyTime.Text(at) : "",
            ExtraInfo: "",
            Command: "http",
            DBBackend: options.Storage == "sqlite" ? "sqlite"
                : StoreAddress.IsOne(options.Storage)
                    ? options.Storage[..options.Storage.IndexOf(':', StringComparison.Ordinal)]
                : "azure-tables",
            time.GetUtcNow().UtcDateTime
        );
}
