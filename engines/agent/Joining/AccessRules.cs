namespace Ham4Db.Agent.Joining;

/// <summary>Ham4Db's part of <c>pg_hba.conf</c>, in which the first matching line decides.</summary>
internal static class AccessRules
{
    private const string Begin = "# Begin of Ham4Db's lines, which it replaces";
    private const string End = "# End of Ham4Db's lines";
    private const string BeginChosen = "# Begin of the lines that 'ham4db set' replaces";
    private const string EndChosen = "# End of the lines that 'ham4db set' replaces";
    private const string Managers = "ham4db_manager_a,ham4db_manager_b";
    private const string Replicas = "ham4db_replica_a,ham4db_replica_b";

    private static readonly string[] Loopback = ["127.0.0.1/32", "127.0.0.1", "::1/128", "localhost"];

    /// <summary>The lines that are neither Ham4Db's own, nor chosen, nor comments.</summary>
    public static IEnumerable<string> RulesIn(string text) =>
        Without(WithoutOwn(text), BeginChosen, EndChosen).Where(line => line.Trim() is [not '#', ..]);

    /// <summary>Whether a setup has written Ham4Db's lines into the file.</summary>
    public static bool HasOwn(string text) => text.Contains(Begin, StringComparison.Ordinal);

    /// <summary>The file with the chosen rules behind Ham4Db's own, which none of them can then lock out.</summary>
    public static string WithChosen(string text, IReadOnlyList<string> rules)
    {
        var lines = Without(text.Split('\n'), BeginChosen, EndChosen);
        var place = Array.IndexOf(lines, End) + 1;
        string[] chosen = rules.Count == 0 ? [] : [BeginChosen, .. rules, EndChosen];
        return string.Join('\n', [.. lines[..place], .. chosen, .. lines[place..]]);
    }

    /// <summary>The file with the lines for Ham4Db's roles in front. They decide nothing for any other role.</summary>
    /// <param name="text">The present file.</param>
    /// <param name="installs">A file without a rule for other hosts gets one, so that applications can connect.</param>
    public static string Admit(string text, bool installs)
    {
        string[] own =
        [
            Begin,
            $"local all {Managers} scram-sha-256",
            $"host all {Managers},{Replicas} all scram-sha-256",
            $"host replication {Replicas} all scram-sha-256",
            "host ham4db_store ham4db_store all scram-sha-256",
            End,
        ];
        var applications = installs && !RulesIn(text).Any(IsForOtherHosts) ? "hostssl all all all scram-sha-256\n" : "";
        return $"{string.Join('\n', own.Concat(WithoutOwn(text))).TrimEnd()}\n{applications}";
    }

    private static string[] WithoutOwn(string text) => Without(text.Split('\n'), Begin, End);

    private static string[] Without(string[] lines, string first, string last)
    {
        var begin = Array.IndexOf(lines, first);
        var end = Array.IndexOf(lines, last);
        return begin < 0 || end < begin ? lines : [.. lines[..begin], .. lines[(end + 1)..]];
    }

    private static bool IsForOtherHosts(string rule)
    {
        var words = rule.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        return words[0] != "local" && !Loopback.Contains(words.ElementAtOrDefault(3));
    }
}
