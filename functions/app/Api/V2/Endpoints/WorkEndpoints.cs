using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Monitoring;
using Ham4Db.Functions.Publishing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Resources about what the service itself is at.</summary>
internal sealed class WorkEndpoints(
    WorkQueues queues,
    FleetReader reader,
    FleetLookup lookup,
    ManagerHeartbeats managers,
    Leadership lead
) : IEndpointGroup
{
    private const int MostCounted = 1000;
    private const int MostShown = 50;

    private static readonly OrchestrationRuntimeStatus[] Unfinished =
    [
        OrchestrationRuntimeStatus.Running,
        OrchestrationRuntimeStatus.Pending,
        OrchestrationRuntimeStatus.Suspended,
    ];

    public void Map(RouteGroupBuilder group) =>
        group
            .MapGet("/work", GetAsync)
            .Named(
                "GetWork",
                "Background jobs: running orchestrations, queues with their waiting times, and probing processes."
            )
            .OfOwnClusters();

    private async Task<JsonHttpResult<WorkView>> GetAsync(HttpContext context, CancellationToken cancellationToken)
    {
        var views = await V2Scope.ViewsAsync(reader, lookup, cluster: null, context, cancellationToken);
        var seen = await V2Scope.SeenAsync(reader, context, cancellationToken);
        var orchestrations = await context
            .Caller()
            .Client.GetAllInstancesAsync(new OrchestrationQuery(Statuses: Unfinished))
            .Select(found => new OrchestrationView(
                found.InstanceId,
                found.Name,
                found.RuntimeStatus == OrchestrationRuntimeStatus.Pending,
                found.CreatedAt,
                found.LastUpdatedAt
            ))
            // Entities are orchestrations too where Azure Storage keeps them; they never end.
            .Where(found => !found.Id.StartsWith('@'))
            .Take(MostCounted + 1)
            .ToListAsync(cancellationToken);
        var (waiting, isHostTold) = await queues.ReadAsync(cancellationToken);
        var pending = orchestrations.Take(MostCounted).Count(found => found.IsPending);
        return TypedResults.Json(
            new WorkView(
                managers.ProcessName,
                Math.Min(orchestrations.Count, MostCounted) - pending,
                pending,
                orchestrations.Count > MostCounted,
                [
                    .. orchestrations
                        .Where(IsShown)
                        .OrderBy(found => found.CreatedAt)
                        .ThenBy(found => found.Id, StringComparer.Ordinal)
                        .Take(MostShown),
                ],
                isHostTold,
                [.. waiting.Select(QueueView.Of)],
                Probers(views),
                [
                    .. managers.Living.Select(manager => new ManagerView(
                        manager.Name,
                        manager.Address,
                        manager.Name == lead.Holder?.Name,
                        manager.Version,
                        manager.StartedAt,
                        manager.OutOfReach.Count > 0
                    )),
                ]
            ),
            V2Json.Options
        );

        // An id names the cluster, and who may see some clusters only is told of what works on these; how much there is of everything is no secret.
        bool IsShown(OrchestrationView one) =>
            seen is null || seen.Any(cluster => (one.Id + ":").Contains($":{cluster}:", StringComparison.Ordinal));
    }

    private static IReadOnlyList<ProberView> Probers(IEnumerable<ClusterView> clusters) =>
        [
            .. clusters
                .GroupBy(cluster => cluster.Heartbeat?.Prober ?? "")
                .OrderBy(probed => probed.Key, StringComparer.Ordinal)
                .Select(probed => new ProberView(
                    probed.Key,
                    probed.Count(),
                    probed.Sum(cluster => cluster.Topology.Members.Count),
                    probed.Max(cluster =>
                        cluster.Heartbeat is { } heartbeat
                            ? Math.Round(Math.Max(0, (cluster.Now - heartbeat.At).TotalSeconds), 1)
                            : (double?)null
                    )
                )),
        ];
}
