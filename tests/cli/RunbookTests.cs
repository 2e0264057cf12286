using System.Text.RegularExpressions;
using Ham4Db.Cli.Tests.Support;
using Ham4Db.Core.Analysis;

namespace Ham4Db.Cli.Tests;

/// <summary>The runbook says what to do about everything that <c>ham4db analysis</c> can print.</summary>
public sealed partial class RunbookTests
{
    private static readonly string Page = File.ReadAllText(
        Path.Combine(DocumentedCommandTests.Folder, "docs", "runbook.md")
    );

    private static readonly Dictionary<string, string> Sections = Section()
        .Matches(Page)
        .ToDictionary(match => match.Groups["code"].Value, match => match.Groups["text"].Value);

    [Fact]
    public void Every_code_has_a_heading_and_every_heading_a_code() =>
        Assert.Equal(
            Enum.GetNames<AnalysisCode>().Order(StringComparer.Ordinal),
            Sections.Keys.Order(StringComparer.Ordinal)
        );

    // Names are orchestrator's there.
    [Fact]
    public void Each_section_has_the_name_that_is_printed() =>
        Assert.Equal(
            [],
            Enum.GetValues<AnalysisCode>()
                .Where(code =>
                    FailureAnalysis.LegacyName(code) is var printed
                    && printed != $"{code}"
                    && !Sections[$"{code}"].Contains($"(`{printed}`)", StringComparison.Ordinal)
                )
        );

    [Fact]
    public void Every_weakness_stands_there_by_the_name_that_is_printed() =>
        Assert.Equal(
            [],
            Enum.GetValues<StructureWarning>()
                .Select(FailureAnalysis.LegacyName)
                .Where(printed => !Page.Contains($"`{printed}`", StringComparison.Ordinal))
        );

    [Fact]
    public async Task The_command_prints_the_section_of_each_name()
    {
        foreach (var code in Enum.GetValues<AnalysisCode>())
        {
            Assert.StartsWith(
                $"{code}\n",
                (await CliRun.OfAsync(["runbook", FailureAnalysis.LegacyName(code)])).Output,
                StringComparison.Ordinal
            );
        }
        foreach (var warning in Enum.GetValues<StructureWarning>().Select(FailureAnalysis.LegacyName))
        {
            Assert.Contains(warning, (await CliRun.OfAsync(["runbook", warning])).Output, StringComparison.Ordinal);
        }
        Assert.Equal(ExitCodes.Usage, (await CliRun.OfAsync(["runbook", "Nonsense"])).ExitCode);
    }

    [Fact]
    public async Task The_command_prints_no_Markdown() =>
        Assert.DoesNotMatch(@"(?m)`|\*\*|^#|^\||\]\(", (await CliRun.OfAsync(["runbook"])).Output);

    [Theory]
    [InlineData("", "", "")]
    [InlineData("https://ha.example:3000/", "", "https://ha.example:3000/ui/runbook#deadprimary")]
    [InlineData("http://ann:secret@ha.example", "/db", "http://ha.example/db/ui/runbook#deadprimary")]
    public void Its_address_is_below_the_advertised_one(string advertised, string prefix, string expected) =>
        Assert.Equal(
            expected,
            Functions.Events.Runbook.Url(
                AnalysisCode.DeadPrimary,
                new() { HTTPAdvertise = advertised, URLPrefix = prefix }
            )
        );

    [GeneratedRegex(
        @"^### (?<code>.+)\n(?<text>(?:(?!#).*\n)*)",
        RegexOptions.Multiline | RegexOptions.CultureInvariant,
        10_000
    )]
    private static partial Regex Section();
}
