using System.Text.RegularExpressions;

namespace Ham4Db.Topologies.Routing;

/// <summary>Reads the configuration files that the manual shows, so that those very files are what runs.</summary>
public static class Recipe
{
    /// <summary>The named block of the routing page, with each placeholder replaced in one pass.</summary>
    public static string Read(string name, IReadOnlyDictionary<string, string> values)
    {
        using var page = new StreamReader(typeof(Recipe).Assembly.GetManifestResourceStream("routing.md")!);
        var block = page.ReadToEnd()
            .Split("```")
            .Select(part => part.Split('\n', 2))
            .Single(part => part[0].EndsWith(" " + name, StringComparison.Ordinal))[1];
        var pattern = string.Join('|', values.Keys.OrderByDescending(key => key.Length).Select(Regex.Escape));
        return Regex.Replace(block, pattern, match => values[match.Value], RegexOptions.None, TimeSpan.FromSeconds(10));
    }
}
