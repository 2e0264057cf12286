using System.CommandLine;
using Ham4Db.Engines.Shared.Joining;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary>The options of the commands that run on a host that joins.</summary>
internal static class JoinOptions
{
    public static Option<string> Token(string source) =>
        new("--token")
        {
            Description = $"A token from '{source}'. Default: {JoinClient.TokenVariable}.",
            HelpName = "token",
        };

    /// <exception cref="CliException">There is none.</exception>
    public static string TokenOf(string? given, CliEnvironment environment) =>
        (given ?? environment.Variable(JoinClient.TokenVariable))?.Trim()
        ?? throw new CliException(ExitCodes.Usage, "Give the join token with --token.");
}
