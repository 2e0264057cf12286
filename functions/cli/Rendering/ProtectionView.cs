using Ham4Db.Cli.Client;

namespace Ham4Db.Cli.Rendering;

/// <summary>Whether a cluster is protected, and what it lacks.</summary>
internal static class ProtectionView
{
    public const string FailingOver = "Protection is in use, and is complete again when every server has returned.";

    /// <summary>Shows nothing for a service that is older than this verdict.</summary>
    public static void Show(Screen screen, ProtectionModel? protection)
    {
        if (protection is null)
        {
            return;
        }

        if (protection.ElectionTerm is { } term)
        {
            screen.Line($"  The agents elect the primary. This is term {term}.");
        }

        // The remedies are for a setup, and nobody should follow them during a failover.
        if (protection.IsFailingOver)
        {
            screen.Line($"  [yellow]{FailingOver}[/]");
            return;
        }

        screen.Line(protection.IsProtected ? "  [green]Protected.[/]" : "  [yellow]Not protected:[/]");
        foreach (var lack in protection.Lacks)
        {
            var servers = lack.Servers.Count > 0 ? $" ({string.Join(", ", lack.Servers)})" : "";
            screen.Line($"    {SafeText.Markup(lack.Code, "bold")}{SafeText.Markup($"{servers}: {lack.Description}")}");
            screen.Line($"        Fix: {SafeText.Markup(lack.Remedy)}");
        }
    }
}
