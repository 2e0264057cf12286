using Ham4Db.Cli.Client;
using Spectre.Console;

namespace Ham4Db.Cli.Rendering;

/// <summary>All clusters, one a line.</summary>
internal static class ClustersView
{
    private const string NotAutomatic = "not-automatic";

    public const string NothingKnown = "No clusters found. Add one with 'ham4db discover host:port'.";

    public static void Show(Screen screen, IReadOnlyList<ClusterModel> clusters)
    {
        if (clusters.Count == 0)
        {
            screen.Line(NothingKnown);
            return;
        }

        var table = new Table()
            .SimpleBorder()
            .AddColumns("Cluster", "Alias", "Primary", "Instances", "Replication", "Failover candidate", "State");
        foreach (var cluster in clusters)
        {
            table.AddRow(
                SafeText.Markup(cluster.ClusterId),
                SafeText.Markup(cluster.Alias == cluster.Name ? "" : cluster.Alias),
                cluster.Primary is { } primary ? SafeText.Markup(primary.ToString()) : "[red]none[/]",
                $"{cluster.Instances}",
                Words.Spaced(cluster.Durability, "-"),
                Outlook(cluster),
                State(cluster)
            );
        }

        screen.Write(table);
    }

    private static string Outlook(ClusterModel cluster) =>
        cluster.Outlook switch
        {
            null => "",
            { Candidate: { } candidate, Blockers: [{ Code: NotAutomatic }] } =>
                $"{SafeText.Markup(candidate.ToString())} [red]manual only[/]",
            { Blockers: { Count: > 0 } blockers } => SafeText.Markup(
                "blocked: " + string.Join(", ", blockers.Select(b => b.Code)),
                "red"
            ),
            { Candidate: { } candidate } => SafeText.Markup(candidate.ToString()),
            _ => "[red]none[/]",
        };

    private static string State(ClusterModel cluster)
    {
        if (cluster.IsRecovering)
        {
            return "[yellow bold]recovering[/]";
        }
        if (cluster.IsStale && cluster.Findings.All(f => f.Code == FindingModel.NoProblem))
        {
            return "[yellow]not monitored[/]";
        }
        var codes = cluster
            .Findings.Select(f => f.Code)
            .Where(code => code != FindingModel.NoProblem)
            .Distinct()
            .Select(Words.Code);
        var text = string.Join(", ", codes);
        if (text.Length > 0)
        {
            return $"[red]{SafeText.Markup(text)}[/]";
        }
        return HealthView.Verdict(cluster.Health);
    }
}
