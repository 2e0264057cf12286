using System.CommandLine;
using Ham4Db.Core.Operations;

namespace Ham4Db.Cli.Help;

/// <summary>The commands by task. System.CommandLine's help has only one list.</summary>
internal static class CommandGroups
{
    // The first list of a task has the commands that the manual teaches. Only --all shows the second.
    private static readonly (string Title, string[] Taught, string[] Others)[] Tasks =
    [
        (
            "Set up a cluster",
            ["init", "token", "create", "protect", "storage", "join", "router"],
            ["discover", "alias"]
        ),
        (
            "Check health",
            ["status", "check", "topology", "recoveries", "ack"],
            [
                "clusters",
                "analysis",
                "problems",
                "detections",
                "desired",
                "agents",
                "managers",
                "history",
                "audit",
                "changelog",
                "operations",
                "snapshot",
                "snapshot-topologies",
            ]
        ),
        ("Do planned work", ["switchover", "set", "rolling-restart", "downtime", "drill", "schedule"], ["maintenance"]),
        (
            "Add, rebuild and remove servers",
            ["replica", "rebuild", "repair", "hosts"],
            ["rebuilds", "exports", "rejoin", "forget"]
        ),
        ("Restore and upgrade", ["pause", "resume"], []),
        ("Handle an incident", ["runbook", "plan", "failover", "report"], ["recover", "accept-primary"]),
        ("Use zones and sites", ["place", "site"], ["candidates"]),
        ("Replace credentials", ["rotate-passwords", "rotate-keys"], []),
        ("Run a manager", ["demo", "up", "configuration"], ["webhooks", "receive-hooks", "kv", "names", "completion"]),
        ("Label instances", [], ["tags", "tagged", "tag", "untag", "pool"]),
        (
            "Move replicas",
            [],
            [.. Operations.TakeWhile(IsMove).Where(IsForAnyEngine), "can-replicate-from", "osc-replicas"]
        ),
        ("Change one instance", [], [.. Operations.SkipWhile(IsMove).Where(IsForAnyEngine)]),
        (
            "Only on MySQL and MariaDB",
            [],
            [
                "errant",
                "locate-gtid-errant",
                "restart-replica-statements",
                .. Operations.Where(EngineOperations.NeedsMySql),
            ]
        ),
    ];

    // The command 'switchover' is more than the operation of that name.
    private static IEnumerable<string> Operations =>
        OperationRules.All.Select(rule => rule.Kind).Where(kind => kind != "switchover");

    /// <summary>The commands of each task that are not hidden.</summary>
    public static IEnumerable<(string Title, List<Command> Taught, List<Command> Others)> Of(RootCommand root)
    {
        return Tasks.Select(task => (task.Title, Find(task.Taught), Find(task.Others)));

        List<Command> Find(string[] names) =>
            [.. names.SelectMany(name => root.Subcommands.Where(command => command.Name == name && !command.Hidden))];
    }

    /// <summary>Writes the help of <c>ham4db</c> itself.</summary>
    public static void WriteHelp(RootCommand root, bool showsAll, TextWriter output)
    {
        Section(output, "Description", root.Description!.Split('\n'));
        Section(
            output,
            "Usage",
            Columns([
                ("ham4db [command] [options]", ""),
                ("ham4db <command> --help", "Show its options and examples."),
                ("ham4db --help --all", "List every command."),
            ])
        );
        foreach (var (title, taught, others) in Of(root))
        {
            List<Command> commands = showsAll ? [.. taught, .. others] : taught;
            if (commands.Count > 0)
            {
                Section(output, title, Columns([.. commands.Select(Row)]));
            }
        }

        Section(output, "Options", Columns([.. root.Options.Select(Row)]));
    }

    /// <summary>Writes a heading and its indented lines.</summary>
    public static void Section(TextWriter output, string title, IEnumerable<string> lines)
    {
        output.WriteLine($"{title}:");
        foreach (var line in lines)
        {
            output.WriteLine($"  {line}".TrimEnd());
        }
        output.WriteLine();
    }

    // The rules that move replicas come first among the operations.
    private static bool IsMove(string kind) => kind != "start-replica";

    private static bool IsForAnyEngine(string kind) => !EngineOperations.NeedsMySql(kind);

    private static (string Name, string? Text) Row(Option option) =>
        (string.Join(", ", option.Aliases.Where(alias => alias[0] == '-').Append(option.Name)), option.Description);

    private static (string Name, string? Text) Row(Command command) =>
        (
            command.Name,
            command.Aliases.Count == 0
                ? command.Description
                : $"{command.Description} Also: {string.Join(", ", command.Aliases)}."
        );

    private static IEnumerable<string> Columns(IReadOnlyList<(string Name, string? Text)> rows) =>
        rows.Select(row => $"{row.Name.PadRight(rows.Max(r => r.Name.Length))}  {row.Text}");
}
