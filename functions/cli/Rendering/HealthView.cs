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

    public static void ShowReasons(Screen screen, HealthModel health)
    {
        foreach (var reason in health.Reasons)
        {
            var next = reason.Command.Length > 0 ? $" Next: {reason.Command}" : "";
            screen.Line("  " + SafeText.Markup(reason.Description + next));
        }
    }

    public static void ShowCheck(Screen screen, CheckModel check)
    {
        screen.Line($"{SafeText.Markup(check.Alias, "bold")}: {Status(check.Status)}");
        ShowLines(screen, check.Lines);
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
