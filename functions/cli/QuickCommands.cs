using System.CommandLine;
using System.CommandLine.Parsing;
using Ham4Db.Cli.Commands;
using Ham4Db.Cli.OldNames;

namespace Ham4Db.Cli;

/// <summary>
/// The commands that only read, and that people and scripts repeat. The native client runs them without the .NET runtime's
/// start, so they may read only the types of <see cref="Client.QuickJson"/>.
/// </summary>
internal static class QuickCommands
{
    /// <returns>Null for any other command, and for help and mistakes, whose texts must know every command.</returns>
    public static ParseResult? Parse(IReadOnlyList<string> args, CliEnvironment environment)
    {
        if (args.Count == 0 || OldOptions.AreMeant(args) || Create(args[0], environment) is not { } command)
        {
            return null;
        }

        // An option that this form of the command lacks would be taken for a cluster's name.
        var parsed = new RootCommand { command }.Parse(args);
        var hasOtherOption = parsed.Tokens.Any(token => token is { Type: TokenType.Argument, Value: ['-', ..] });
        return parsed.Errors.Count == 0 && parsed.Action == command.Action && !hasOtherOption ? parsed : null;
    }

    private static Command? Create(string name, CliEnvironment environment) =>
        name switch
        {
            StatusCommand.Name => StatusCommand.Create(environment),
            "agents" => AgentsCommand.Create(environment),
            "analysis" => AnalysisCommand.Create(environment, fromSnapshot: null),
            "check" => CheckCommand.Create(environment),
            "clusters" => ClustersCommand.Create(environment),
            "managers" => ManagersCommand.Create(environment),
            "problems" => ProblemsCommand.Problems(environment),
            "recoveries" => RecoveriesCommand.Create(environment),
            "topology" => TopologyCommand.Create(environment, fromSnapshot: null),
            _ => null,
        };
}
