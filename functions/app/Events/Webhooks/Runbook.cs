using Ham4Db.Core.Analysis;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Events;

/// <summary>Leads from a finding to what to do about it. The runbook is part of the program, so that it is there without a network and fits the release.</summary>
internal static class Runbook
{
    /// <summary>The command that prints a finding's section.</summary>
    public static string Command(AnalysisCode code) => $"ham4db runbook {FailureAnalysis.LegacyName(code)}";

    /// <summary>The section on the web page; empty where the service does not know its own address.</summary>
    public static string Url(AnalysisCode code, Ham4DbOptions options) =>
        Uri.TryCreate(options.HTTPAdvertise, UriKind.Absolute, out var own) && own.Scheme is "http" or "https"
            ? $"{own.Scheme}://{own.Authority}{('/' + options.URLPrefix.Trim('/')).TrimEnd('/')}/ui/runbook#{code.ToString().ToLowerInvariant()}"
            : "";

    /// <summary>All of it, in Markdown.</summary>
    public static string Read()
    {
        using var reader = new StreamReader(typeof(Runbook).Assembly.GetManifestResourceStream("runbook.md")!);
        return reader.ReadToEnd();
    }

    /// <summary>The section of a finding or weakness, by its name in either API, or of a heading; null for none.</summary>
    public static string? Section(string name)
    {
        bool Is(string word) => word.Equals(name, StringComparison.OrdinalIgnoreCase);
        var heading = Enum.GetValues<AnalysisCode>()
            .Where(code => Is($"{code}") || Is(FailureAnalysis.LegacyName(code)))
            .Select(code => $"{code}")
            .FirstOrDefault()
            ?? (
                Enum.GetValues<StructureWarning>()
                    .Any(warning => Is($"{warning}") || Is(FailureAnalysis.LegacyName(warning)))
                    ? "Weaknesses"
                    : name.Replace('-', ' ')
            );
        return Read()
            .Split("\n#")
            .Select(section => section.TrimStart('#', ' '))
            .FirstOrDefault(section => section.StartsWith(heading + "\n", StringComparison.OrdinalIgnoreCase));
    }
}
