using Ham4Db.Cli.Client;
using Spectre.Console;

namespace Ham4Db.Cli.Rendering;

/// <summary>The desired state of a cluster, and the differences from it.</summary>
internal static class DesiredView
{
    public static void Show(Screen screen, DesiredStateModel state)
    {
        var (desired, durability) = (state.Desired, state.Desired.Durability);
        screen.Line($"Primary: [bold]{SafeText.Markup(desired.Primary?.ToString() ?? "not known yet")}[/]");
        screen.Line(
            $"Acknowledgers: {durability.Acknowledgers}; when too few: {SafeText.Markup(durability.WhenTooFew)}"
        );

        var replicas = desired.Members.Where(member => member.Source is not null).ToList();
        if (replicas.Count > 0)
        {
            screen.Write(Replicas(replicas));
        }

        if (state.Differences.Count == 0)
        {
            screen.Line("No differences found.");
        }

        foreach (var difference in state.Differences)
        {
            screen.Line(SafeText.Markup($"{difference.Description} {difference.Obstacle}".TrimEnd(), "yellow"));
        }
    }

    private static Table Replicas(List<DesiredMemberModel> replicas)
    {
        var table = new Table().SimpleBorder().AddColumns("Replica", "Source", "Read-only", "Acknowledges");
        foreach (var replica in replicas)
        {
            table.AddRow(
                SafeText.Markup(replica.Key.ToString()),
                SafeText.Markup(replica.Source!.ToString()),
                replica.IsReadOnly ? "yes" : "no",
                replica.Acknowledges ? "yes" : "no"
            );
        }

        return table;
    }
}
