using System.Text.RegularExpressions;

namespace Ham4Db.Cli.Rendering;

/// <summary>Renders the runbook's Markdown as plain text.</summary>
internal static partial class PlainMarkdown
{
    public static string Render(string markdown)
    {
        var text = TableHeader().Replace(markdown, "");
        text = Link().Replace(text, Plain);
        var lines = text.Split('\n').Where(line => !line.TrimStart().StartsWith("```", StringComparison.Ordinal));
        return string.Join('\n', lines.Select(RenderLine)).TrimEnd();
    }

    private static string RenderLine(string line)
    {
        var text = line.Replace("`", "", StringComparison.Ordinal).Replace("**", "", StringComparison.Ordinal);
        var title = text.TrimStart('#', ' ');
        return line switch
        {
            ['#', ..] => $"{title}\n{new string('-', title.Length)}",
            ['|', ..] => text.Trim('|', ' ').Replace(" | ", "\n    ", StringComparison.Ordinal),
            _ => text,
        };
    }

    // A terminal cannot follow links.
    private static string Plain(Match link) =>
        link.Groups["to"].Value is ['#', .. var section]
            ? $"{link.Groups["text"]} (ham4db runbook {section})"
            : $"{link.Groups["text"]} (docs/{link.Groups["to"]})";

    [GeneratedRegex(@"\[(?<text>[^\]]+)\]\((?<to>[^)]+)\)", RegexOptions.CultureInvariant, 10_000)]
    private static partial Regex Link();

    [GeneratedRegex(@"^\|.*\n\| *-[-|: ]*\n", RegexOptions.Multiline, 10_000)]
    private static partial Regex TableHeader();
}
