using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace Ham4Db.Cli;

/// <summary>Help, with the exit codes below it.</summary>
internal sealed class HelpWithExitCodes(HelpAction usual, Option<bool> all) : SynchronousCommandLineAction
{
    public override int Invoke(ParseResult parseResult)
    {
        var code = ExitCodes.Ok;
        if (parseResult.CommandResult.Command is RootCommand root)
        {
            CommandGroups.WriteHelp(
                root,
                parseResult.GetResult(all) is { Implicit: false },
                parseResult.InvocationConfiguration.Output
            );
        }
        else
        {
            code = usual.Invoke(parseResult);
        }
        parseResult.InvocationConfiguration.Output.WriteLine(ExitCodes.Help);
        return code;
    }
}
