using System.CommandLine;
using Ham4Db.Cli.Help;
using Ham4Db.Cli.Rendering;
using Ham4Db.Core.Analysis;
using Ham4Db.Functions.Events;

namespace Ham4Db.Cli.Commands;

/// <summary><c>runbook</c>: what to do about a finding.</summary>
internal static class RunbookCommand
{
    private static IEnumerable<string> Findings =>
        Enum.GetValues<AnalysisCode>().SelectMany(code => (string[])[$"{code}", FailureAnalysis.LegacyName(code)]);

    public static Command Create(CliEnvironment environment)
    {
        var finding = new Argument<string?>("finding")
        {
            Description = "A finding, such as DeadPrimary, or a section, such as start-here. Default: everything.",
            Arity = ArgumentArity.ZeroOrOne,
            HelpName = "finding",
        };
        finding.CompletionSources.Add([.. Enum.GetValues<AnalysisCode>().Select(FailureAnalysis.LegacyName)]);
        var command = new Command("runbook", "Show what to do in an incident. Works without a manager.") { finding };
        command.SetAction(
            async (parsed, _) =>
            {
                var text = parsed.GetValue(finding) is { } name
                    ? Runbook.Section(name)
                        ?? throw new CliException(
                            ExitCodes.Usage,
                            $"Unknown finding '{name}'. {Suggestions.For(name, Findings) ?? "'ham4db runbook' shows all."}"
                        )
                    : Runbook.Read();
                await environment.Output.WriteLineAsync(PlainMarkdown.Render(text), CancellationToken.None);
                return ExitCodes.Ok;
            }
        );
        return command;
    }
}
