using System.Text.RegularExpressions;

namespace Ham4Db.Functions.Configuration;

/// <summary>User and password of the section <c>[client]</c> of a my.cnf file, as MySQL's own clients read them.</summary>
/// <param name="User">User; empty where the file has none.</param>
/// <param name="Password">Password; empty where the file has none.</param>
internal sealed partial record ClientCredentials(string User, string Password)
{
    /// <summary>Lines that may not mean what their writer meant; no text repeats a password.</summary>
    public IReadOnlyList<(int Line, string Text)> Warnings { get; private init; } = [];

    public static ClientCredentials Parse(IEnumerable<string> lines)
    {
        var (user, password, isClient) = ("", "", false);
        List<(int, string)> warnings = [];
        foreach (var (index, line) in lines.Select(line => line.Trim()).Index())
        {
            if (line.StartsWith("!include", StringComparison.Ordinal))
            {
                warnings.Add((index + 1, "Included files are not read: user and password must be in this file."));
            }
            if (line.StartsWith('['))
            {
                isClient = line[1..].Split(']')[0].TrimEnd().Equals("client", StringComparison.OrdinalIgnoreCase);
            }
            var setting = BeforeComment().Match(line).Value;
            if (!isClient || setting.Split('=', 2, StringSplitOptions.TrimEntries) is not [var name, var value])
            {
                continue;
            }
            if (name.ToLowerInvariant() is "user" or "loose-user")
            {
                user = Unquote(value);
            }
            if (name.ToLowerInvariant() is not ("password" or "loose-password"))
            {
                continue;
            }
            password = Unquote(value);
            if (setting.Length < line.Length && (value.Length == 0 || setting[^1] is not (' ' or '\t' or '"' or '\'')))
            {
                warnings.Add(
                    (
                        index + 1,
                        "The password ends before the #, as for MySQL's clients. If the # belongs to it, put the password in quotes."
                    )
                );
            }
            if (Escaped().Matches(value).Any(match => char.IsLetter(match.Value[1])))
            {
                warnings.Add(
                    (
                        index + 1,
                        @"In the password \b, \n, \r, \s and \t are one character each, as for MySQL's clients. If a backslash is meant, write it twice."
                    )
                );
            }
        }

        return new ClientCredentials(user, password) { Warnings = warnings };
    }

    /// <summary>The user alone.</summary>
    public override string ToString() => User;

    private static string Unquote(string value) =>
        Escaped()
            .Replace(value is ['"', .., '"'] or ['\'', .., '\''] ? value[1..^1] : value, match => match.Value[1] switch
                {
                    'b' => "\b",
                    'n' => "\n",
                    'r' => "\r",
                    's' => " ",
                    't' => "\t",
                    var itself => $"{itself}",
                });

    // A quote that is not closed lasts to the end of the line.
    [GeneratedRegex("""^("(\\.?|[^"\\])*"?|'(\\.?|[^'\\])*'?|[^#"'])*""", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex BeforeComment();

    [GeneratedRegex("""\\[bnrst"'\\]""", RegexOptions.None, 10_000)]
    private static partial Regex Escaped();
}
