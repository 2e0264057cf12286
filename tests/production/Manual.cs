using System.Text.RegularExpressions;

namespace Ham4Db.Production.Tests;

/// <summary>The commands and the ports of the production guide and the tutorial, so that the test does what a reader would.</summary>
internal static partial class Manual
{
    /// <summary>The guide's virtual IP.</summary>
    public const string VirtualIp = "10.0.0.100";

    private static readonly string[] Lines = Repository.Read("docs", "setup.md").Split('\n');

    private static readonly Dictionary<string, string> Groups = new(StringComparer.OrdinalIgnoreCase)
    {
        ["database hosts"] = "10.0.0.10-10.0.0.19",
        ["managers"] = "10.0.0.20-10.0.0.29",
        ["routers"] = "10.0.0.30-10.0.0.39",
        ["every host"] = "10.0.0.10-10.0.0.39",
        ["applications"] = "10.0.0.1",
        ["operators"] = "10.0.0.1",
    };

    /// <summary>The production guide's setup with dedicated hosts for the managers and the router.</summary>
    public static IEnumerable<(string Host, string Command)> Commands => CommandsOf("setup.md", "dedicated");

    /// <summary>The production guide's setup of three hosts.</summary>
    public static IEnumerable<(string Host, string Command)> ThreeHosts => CommandsOf("setup.md", "setup");

    [GeneratedRegex(@"\d{4,5}", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Ports { get; }

    /// <summary>The lines of a page's blocks that begin with <c>```text</c> and one of the labels, in their order.</summary>
    public static IEnumerable<(string Host, string Command)> CommandsOf(string page, params string[] labels) =>
        Repository
            .Read("docs", page)
            .Split("```")
            .Select(block => block.TrimEnd().Split('\n'))
            .Where(lines => labels.Any(label => lines[0] == $"text {label}"))
            .SelectMany(lines => lines.Skip(1))
            .Select(line => line.Split('#', 2, StringSplitOptions.TrimEntries))
            .Select(parts => (parts[0], parts[1]));

    /// <summary>The rules that let a host receive only what the table of ports lists.</summary>
    /// <param name="host">Its name says what it is.</param>
    /// <param name="hasEveryRole">The database hosts also run the managers and the routers.</param>
    public static string FirewallOf(string host, bool hasEveryRole)
    {
        var group = host[0] switch
        {
            'd' => "Database hosts",
            'm' => "Managers",
            _ => "Routers",
        };
        string[] groups = hasEveryRole ? ["Database hosts", "Managers", "Routers"] : [group];
        var rules = Lines
            .Select(line => line.Split('|', StringSplitOptions.TrimEntries))
            .Where(cells => cells is ["", _, _, _, _, ""] && groups.Contains(cells[1]))
            .Select(cells => $"ip saddr {{ {SourcesOf(cells[3], hasEveryRole)} }} {TargetOf(cells[2])} accept;");
        return $$"""
            flush ruleset
            table inet filter {
              chain input {
                type filter hook input priority 0; policy drop;
                iif lo accept; ct state established,related accept;
                {{string.Join(' ', rules)}}
              }
            }
            """;
    }

    private static string TargetOf(string text) =>
        text.Contains("VRRP", StringComparison.Ordinal)
            ? "ip protocol 112"
            : $"tcp dport {{ {string.Join(", ", Ports.Matches(text))} }}";

    private static string SourcesOf(string text, bool hasEveryRole) =>
        string.Join(
            ", ",
            Groups
                .Where(group => text.Contains(group.Key, StringComparison.OrdinalIgnoreCase))
                .Select(group =>
                    hasEveryRole && group.Key is "managers" or "routers" ? Groups["database hosts"] : group.Value
                )
                .Distinct()
        );
}
