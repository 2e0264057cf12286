using Ham4Db.Cli.Client;

namespace Ham4Db.Cli.Rendering;

/// <summary>Settings that can lose rows, or keep a failover from happening: each once, with those that have it.</summary>
internal static class RisksView
{
    private const int MostNamed = 3;

    public static void Show(Screen screen, IEnumerable<InstanceRiskModel> risks)
    {
        foreach (var same in risks.GroupBy(r => r.Setting))
        {
            var (risk, on) = (same.Key, same.Select(r => r.Instance.ToString()).ToList());
            var named =
                string.Join(", ", on.Take(MostNamed))
                + (on.Count > MostNamed ? $" and {on.Count - MostNamed} more" : "");
            screen.Line(
                $"{SafeText.Markup($"{risk.Setting}={risk.Value}", "yellow")} on {SafeText.Markup(named)}: {SafeText.Markup(risk.Risk)} Better: {SafeText.Markup(risk.Advice)}"
            );
        }
    }
}
