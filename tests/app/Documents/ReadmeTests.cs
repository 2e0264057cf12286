using System.Text.RegularExpressions;
using Ham4Db.Functions.Tests.Configuration;

namespace Ham4Db.Functions.Tests.Documents;

/// <summary>A reader of either README must get the same figures and the same limits.</summary>
public sealed partial class ReadmeTests
{
    [Fact]
    public void Both_have_the_same_numbers_and_links_in_each_limit()
    {
        var english = ReadLimits("README.md", "## Limits");
        var chinese = ReadLimits("README.zh-CN.md", "## 限制");

        Assert.NotEmpty(english);
        Assert.Equal(english.Select(NumbersOf), chinese.Select(NumbersOf));
        Assert.Equal(english.Select(LinksOf), chinese.Select(LinksOf));
    }

    [Fact]
    public void Both_have_the_same_figures() =>
        Assert.Equal(NumbersOf(Read("README.md")), NumbersOf(Read("README.zh-CN.md")));

    private static string Read(string name) => File.ReadAllText(Path.Combine(SourceFolder.Path, name));

    private static List<string> ReadLimits(string name, string heading) =>
        [.. Read(name).Split('\n').SkipWhile(line => line != heading).Skip(2).TakeWhile(line => line.Length > 0)];

    private static string NumbersOf(string text) =>
        string.Join(' ', Number().Matches(text).Select(match => match.Value).Order());

    private static string LinksOf(string text) => string.Join(' ', Link().Matches(text).Select(match => match.Value));

    [GeneratedRegex(
        @"(?<![A-Za-z0-9])[0-9]+([.,][0-9]+)*",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex Number();

    [GeneratedRegex(@"\]\([^)]+\)", RegexOptions.NonBacktracking)]
    private static partial Regex Link();
}
