using System.Text;
using System.Text.RegularExpressions;

namespace Ham4Db.Functions.Publishing;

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
            path = Resolve(path);
            var lines = Rewrite(File.ReadAllLines(path), databases, primary);
            using (var file = OpenDraft(path))
            {
                file.Write(Encoding.UTF8.GetBytes(string.Join('\n', lines) + "\n"));
                file.Flush(flushToDisk: true);
            }

            // The rename never shows PgBouncer half a file.
            File.Move(DraftOf(path), path, overwrite: true);
        }
    }

    /// <summary>Why <see cref="Point"/> would fail or miss a database; null if no reason is known.</summary>
    public static string? FindObstacle(string path, IReadOnlyList<string> databases)
    {
        try
        {
            lock (Writing)
            {
                var file = Resolve(path);
                var missing = databases.Except(EntryNames(File.ReadAllLines(file))).FirstOrDefault();
                if (missing is not null)
                {
                    return $"{path} has no entry for database {missing}. Set DatabasesFile to the file that has it";
                }

                OpenDraft(file).Dispose();
                File.Delete(DraftOf(file));
                return null;
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return $"the manager cannot replace {path}: {exception.Message}";
        }
    }

    public static IEnumerable<string> Rewrite(string[] lines, IReadOnlyList<string> databases, InstanceKey primary) =>
        lines.Zip(EntryNames(lines), (line, name) => databases.Contains(name) ? PointEntry(line, primary) : line);

    private static string PointEntry(string line, InstanceKey primary)
    {
        var parts = line.Split('=', 2);
        var rest = Setting.Replace(parts[1], match =>
            match.Groups["name"].Value is "host" or "port" ? "" : match.Value
        );
        return $"{parts[0]}= host={primary.Host} port={primary.Port} {rest.Trim()}".TrimEnd();
    }

    /// <summary>For each line, the database that it defines, or null.</summary>
    private static IEnumerable<string?> EntryNames(string[] lines)
    {
        var isInSection = true;
        foreach (var line in lines)
        {
            if (line.TrimStart().StartsWith('['))
            {
                isInSection = line.TrimStart().StartsWith("[databases]", StringComparison.Ordinal);
            }

            yield return isInSection && line.Split('=', 2) is [var name, _] ? name.Trim().Trim('"') : null;
        }
    }

    private static string Resolve(string path) =>
        File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;

    private static string DraftOf(string path) => $"{path}.{Environment.ProcessId}.new";

    // A copy has the original's permissions.
    private static FileStream OpenDraft(string path)
    {
        File.Copy(path, DraftOf(path), overwrite: true);
        return new FileStream(DraftOf(path), FileMode.Truncate);
    }
}
