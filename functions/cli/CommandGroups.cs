using System.CommandLine;
using Ham4Db.Core.Operations;

namespace Ham4Db.Cli;

/// <summary>The commands by what people want to do. System.CommandLine's help has one list only.</summary>
internal static class CommandGroups
{
    // Rules that move replicas come first among the operations.
    private static readonly string[] Moves =
    [
        .. OperationRules.All.Select(rule => rule.Kind).TakeWhile(kind => kind != "start-replica"),
    ];

    private static readonly string[] Common =
    [
        "init",
        "token",
        "create",
        "protect",
        "router",
        "set",
        "status",
        "clusters",
        "topology",
        "check",
        "analysis",
        "audit",
        "switchover",
        "failover",
        "recoveries",
        "ack",
        "runbook",
        "discover",
        "replica",
        "rebuild",
        "rolling-restart",
        "relocate",
        "downtime",
        "up",
        "demo",
        "configuration",
    ];

    private static readonly (string Title, string[] Names)[] Groups =
    [
        (
            "Set up",
            ["init", "token", "create", "protect", "router", "set", "join", "hosts", "rotate-passwords", "rotate-keys"]
        ),
        (
            "Inspect",
            [
                "status",
                "clusters",
                "topology",
                "check",
                "analysis",
                "agents",
                "managers",
                "desired",
                "problems",
                "history",
                "snapshot-topologies",
                "audit",
                "detections",
                "changelog",
                "osc-replicas",
                "operations",
                "snapshot",
                "report",
            ]
        ),
        (
            "Switch over and recover",
            [
                "switchover",
                "failover",
                "plan",
                "recover",
                "recoveries",
                "ack",
                "runbook",
                "rejoin",
                "accept-primary",
                "candidates",
            ]
        ),
        (
            "Add, rebuild and restart",
            ["discover", "replica", "rebuild", "repair", "rebuilds", "exports", "rolling-restart"]
        ),
        ("Restore and upgrade", ["pause", "resume"]),
        ("Sites and drills", ["place", "site", "drill", "schedule"]),
        ("Move replicas", [.. Moves, "can-replicate-from"]),
        (
            "One instance",
            [
                .. OperationRules.All.Select(rule => rule.Kind),
                "errant",
                "locate-gtid-errant",
                "restart-replica-statements",
                "forget",
            ]
        ),
        ("Maintenance and labels", ["downtime", "maintenance", "alias", "pool", "tags", "tagged", "tag", "untag"]),
    ];

    /// <summary>Writes the help of <c>ham4db</c> itself. Each command is listed in the first group that names it, the rest under Manager.</summary>
    public static void WriteHelp(RootCommand root, bool showsAll, TextWriter output)
    {
        Section(output, "Description", root.Description!.Split('\n'));
        Section(output, "Usage", ["ham4db [command] [options]", "ham4db <command> --help", "ham4db --help --all"]);
        var left = root
            .Subcommands.Where(command => !command.Hidden && (showsAll || Common.Contains(command.Name)))
            .ToList();
        foreach (var (title, names) in Groups)
        {
            var commands = left.Where(command => names.Contains(command.Name))
                .OrderBy(command => Array.IndexOf(names, command.Name))
                .ToList();
            left.RemoveAll(commands.Contains);
            if (commands.Count > 0)
            {
                Section(output, title, Columns([.. commands.Select(Row)]));
            }
        }

        Section(output, "Manager", Columns([.. left.Select(Row)]));
        Section(
            output,
            "Options",
            Columns([
                .. root.Options.Select(option =>
                    (
                        string.Join(", ", option.Aliases.Where(alias => alias[0] == '-').Append(option.Name)),
                        option.Description
                    )
                ),
            ])
        );
    }

    private static (string Name, string? Text) Row(Command command) =>
        (
            command.Name,
            command.Aliases.Count == 0
                ? command.Description
                : $"{command.Description} Also: {string.Join(", ", command.Aliases)}."
        );

    private static IEnumerable<string> Columns(IReadOnlyList<(string Name, string? Text)> rows) =>
        rows.Select(row => $"{row.Name.PadRight(rows.Max(r => r.Name.Length))}  {row.Text}");

    private static void Section(TextWriter output, string title, IEnumerable<string> lines)
    {
        output.WriteLine($"{title}:");
        foreach (var line in lines)
        {
            output.WriteLine($"  {line}".TrimEnd());
        }
        output.WriteLine();
    }
}
