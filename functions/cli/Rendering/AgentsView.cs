using System.Globalization;
using Ham4Db.Cli.Client;
using Spectre.Console;

namespace Ham4Db.Cli.Rendering;

/// <summary>Agents and their warnings.</summary>
internal static class AgentsView
{
    private const string Live = "live";

    public static void Show(Screen screen, IReadOnlyList<AgentModel> agents)
    {
        if (agents.Count == 0)
        {
            screen.Line("No agents are registered. An agent's log shows why its registration fails.");
            return;
        }

        var table = new Table().SimpleBorder().AddColumns("Agent", "Server", "State", "Self-fencing");
        foreach (var agent in agents)
        {
            table.AddRow(
                SafeText.Markup(agent.Id),
                agent.ClusterId is null ? "[red]no match[/]" : SafeText.Markup(agent.Instance?.ToString()),
                SafeText.Markup(agent.State, agent.State == Live ? "green" : "red"),
                SelfFencing(agent)
            );
        }
        screen.Write(table);
        ShowWarnings(screen, agents);
    }

    /// <summary>Shows the agents that belong to no cluster, and therefore affect no cluster's health.</summary>
    public static void ShowUnmatched(Screen screen, IEnumerable<AgentModel> agents)
    {
        var unmatched = agents.Where(agent => agent is { State: Live, ClusterId: null, Instance: not null }).ToList();
        if (unmatched.Count == 0)
        {
            return;
        }

        screen.Line();
        screen.Line("[bold]Agents that match no server[/]: ham4db agents");
        ShowWarnings(screen, unmatched.Take(StatusView.Most));
    }

    private static string SelfFencing(AgentModel agent) =>
        agent switch
        {
            { State: not Live } => "unknown",
            { SelfFencingSeconds: > 0 } => string.Create(
                CultureInfo.InvariantCulture,
                $"within {agent.SelfFencingSeconds:0.#} s"
            ),
            _ => "inactive",
        };

    private static void ShowWarnings(Screen screen, IEnumerable<AgentModel> agents)
    {
        foreach (var line in agents.SelectMany(agent => agent.Warnings.Select(warning => $"{agent.Id}: {warning}")))
        {
            screen.Line("  " + SafeText.Markup(line, "yellow"));
        }
    }
}
