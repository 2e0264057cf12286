using System.CommandLine;
using Ham4Db.Cli.Help;

namespace Ham4Db.Cli.Tests.Support;

/// <summary>Writes the commands' help as Markdown.</summary>
internal static class CommandReference
{
    public const string Mark =
        "<!-- The rest is generated: HAM4DB_UPDATE_REFERENCE=1 ./test.sh cli --only HelpTests -->";

    // The page describes these once.
    private static readonly string[] Common = ["--api", "--json", "--user", "--password-file", "--token-file"];

    public static IEnumerable<Command> Below(Command command) =>
        command.Subcommands.SelectMany(below => Below(below).Prepend(below));

    public static string Write(RootCommand root)
    {
        List<string> blocks = [Mark];
        foreach (var (title, taught, others) in CommandGroups.Of(root))
        {
            blocks.Add($"## {title}");
            blocks.AddRange(Runnable(taught).SelectMany(Describe));
            if (others.Count > 0)
            {
                blocks.AddRange(taught.Count > 0 ? ["### Related commands"] : []);
                blocks.Add(
                    Table(
                        "Example | Effect",
                        Runnable(others).Select(command => $"`{OwnExamples(command).First()}` | {Summary(command)}")
                    )
                );
            }
        }

        blocks.AddRange("## Exit codes", Code(ExitCodes.Help.Split('\n').Skip(1)));
        return string.Join("\n\n", blocks) + "\n";
    }

    private static IEnumerable<Command> Runnable(IEnumerable<Command> commands) =>
        commands.SelectMany(command => Below(command).Prepend(command)).Where(command => command.Action is not null);

    private static IEnumerable<string> Describe(Command command)
    {
        yield return $"### {CommandHelp.PathOf(command)}";
        yield return Summary(command);
        yield return Code(OwnExamples(command));
        var options = command.Options.Where(option => !option.Hidden && !Common.Contains(option.Name)).ToList();
        if (options.Count > 0)
        {
            yield return Table("Option | Meaning", options.Select(option => $"`{option.Name}` | {option.Description}"));
        }
    }

    private static IEnumerable<string> OwnExamples(Command command) =>
        CommandExamples.Of(command).Except(command.Subcommands.SelectMany(CommandExamples.Of));

    private static string Summary(Command command) =>
        string.Join(' ', [command.Description, .. CommandNotes.Of(command)]);

    private static string Code(IEnumerable<string> lines) => string.Join('\n', lines.Select(line => $"    {line}"));

    private static string Table(string heading, IEnumerable<string> rows) =>
        string.Join('\n', ((string[])[heading, "--- | ---", .. rows]).Select(row => $"| {row} |"));
}
