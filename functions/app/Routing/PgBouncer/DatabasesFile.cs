using System.Text;
using System.Text.RegularExpressions;

namespace Ham4Db.Functions.Routing.PgBouncer;

/// <summary>Rewrites the host and port of entries in PgBouncer's <c>[databases]</c> section.</summary>
internal static partial class DatabasesFile
{
    // Several clusters may share a file.
    private static readonly Lock Writing = new();

    [GeneratedRegex(@"\s*(?<name>\w+)\s*=\s*(?:'(?:[^']|'')*'|\S*)", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Setting { get; }

    public static void Point(string path, IReadOnlyList<string> databases, InstanceKey primary)
    {
        lock (Writing)
        {
            path = File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;
            var lines = Rewrite(File.ReadAllLines(path), databases, primary);
            var next = $"{path}.{Environment.ProcessId}.new";

            // The copy has the original's permissions, and the rename never shows PgBouncer half a file.
            File.Copy(path, next, overwrite: true);
            using (var file = new FileStream(next, FileMode.Truncate))
            {
                file.Write(Encoding.UTF8.GetBytes(string.Join('\n', lines) + "\n"));
                file.Flush(flushToDisk: true);
            }

            File.Move(next, path, overwrite: true);
        }
    }

    public static IEnumerable<string> Rewrite(string[] lines, IReadOnlyList<string> databases, InstanceKey primary)
    {
        var isInSection = true;
        foreach (var line in lines)
        {
            if (line.TrimStart().StartsWith('['))
            {
                isInSection = line.TrimStart().StartsWith("[databases]", StringComparison.Ordinal);
            }

            if (
                isInSection
                && line.Split('=', 2) is [var name, var settings]
                && databases.Contains(name.Trim().Trim('"'))
            )
            {
                var rest = Setting.Replace(settings, match =>
                    match.Groups["name"].Value is "host" or "port" ? "" : match.Value
                );
                yield return $"{name}= host={primary.Host} port={primary.Port} {rest.Trim()}".TrimEnd();
            }
            else
            {
                yield return line;
            }
        }
    }
}
