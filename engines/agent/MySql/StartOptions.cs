using System.Text.Json;
using System.Text.Json.Nodes;

namespace Ham4Db.Agent.MySql;

/// <summary>Reads the options that a server starts with. The running server cannot report them after a SET GLOBAL.</summary>
internal static class StartOptions
{
    private const int MaxIncludeDepth = 10;

    /// <summary>The files that a packaged server reads, in that order.</summary>
    public static readonly string[] DefaultFiles = ["/etc/my.cnf", "/etc/mysql/my.cnf"];

    private static readonly string[] Groups = ["[mysqld]", "[server]"];
    private static readonly string[] MariaDbGroups = [.. Groups, "[mariadb]", "[mariadbd]"];

    private static readonly string[] ReplicaSide = ["rpl_semi_sync_slave_enabled", "rpl_semi_sync_replica_enabled"];

    /// <summary>Whether the option files and arguments of a process set read_only; false if that is unknown.</summary>
    public static bool AreReadOnly(int pid, string dataFolder, bool isMariaDb) =>
        OrUnknown(() => AreReadOnly(ArgumentsOf(pid), dataFolder, isMariaDb), unknown: false);

    /// <summary>The same for the command line of a process that has ended.</summary>
    public static bool AreReadOnly(IEnumerable<string> arguments, string dataFolder, bool isMariaDb) =>
        OrUnknown(() => IsPersistedReadOnly(dataFolder) ?? AreReadOnly(arguments, isMariaDb), unknown: false);

    /// <summary>The value that each option would have after a restart of a process; empty if that is unknown.</summary>
    public static Dictionary<string, string> ReadAll(int pid, string dataFolder, bool isMariaDb) =>
        OrUnknown(
            () => LastValues(ReadGiven(ArgumentsOf(pid), isMariaDb).Concat(ReadPersisted(dataFolder))),
            unknown: []
        );

    /// <summary>The value that each option would have without one of the files; empty if that is unknown.</summary>
    public static Dictionary<string, string> ReadFiles(bool isMariaDb, string except) =>
        OrUnknown(
            () =>
                LastValues(
                    DefaultFiles
                        .Where(File.Exists)
                        .SelectMany(file => Read(file, isMariaDb ? MariaDbGroups : Groups, depth: 0, except))
                ),
            unknown: []
        );

    /// <summary>Whether a line opens a group that some version of the server reads.</summary>
    public static bool IsServerGroup(string line) =>
        MariaDbGroups.Contains(
            line.Split('-') is [var name, [>= '0' and <= '9', ..]] ? $"{name}]" : line,
            StringComparer.OrdinalIgnoreCase
        );

    internal static bool AreReadOnly(IEnumerable<string> arguments, bool isMariaDb) =>
        LastValues(ReadGiven(arguments, isMariaDb))
            .Any(option => option.Key is "read_only" or "super_read_only" && IsOn(option.Value));

    /// <summary>Whether the result of <see cref="ReadAll"/> makes a replica acknowledge commits.</summary>
    public static bool Acknowledge(IReadOnlyDictionary<string, string> options) =>
        ReplicaSide.Any(name => IsOn(options.GetValueOrDefault(name, "")));

    private static bool IsOn(string value) => value.ToUpperInvariant() is "ON" or "1" or "TRUE";

    private static T OrUnknown<T>(Func<T> read, T unknown)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            return unknown;
        }
    }

    private static string[] ArgumentsOf(int pid) => File.ReadAllText($"/proc/{pid}/cmdline").Split('\0');

    private static Dictionary<string, string> LastValues(IEnumerable<(string Name, string Value)> options) =>
        options.GroupBy(option => option.Name).ToDictionary(values => values.Key, values => values.Last().Value);

    private static IEnumerable<(string Name, string Value)> ReadGiven(IEnumerable<string> arguments, bool isMariaDb)
    {
        var given = arguments
            .Where(word => word.StartsWith("--", StringComparison.Ordinal))
            .Select(word => Parse(word[2..]))
            .ToList();
        var named = given.ToLookup(option => option.Name, option => option.Value);
        var files =
            named.Contains("defaults_file") || named.Contains("no_defaults")
                ? named["defaults_file"]
                : DefaultFiles.Where(File.Exists).Concat(named["defaults_extra_file"]);
        return files.SelectMany(file => Read(file, isMariaDb ? MariaDbGroups : Groups, depth: 0)).Concat(given);
    }

    private static bool? IsPersistedReadOnly(string dataFolder)
    {
        var settings = ReadPersisted(dataFolder)
            .Where(setting => setting.Name is "read_only" or "super_read_only")
            .ToList();
        return settings.Count == 0 ? null : settings.TrueForAll(setting => setting.Value is "ON" or "1");
    }

    // SET PERSIST overrides the option files.
    private static IEnumerable<(string Name, string Value)> ReadPersisted(string dataFolder)
    {
        var path = Path.Combine(dataFolder, "mysqld-auto.cnf");
        var sections = File.Exists(path) ? JsonNode.Parse(File.ReadAllText(path)) as JsonObject : null;
        return (sections ?? [])
            .Select(section => section.Value)
            .OfType<JsonObject>()
            .SelectMany(section => section)
            .Select(setting => (setting.Key, $"{(setting.Value as JsonObject)?["Value"]}"));
    }

    private static List<(string Name, string Value)> Read(string file, string[] groups, int depth, string except = "")
    {
        List<(string Name, string Value)> options = [];
        var isServerGroup = false;
        foreach (var line in File.ReadLines(file).Select(line => line.Split('#')[0].Trim()))
        {
            if (line.StartsWith('['))
            {
                isServerGroup = groups.Contains(line, StringComparer.OrdinalIgnoreCase);
            }
            else if (
                depth < MaxIncludeDepth
                && line.Split(' ', 2, StringSplitOptions.TrimEntries) is [['!', ..] directive, var path]
            )
            {
                var included = directive == "!includedir" ? Directory.GetFiles(path, "*.cnf") : [path];
                options.AddRange(
                    included
                        .Where(other => other != except)
                        .Order(StringComparer.Ordinal)
                        .SelectMany(other => Read(other, groups, depth + 1, except))
                );
            }
            else if (isServerGroup)
            {
                options.Add(Parse(line));
            }
        }
        return options;
    }

    /// <summary>An option's name with underscores and without its prefix, and its value.</summary>
    public static (string Name, string Value) Parse(string option)
    {
        var parts = option.Split('=', 2, StringSplitOptions.TrimEntries);
        var name = parts[0].Replace('-', '_').Replace("loose_", "", StringComparison.Ordinal);
        return name.Split('_', 2) is ["skip" or "disable", var negated]
            ? (negated, "OFF")
            : (name, parts is [_, var value] ? value.Trim('"', '\'') : "ON");
    }
}
