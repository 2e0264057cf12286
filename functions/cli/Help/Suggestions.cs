using System.CommandLine;
using Ham4Db.Core.Model;

namespace Ham4Db.Cli.Help;

/// <summary>Says what a mistyped name probably meant.</summary>
internal static class Suggestions
{
    /// <summary>A question that names the nearest of some names; null if none is near.</summary>
    public static string? For(string written, IEnumerable<string> names) =>
        NearestName.Find(written, names) is { } nearest && nearest != written ? $"Did you mean '{nearest}'?" : null;

    /// <summary>The question for the first word of a command line that is no command or option there.</summary>
    public static string? For(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        var options = command.Options.Where(option => !option.Hidden).Select(option => option.Name);
        var commands = command.Subcommands.Where(below => !below.Hidden).Select(below => below.Name);
        return parsed.UnmatchedTokens is [var word, ..] ? For(word, word.StartsWith('-') ? options : commands) : null;
    }
}
