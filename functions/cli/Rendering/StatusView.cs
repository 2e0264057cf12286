using Ham4Db.Cli.Client;
using Ham4Db.Functions.Recovery.Triggers;

namespace Ham4Db.Cli.Rendering;

/// <summary>What needs attention in the fleet, each with the command that helps.</summary>
internal static class StatusView
{
    /// <summary>How many clusters, and how many recoveries, are shown.</summary>
    public const int Most = 10;

    public static void ShowClusters(Screen screen, IReadOnlyList<ClusterModel> clusters)
    {
        if (clusters.Count == 0)
        {
            screen.Line(ClustersView.NothingKnown);
            return;
        }

        var troubled = clusters
            .Where(c => Lines(c).Any())
            .OrderByDescending(c => c.IsRecovering || c.Findings.Any(f => f.Code != FindingModel.NoProblem))
            .ThenByDescending(c => c.IsStale)
            .ToList();
        var verdict =
            troubled.Count == 0 ? "[green]all healthy[/]" : $"[yellow]{Count(troubled.Count, "cluster")} to look at[/]";
        screen.Line(
            $"{Count(clusters.Count, "cluster")}, {Count(clusters.Sum(c => c.Instances), "instance")}: {verdict}."
        );
        foreach (var cluster in troubled.Take(Most))
        {
            screen.Line();
            screen.Line(SafeText.Markup(cluster.Alias, "bold"));
            foreach (var line in Lines(cluster))
            {
                screen.Line("  " + SafeText.Markup(line));
            }
        }

        if (troubled.Count > Most)
        {
            screen.Line($"And {troubled.Count - Most} more: ham4db clusters");
        }
    }

    public static void ShowRecoveries(Screen screen, IReadOnlyList<RecoveryModel> open)
    {
        if (open.Count == 0)
        {
            return;
        }
        screen.Line();
        screen.Line("[bold]Recoveries not acknowledged[/]");
        foreach (var r in open.Take(Most))
        {
            var loss = r.Successor is null
                ? ""
                : r.Plan?.Loss.Verdict switch
                {
                    "none" => ", no data loss found",
                    "possible" => ", data loss possible",
                    "known" => ", DATA LOST",
                    _ => "",
                };
            screen.Line(
                "  "
                    + SafeText.Markup(
                        $"{r.StartedAt:u} {r.Failed} -> {r.Successor?.ToString() ?? "nobody"}, {r.Status}{loss}: ham4db recoveries {r.Uid}"
                    )
            );
        }

        if (open.Count > Most)
        {
            screen.Line("And more: ham4db recoveries");
        }
    }

    private static IEnumerable<string> Lines(ClusterModel cluster)
    {
        var id = cluster.ClusterId;
        if (cluster.IsStale)
        {
            yield return "Not monitored: no recent probe. See the service's log.";
        }
        if (cluster.IsRecovering)
        {
            yield return $"A recovery is running: ham4db recoveries {id}";
        }
        foreach (
            var same in cluster
                .Findings.Where(f => f.Code != FindingModel.NoProblem)
                .GroupBy(f => f.ToAnalysis().Analysis)
        )
        {
            yield return $"{same.Key} on {(same.Count() == 1 ? Name(same.First(), cluster) : Count(same.Count(), "instance"))}: ham4db runbook {same.Key}";
        }
        if (cluster.Findings.Any(f => f.Warnings.Count > 0))
        {
            yield return $"The topology has weaknesses: ham4db analysis {id}";
        }
        if (cluster.InstancesWithProblems > 0)
        {
            yield return $"{Count(cluster.InstancesWithProblems, "instance")} with problems: ham4db problems {id}";
        }
        if (cluster.FailoverHold is { } hold)
        {
            yield return Why(hold, id);
        }
        if (cluster.Outlook is { Candidate: null })
        {
            yield return $"Failover not possible: ham4db plan {id}";
        }
    }

    private static string Name(FindingModel finding, ClusterModel cluster) =>
        finding.Code == "deadPrimaryWithoutReplicas" && cluster.Primary is { } primary && primary != finding.Instance
            ? $"the former primary {finding.Instance}"
            : $"{finding.Instance}";

    private static string Why(HoldModel hold, string id) =>
        hold.Cause switch
        {
            HoldCause.DisabledGlobally => "Automatic failover is switched off everywhere: ham4db recoveries enable",
            HoldCause.DisabledForCluster =>
                $"Automatic failover is switched off: ham4db recoveries enable --cluster {id}",
            HoldCause.Downtime => $"No automatic failover until {hold.Until:u}: the primary is downtimed.",
            HoldCause.Maintenance => $"No automatic failover until {hold.Until:u}: the primary is under maintenance.",
            HoldCause.Unacknowledged =>
                $"No automatic failover until {hold.Until:u}, unless you acknowledge: ham4db ack {hold.RecoveryUid} --comment seen",
            _ => hold.Advice,
        };

    private static string Count(int count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";
}
