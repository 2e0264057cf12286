using System.Text.RegularExpressions;

namespace Ham4Db.Cli.Commands;

/// <summary>Parses the format of systemd's <c>EnvironmentFile</c>.</summary>
internal static partial class EnvironmentFile
{
    /// <summary>Returns the last value of each variable. Lines that are not assignments are ignored.</summary>
    public static Dictionary<string, string> Parse(string text)
    {
        Dictionary<string, string> variables = [];
        foreach (Match match in Assignment().Matches(text.Replace("\r\n", "\n", StringComparison.Ordinal)))
        {
            var quoted = string.Concat(match.Groups["quoted"].Captures.Select(part => Unquote(part.Value)));
            var bare = BareEscape().Replace(match.Groups["bare"].Value, "${kept}");
            variables[match.Groups["name"].Value] = quoted + bare;
        }
        return variables;
    }

    private static string Unquote(string part) =>
        part[0] == '"' ? QuotedEscape().Replace(part[1..^1], "${kept}") : part[1..^1];

    [GeneratedRegex(
        """
            ^[ \t]* (?<name>\w+) [ \t]* = [ \t]*
            (?: (?<quoted> '[^']*' | "(?:\\.|[^"\\])*" ) [ \t]* )*
            (?<bare> (?: [ \t]* (?:\\.|[^ \t\n\\]) )* )
            """,
        RegexOptions.Multiline | RegexOptions.Singleline | RegexOptions.IgnorePatternWhitespace,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex Assignment();

    [GeneratedRegex(@"\\(?:\n|(?<kept>.))", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex BareEscape();

    [GeneratedRegex("""\\(?:\n|(?<kept>["\\`$]))""", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex QuotedEscape();
}
