using System.Text.RegularExpressions;
using System.Xml.Linq;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Tests.Configuration;

/// <summary>
/// docs/configuration.md lists every key. Its tables are made from the options and the known keys themselves; after a change of those,
/// run these tests once with HAM4DB_WRITE_DOCS=1.
/// </summary>
public sealed partial class ConfigurationTableTests
{
    private static readonly string DocumentPath = Path.Combine(SourceFolder.Path, "docs", "configuration.md");

    // A topic lists the settings of its Ham4DbOptions.*.cs files, in source order.
    private static readonly (string Heading, string[] Suffixes)[] Topics =
    [
        ("[Service](selfhosted.md)", ["", ".Managers"]),
        ("[Failover and switchover](rules.md#how-recovery-works)", [".Recovery"]),
        ("[Discovery and probes](rules.md#discovery-and-names)", [".Discovery"]),
        ("[MySQL and MariaDB](mysql.md)", [".Connections"]),
        ("[PostgreSQL](postgresql.md)", [".PostgreSql"]),
        ("[Agents](agent.md)", [".Agents"]),
        ("Lag, aliases and locations", [".Classification"]),
        ("[Routers](routing.md)", [".Routing"]),
        ("[Webhooks, alerts and key-value stores](integrations.md)", [".Alerts", ".Publishing"]),
        ("[Hooks](integrations.md#shell-hooks)", [".Hooks"]),
        ("[Authentication and HTTPS](access.md)", [".Access", ".Tls"]),
        ("[Operations](replicas.md#operations)", [".Operations", ".Upkeep"]),
        ("[Pseudo-GTID](mysql.md#run-clusters-without-gtids)", [".PseudoGtid"]),
        ("The store, in orchestrator's format", [".Backend"]),
    ];

    private static readonly Dictionary<string, string> Summaries = XDocument
        .Load(Path.Combine(AppContext.BaseDirectory, "Ham4Db.Functions.xml"))
        .Descendants("member")
        .Where(member =>
            member.Attribute("name")!.Value.StartsWith($"P:{typeof(Ham4DbOptions).FullName}.", StringComparison.Ordinal)
        )
        .ToDictionary(
            member => member.Attribute("name")!.Value.Split('.')[^1],
            member => Text(member.Element("summary")!)
        );

    [Fact]
    public void The_tables_are_those_of_the_code()
    {
        var document = File.ReadAllText(DocumentPath);
        var expected = Replace(Replace(document, "keys in force", InForce()), "keys without effect", WithoutEffect());
        if (Environment.GetEnvironmentVariable("HAM4DB_WRITE_DOCS") is not null)
        {
            File.WriteAllText(DocumentPath, expected);
        }
        else
        {
            Assert.Equal(expected, document);
        }
    }

    [Fact]
    public void Every_key_in_force_says_what_it_does() =>
        Assert.Equal(
            [],
            OptionKey.All.Where(key => Summaries.GetValueOrDefault(key.Name, "").Length < 10).Select(key => key.Name)
        );

    [Fact]
    public void Every_key_in_force_has_one_topic()
    {
        var listed = Topics.SelectMany(topic => topic.Suffixes).SelectMany(DeclaredIn).Select(key => key.Name);
        Assert.Equal(OptionKey.All.Select(key => key.Name), listed.Order(StringComparer.Ordinal));
    }

    private static IEnumerable<string> InForce()
    {
        foreach (var (heading, suffixes) in Topics)
        {
            yield return $"### {heading}\n";
            foreach (var key in suffixes.SelectMany(DeclaredIn))
            {
                yield return Entry(key);
            }
            yield return "";
        }
    }

    private static IEnumerable<OptionKey> DeclaredIn(string suffix)
    {
        var path = Path.Combine(SourceFolder.Path, "functions", "app", "Configuration", $"Ham4DbOptions{suffix}.cs");
        var source = File.ReadAllText(path);
        int Position(OptionKey key) => source.IndexOf(" " + key.Name + " { get;", StringComparison.Ordinal);
        return OptionKey.All.Where(key => Position(key) >= 0).OrderBy(Position);
    }

    private static string Entry(OptionKey key)
    {
        var restart = StartKeys.All.Contains(key.Name) ? "†" : "";
        var alias = key.Rule.Alias is null ? "" : $" or `{key.Rule.Alias}`";
        var value = key.Display(new Ham4DbOptions());
        var initial = value is "" or "[]" or "{}" ? "" : $" (`{value}`)";
        return $"- `{key.Name}`{restart}{alias}{initial}: {Summaries[key.Name]}";
    }

    private static IEnumerable<string> WithoutEffect() =>
        KnownKeys
            .All.OrderBy(pair => pair.Key, StringComparer.Ordinal)
            .GroupBy(pair => pair.Value.Reason, pair => $"`{pair.Key}`", StringComparer.Ordinal)
            .Select(names => $"- {string.Join(", ", names)}: {names.Key}.");

    private static string Replace(string document, string name, IEnumerable<string> lines)
    {
        var (begin, end) = ($"<!-- {name} -->\n", $"<!-- end of {name} -->");
        var (from, to) = (
            document.IndexOf(begin, StringComparison.Ordinal),
            document.IndexOf(end, StringComparison.Ordinal)
        );
        Assert.True(from >= 0 && to > from, $"docs/configuration.md has no place for the table '{name}'.");
        return document[..(from + begin.Length)] + string.Join('\n', lines) + "\n" + document[to..];
    }

    private static string Text(XElement summary)
    {
        var parts = summary
            .Nodes()
            .Select(node =>
                node switch
                {
                    XText text => text.Value,
                    XElement { Name.LocalName: "c" } code => $"`{code.Value}`",
                    XElement element =>
                        $"`{(element.Attribute("cref") ?? element.Attribute("name"))!.Value.Split('.')[^1]}`",
                    _ => "",
                }
            );
        return Blanks().Replace(string.Concat(parts), " ").Trim();
    }

    [GeneratedRegex(@"\s+", RegexOptions.None, 1000)]
    private static partial Regex Blanks();
}
