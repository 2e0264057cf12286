using Ham4Db.Cli.Client;

namespace Ham4Db.Cli.Rendering;

/// <summary>The health verdict and the readiness check.</summary>
internal static class HealthView
{
    public static string Verdict(HealthModel health) =>
        SafeText.Markup(
            Words.Spaced(health.State, " "),
            health.Severity switch
            {
                0 => "green",
                3 => "red",
                _ => "yellow",
            }
        );

    public static void ShowReasons(Screen screen, ClusterModel cluster, string name)
    {
        foreach (var reason in cluster.Health.Reasons)
        {
            var next = reason.Command.Length > 0 ? $" Next: {reason.Command}" : "";
            var words = (reason.Description + next).Split(' ').Select(word => word == cluster.ClusterId ? name : word);
            screen.Line("  " + SafeText.Markup(string.Join(' ', words)));
        }
    }

    public static void ShowCheck(Screen screen, CheckModel check)
    {
        screen.Line($"{SafeText.Markup(check.Alias, "bold")}: {Status(check.Status)}");
        ShowLines(screen, check.Lines);
        ProtectionView.Show(screen, check.Protection);
    }

    public static void ShowLines(Screen screen, IEnumerable<CheckLineModel> lines)
    {
        foreach (var line in lines)
        {
            screen.Line($"  {Status(line.Status)}  {SafeText.Markup(line.Description)}");
            if (line.Fix.Length > 0)
            {
                screen.Line($"        Fix: {SafeText.Markup(line.Fix)}");
            }
        }
    }

    private static string Status(string status) =>
        SafeText.Markup(
            status,
            status switch
            {
                "pass" => "green",
                "warn" => "yellow",
                _ => "red",
            }
        );
}
