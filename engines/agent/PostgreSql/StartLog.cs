using System.Text.RegularExpressions;
using Ham4Db.Agent.Configuration;

namespace Ham4Db.Agent.PostgreSql;

/// <summary>Reads why a start failed, which pg_ctl does not report. Create it before the start.</summary>
internal sealed partial class StartLog(DatabaseOptions options)
{
    private const int MostBytes = 64 << 10;
    private const string Collected = "stderr ";

    private readonly Dictionary<string, long> _lengths = FindLogs(options)
        .ToDictionary(log => log.FullName, log => log.Length);

    /// <summary>The last new FATAL or PANIC message with its DETAIL; null if there is none.</summary>
    /// <param name="printed">The start command's output. pg_ctlcluster uses its own log, and quotes it there.</param>
    public string? FindCause(string printed) =>
        FindLogs(options)
            .Select(log => Read(log.FullName, _lengths.GetValueOrDefault(log.FullName)))
            .Prepend(printed)
            .SelectMany(text => CausePattern.Matches(text))
            .Select(match => $"{match.Groups[1]} {match.Groups[2]}".TrimEnd())
            .LastOrDefault();

    private static IEnumerable<FileInfo> FindLogs(DatabaseOptions options) =>
        Read(Path.Combine(options.DataFolder, "current_logfiles"), offset: 0)
            .Split('\n')
            .Where(line => line.StartsWith(Collected, StringComparison.Ordinal))
            .Select(line => line[Collected.Length..])
            .Prepend(options.LogFile)
            .Select(path => new FileInfo(Path.Combine(options.DataFolder, path)))
            .Where(log => log is { Exists: true, Length: > 0 })
            .DistinctBy(log => log.FullName);

    private static string Read(string path, long offset)
    {
        if (!File.Exists(path))
        {
            return "";
        }
        try
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            file.Position = Math.Max(offset, file.Length - MostBytes);
            using var reader = new StreamReader(file);
            return reader.ReadToEnd();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            return "";
        }
    }

    // Clients that connect during the start get "the database system is ...".
    [GeneratedRegex(
        @"((?:FATAL|PANIC):  (?!.*the database system is ).+)(?:\n.*?(DETAIL:  .+))?",
        RegexOptions.None,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex CausePattern { get; }
}
