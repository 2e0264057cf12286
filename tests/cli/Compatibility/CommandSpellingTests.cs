using System.CommandLine;
using Ham4Db.Cli.OldNames;
using Ham4Db.Functions.Tests.Compatibility;

namespace Ham4Db.Cli.Tests.Compatibility;

/// <summary>Scripts that were written against the first release still parse.</summary>
public sealed class CommandSpellingTests
{
    [Fact]
    public void Commands_and_flags_keep_their_spelling()
    {
        var root = CommandLine.Create(
            new CliEnvironment
            {
                Output = TextWriter.Null,
                Error = TextWriter.Null,
                Variable = _ => null,
            }
        );
        FirstRelease.AssertKept(
            "commands",
            Offered("ham4db", root).Concat(OldCommands.Names.Select(name => ("ham4db -c", name)))
        );
    }

    private static IEnumerable<(string, string)> Offered(string path, Command command) =>
        command
            .Options.SelectMany(option => option.Aliases.Prepend(option.Name))
            .Concat(command.Subcommands.SelectMany(below => below.Aliases.Prepend(below.Name)))
            .Select(name => (path, name))
            .Concat(command.Subcommands.SelectMany(below => Offered($"{path} {below.Name}", below)));
}
