using System.Text;
using System.Text.RegularExpressions;

namespace Ham4Db.Agent.PostgreSql;

/// <summary>Reads and changes a server's configuration files without starting a program, because clients may be waiting.</summary>
/// <param name="dataFolder">The data directory.</param>
/// <param name="mainFile">The path of postgresql.conf; null if it is in the data directory.</param>
internal sealed partial class SettingFiles(string dataFolder, string? mainFile)
{
    public const string Automatic = "postgresql.auto.conf";

    private const int DeepestInclude = 10;

    private static readonly Dictionary<string, string> NoTarget = new()
    {
        ["recovery_target"] = "",
        ["recovery_target_lsn"] = "",
        ["recovery_target_name"] = "",
        ["recovery_target_time"] = "",
        ["recovery_target_xid"] = "",
        ["recovery_target_timeline"] = "latest",
    };

    /// <summary>Whether recovery would end at a target.</summary>
    public bool HasRecoveryTarget =>
        Read().Any(setting => setting.Value.Length > 0 && NoTarget.GetValueOrDefault(setting.Key) is "");

    private string MainPath => mainFile ?? Path.Combine(dataFolder, "postgresql.conf");

    private string AutomaticPath => Path.Combine(dataFolder, Automatic);

    /// <summary>The last value of each setting that the files mention.</summary>
    public Dictionary<string, string> Read() => ReadFiles(MainPath, AutomaticPath);

    /// <summary>The same without what ALTER SYSTEM has set.</summary>
    public Dictionary<string, string> ReadMain() => ReadFiles(MainPath);

    /// <summary>Only what ALTER SYSTEM has set.</summary>
    public Dictionary<string, string> ReadAutomatic() => ReadFiles(AutomaticPath);

    public static bool Sets(string line, string name) =>
        LinePattern.Match(line).Groups["name"].Value.Equals(name, StringComparison.OrdinalIgnoreCase);

    public static string LineOf(string name, string value) =>
        $"{name} = {PostgreSqlServer.Quote(value.Replace(@"\", @"\\", StringComparison.Ordinal))}";

    /// <summary>Makes the server start as a standby, and stay one.</summary>
    public void MarkStandby(StandbyFence? fence = null)
    {
        DurableFile.Write(StandbyFence.PathIn(dataFolder), fence?.Content ?? []);
        ClearRecoveryTarget();
    }

    /// <summary>
    /// A primary ignores the target of a past point-in-time recovery, but a standby stops or promotes itself there.
    /// Only targets that are set are overridden, because an override also hides a later line in postgresql.conf.
    /// </summary>
    public void ClearRecoveryTarget()
    {
        var settings = Read();
        Dictionary<string, string?> changes = [];
        foreach (var (name, value) in NoTarget)
        {
            if (settings.GetValueOrDefault(name, value) != value)
            {
                changes[name] = value;
            }
        }

        if (changes.Count > 0)
        {
            Set(changes);
        }
    }

    /// <summary>Does what ALTER SYSTEM does. Null resets a setting.</summary>
    public void Set(Dictionary<string, string?> settings)
    {
        var exists = File.Exists(AutomaticPath);
        // Latin-1 preserves the bytes of the other lines, whatever their encoding is.
        var lines = exists ? File.ReadAllLines(AutomaticPath, Encoding.Latin1) : [];
        var others = lines.Where(line => !settings.Keys.Any(name => Sets(line, name))).Select(line => line + "\n");
        var added = settings
            .Where(setting => setting.Value is not null)
            .Select(setting => LineOf(setting.Key, setting.Value!) + "\n");
        DurableFile.Write(
            AutomaticPath,
            [.. Encoding.Latin1.GetBytes(string.Concat(others)), .. Encoding.UTF8.GetBytes(string.Concat(added))],
            exists ? File.GetUnixFileMode(AutomaticPath) : DurableFile.Private
        );
    }

    private static Dictionary<string, string> ReadFiles(params string[] files)
    {
        Dictionary<string, string> settings = new(StringComparer.OrdinalIgnoreCase);
        foreach (var file in files)
        {
            ReadInto(settings, file, depth: 0);
        }

        return settings;
    }

    private static void ReadInto(Dictionary<string, string> settings, string file, int depth)
    {
        if (depth > DeepestInclude)
        {
            return;
        }

        foreach (var line in ReadLines(file).Select(text => LinePattern.Match(text)).Where(match => match.Success))
        {
            var name = line.Groups["name"].Value;
            var value = EscapePattern.Replace(line.Groups["value"].Value, "$1");
            settings[name] = value;
            foreach (var included in FindIncluded(name, Path.Combine(Path.GetDirectoryName(file)!, value)))
            {
                ReadInto(settings, included, depth + 1);
            }
        }
    }

    private static string[] ReadLines(string file)
    {
        try
        {
            return File.ReadAllLines(file);
        }
        catch (Exception e)
            when (e is FileNotFoundException or DirectoryNotFoundException or UnauthorizedAccessException)
        {
            // PostgreSQL either skips this file too, or does not start.
            return [];
        }
    }

    private static IEnumerable<string> FindIncluded(string directive, string path) =>
        directive.ToUpperInvariant() switch
        {
            "INCLUDE" or "INCLUDE_IF_EXISTS" => [path],
            "INCLUDE_DIR" when Directory.Exists(path) => Directory
                .GetFiles(path, "*.conf", new EnumerationOptions())
                .Order(StringComparer.Ordinal),
            _ => [],
        };

    [GeneratedRegex(
        @"^\s*(?<name>(?>[\w.]+))\s*=?\s*(?:'(?<value>(?:[^'\\]|\\.|'')*)'|(?<value>[^\s#]+))",
        RegexOptions.None,
        matchTimeoutMilliseconds: 5000
    )]
    private static partial Regex LinePattern { get; }

    [GeneratedRegex(@"['\\](.)", RegexOptions.None, matchTimeoutMilliseconds: 5000)]
    private static partial Regex EscapePattern { get; }
}
