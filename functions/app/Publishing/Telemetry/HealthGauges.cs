using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Publishing;

/// <summary>The series for each cluster and each instance.</summary>
internal sealed class HealthGauges(ServiceMetrics metrics)
{
    private readonly DualExportGauge _health = metrics.Gauge(
        "ham4db_cluster_health",
        "The verdict: 0 healthy, 1 at risk, 2 degraded, 3 down.",
        "cluster",
        "alias"
    );
    private readonly DualExportGauge _reasons = metrics.Gauge(
        "ham4db_cluster_health_reason",
        "Reasons why a cluster is not healthy, by code.",
        "cluster",
        "alias",
        "code"
    );
    private readonly DualExportGauge _ready = metrics.Gauge(
        "ham4db_cluster_failover_ready",
        "1 if a dead primary would be replaced automatically, else 0.",
        "cluster",
        "alias"
    );
    private readonly DualExportGauge _protected = metrics.Gauge(
        "ham4db_cluster_protected",
        "1 if the cluster has the setup that the guarantees are made for, else 0.",
        "cluster",
        "alias"
    );
    private readonly DualExportGauge _role = metrics.Gauge(
        "ham4db_instance_role",
        "1 for the role that an instance has.",
        "cluster",
        "address",
        "role"
    );
    private readonly DualExportGauge _writable = metrics.Gauge(
        "ham4db_instance_writable",
        "1 if an instance answers and is not read-only, else 0.",
        "cluster",
        "address"
    );
    private readonly DualExportGauge _lag = metrics.Gauge(
        "ham4db_instance_lag_seconds",
        "The replication lag, where it is known.",
        "cluster",
        "address"
    );

    public void Update(IReadOnlyList<ClusterView> views, GlobalSwitch global)
    {
        var clusters = views.Select(view => (Labels: LabelsOf(view), Health: StoredHealth.Of(view, global))).ToList();
        _health.Replace(clusters, cluster => cluster.Labels, cluster => (int)cluster.Health.State);
        _ready.Replace(clusters, cluster => cluster.Labels, cluster => cluster.Health.IsFailoverReady ? 1 : 0);
        var reasons = clusters.SelectMany(cluster =>
            cluster.Health.Reasons.Select(reason => (string[])[.. cluster.Labels, reason.Code])
        );
        _reasons.Replace(reasons, labels => labels, _ => 1);
        _protected.Replace(views, LabelsOf, view => StoredProtection.Of(view, global).IsProtected ? 1 : 0);

        var instances = views.SelectMany(view => view.Instances).ToList();
        _role.Replace(
            instances,
            instance => [.. LabelsOf(instance), $"{InstanceRoles.Of(instance.Cluster.Topology, instance.Key)}"],
            _ => 1
        );
        _writable.Replace(instances, LabelsOf, instance =>
            instance.Member is { IsLastCheckValid: true, Snapshot.IsReadOnly: false } ? 1 : 0
        );
        var lagging = instances.Where(instance =>
            instance.Member is { IsLastCheckValid: true, Snapshot.LagSeconds: not null }
        );
        _lag.Replace(lagging, LabelsOf, instance => instance.Member.Snapshot.LagSeconds!.Value);
    }

    private static string[] LabelsOf(ClusterView view) => [view.Record.ClusterId, VisibleText.Of(view.Record.Alias)];

    private static string[] LabelsOf(KnownInstance instance) =>
        [instance.Cluster.Record.ClusterId, VisibleText.Of($"{instance.Key}")];
}
