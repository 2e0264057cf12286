using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace Ham4Db.Cli.Help;

/// <summary>The usual help, with a command's notes and examples, and the exit codes.</summary>
internal sealed class CommandHelp(HelpAction usual, Option<bool> all) : SynchronousCommandLineAction
{
    /// <summary>The words after <c>ham4db</c> that name a command, such as <c>site switch</c>.</summary>
    public static string PathOf(Command command) =>
        command.Parents.OfType<Command>().FirstOrDefault() is { } parent
            ? $"{PathOf(parent)} {command.Name}".TrimStart()
            : "";

    public override int Invoke(ParseResult parseResult)
    {
        var output = parseResult.InvocationConfiguration.Output;
        var command = parseResult.CommandResult.Command;
        if (command is RootCommand root)
        {
            CommandGroups.WriteHelp(root, parseResult.GetResult(all) is { Implicit: false }, output);
        }
        else
        {
            // The usual help prints nothing for a hidden command.
            command.Hidden = false;
            command.Description = string.Join('\n', [command.Description, .. CommandNotes.Of(command)]);
            usual.Invoke(parseResult);
            CommandGroups.Section(output, "Examples", CommandExamples.Of(command));
        }

        output.WriteLine(ExitCodes.Help);
        return ExitCodes.Ok;
    }
}
