using static Ham4Db.Functions.Api.LegacyRoute;

namespace Ham4Db.Functions.Api;

/// <summary>Paths about parts that there are none of here. They say so, and what takes their place, instead of leaving a script with a path that is not found.</summary>
internal sealed class UnsupportedRoutes : ILegacyRoutes
{
    private const string Seconds = "/{seconds}";
    private const string Agents = "Agents not served: rebuild replicas with 'reclone' or the database's own tools";

    public IEnumerable<LegacyRoute> Routes =>
        [
            .. Each(
                path => $"{path}: this queue, or buffer, does not exist here; see /metrics",
                [
                    "discovery-queue-metrics-raw" + Seconds,
                    "discovery-queue-metrics-aggregated" + Seconds,
                    "backend-query-metrics-raw" + Seconds,
                    "backend-query-metrics-aggregated" + Seconds,
                    "write-buffer-metrics-raw" + Seconds,
                    "write-buffer-metrics-aggregated" + Seconds,
                    "discovery-queue-metric-raw" + Seconds,
                    "discovery-queue-metric-aggregated" + Seconds,
                    "backend-query-metric-raw" + Seconds,
                    "backend-query-metric-aggregated" + Seconds,
                    "write-buffer-metric-raw" + Seconds,
                    "write-buffer-metric-aggregated" + Seconds,
                ]
            ),
            .. Each(_ => "Cache hit counters are not supported; see /metrics", ["manage/cache/hit"]),
            .. Each(_ => "Build progress is available for openGauss only", ["info/sync" + InCluster]),
            .. Each(
                _ => Agents,
                [
                    "seeds",
                    "agent-umount/{host}",
                    "agent-mount/{host}",
                    "agent-create-snapshot/{host}",
                    "agent-removelv/{host}",
                    "agent-mysql-stop/{host}",
                    "agent-mysql-start/{host}",
                    "agent-seed/{targetHost}/{sourceHost}",
                    "agent-active-seeds/{host}",
                    "agent-recent-seeds/{host}",
                    "agent-seed-details/{seed}",
                    "agent-seed-states/{seed}",
                    "agent-abort-seed/{seed}",
                    "agent-custom-command/{host}/{command}",
                ]
            ),
        ];

    private static IEnumerable<LegacyRoute> Each(Func<string, string> why, string[] paths) =>
        paths.Select(path => Read(path, _ => Task.FromResult(LegacyAnswer.Error(why(path.Split('/')[0])))));
}
