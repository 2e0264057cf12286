using System.CommandLine;
using System.Text.RegularExpressions;
using Ham4Db.Core.Analysis;
using Ham4Db.Functions.Webhooks;

namespace Ham4Db.Cli.Commands;

/// <summary><c>runbook</c>: what to do about a finding.</summary>
internal static partial class RunbookCommand
{
    public static Command Create(CliEnvironment environment)
    {
        var finding = new Argument<string?>("finding")
        {
            Description = "A name that 'ham4db analysis' prints, such as DeadMaster. Default: the whole runbook.",
            Arity = ArgumentArity.ZeroOrOne,
            HelpName = "finding",
        };
        finding.CompletionSources.Add([.. Enum.GetValues<AnalysisCode>().Select(FailureAnalysis.LegacyName)]);
        var command = new Command("runbook", "Show what to check and type for a finding. Needs no service.")
        {
            finding,
        };
        command.SetAction(
            async (parsed, _) =>
            {
                var text = parsed.GetValue(finding) is { } name
                    ? Runbook.Section(name)
                        ?? throw new CliException(
                            ExitCodes.Usage,
                            $"Unknown finding '{name}'. 'ham4db runbook' shows all."
                        )
                    : Runbook.Read();
                await environment.Output.WriteLineAsync(Link().Replace(text, Plain).TrimEnd());
                return ExitCodes.Ok;
            }
        );
        return command;
    }

    // Nobody can click in a terminal.
    private static string Plain(Match link) =>
        link.Groups["to"].Value is ['#', .. var section]
            ? $"{link.Groups["text"]} (ham4db runbook {section})"
            : $"{link.Groups["text"]} (docs/{link.Groups["to"]})";

    [GeneratedRegex(@"\[(?<text>[^\]]+)\]\((?<to>[^)]+)\)", RegexOptions.CultureInvariant, 10_000)]
    private static partial Regex Link();
}
