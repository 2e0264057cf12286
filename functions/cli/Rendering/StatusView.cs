using Ham4Db.Cli.Client;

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
            .Where(c => c.Health.State != HealthModel.Healthy)
            .OrderByDescending(c => c.Health.Severity)
            .ToList();
        var verdict =
            troubled.Count == 0 ? "[green]all healthy[/]" : $"[yellow]{Count(troubled.Count, "cluster")} to look at[/]";
        screen.Line(
            $"{Count(clusters.Count, "cluster")}, {Count(clusters.Sum(c => c.Instances), "instance")}: {verdict}."
        );
        foreach (var cluster in troubled.Take(Most))
        {
            screen.Line();
            screen.Line($"{SafeText.Markup(cluster.Alias, "bold")}: {HealthView.Verdict(cluster.Health)}");
            HealthView.ShowReasons(screen, cluster, NameInCommands(cluster, clusters));
        }

        if (troubled.Count > Most)
        {
            screen.Line($"And {troubled.Count - Most} more: ham4db clusters");
        }
    }

    public static void ShowCluster(Screen screen, ClusterModel cluster, string typedName)
    {
        // An alias that has led to this cluster is unambiguous.
        var name = typedName == cluster.Alias ? NameInCommands(cluster, [cluster]) : cluster.ClusterId;
        screen.Line($"{SafeText.Markup(cluster.Alias, "bold")}: {HealthView.Verdict(cluster.Health)}");
        HealthView.ShowReasons(screen, cluster, name);
        ProtectionView.Show(screen, cluster.Protection);
    }

    public static void ShowProtection(Screen screen, IReadOnlyList<ClusterModel> clusters)
    {
        if (!clusters.Any(cluster => cluster.Protection is not null))
        {
            return;
        }

        var lacking = clusters.Where(cluster => cluster.Protection is { IsProtected: false }).ToList();
        screen.Line();
        screen.Line($"[bold]Protected: {clusters.Count - lacking.Count} of {Count(clusters.Count, "cluster")}[/]");
        foreach (var cluster in lacking.Take(Most))
        {
            var next = $"ham4db status {NameInCommands(cluster, clusters)}";
            var summary = cluster.Protection!.IsFailingOver
                ? ProtectionView.FailingOver
                : Summarize(cluster.Protection);
            screen.Line("  " + SafeText.Markup($"{cluster.Alias}: {summary} Next: {next}"));
        }

        if (lacking.Count > Most)
        {
            screen.Line($"And {lacking.Count - Most} more: ham4db status --json");
        }
    }

    public static void ShowSeeds(Screen screen, IReadOnlyList<FailedSeedModel> seeds)
    {
        if (seeds.Count == 0)
        {
            return;
        }

        screen.Line();
        screen.Line($"[bold]{Count(seeds.Count, "seed")} could not be discovered[/]");
        foreach (var seed in seeds.Take(Most))
        {
            screen.Line("  " + SafeText.Markup($"{seed.Key}: {seed.Error}", "yellow"));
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
                        $"{r.StartedAt:u} {r.Failed} -> {r.Successor?.ToString() ?? "no successor"}, {r.Result}{loss}: ham4db recoveries {r.Uid}"
                    )
            );
        }

        if (open.Count > Most)
        {
            screen.Line("And more: ham4db recoveries");
        }
    }

    // An alias can come from a managed server, and the suggested command is pasted into a shell.
    public static string NameInCommands(ClusterModel cluster, IReadOnlyList<ClusterModel> clusters)
    {
        var alias = cluster.Alias;
        var isPlain = alias is [not '-', ..] && alias.All(c => char.IsLetterOrDigit(c) || c is '-' or '_' or '.');
        var isSubcommand = alias is "enable" or "disable" or "status";
        var isUnique = clusters.Count(other => other.Alias == alias || other.ClusterId == alias) == 1;
        return isPlain && isUnique && !isSubcommand ? alias : cluster.ClusterId;
    }

    // Every cluster has this lack during a recovery, and its code alone reads like a further failure.
    private static string Summarize(ProtectionModel protection) =>
        protection.Lacks is [{ Code: "not-observed" } only]
            ? only.Description
            : $"{string.Join(", ", protection.Lacks.Select(lack => lack.Code).Distinct())}.";

    private static string Count(int count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";
}
