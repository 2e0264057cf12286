using Ham4Db.Core.Model;

namespace Ham4Db.Core.Health;

/// <summary>Finds the lines of a primary's pg_hba.conf that a standby lacks. Pure.</summary>
public static class AccessRuleDifferences
{
    /// <summary>The missing rules, without the options of their method, which may contain a password.</summary>
    public static List<string> FindMissing(IEnumerable<string> primary, IEnumerable<string> standby) =>
        [.. Normalize(primary).Except(Normalize(standby)).Select(Shorten)];

    /// <summary>The warning for a candidate that lacks some; null if it has them all.</summary>
    public static CheckLine? Compare(
        string cluster,
        IEnumerable<string> primary,
        InstanceKey candidate,
        IEnumerable<string> standby
    ) =>
        FindMissing(primary, standby) is [var rule, ..]
            ? new(
                CheckTopic.Settings,
                CheckStatus.Warn,
                $"A failover to {candidate} could lock applications out, because its pg_hba.conf lacks '{rule}'.",
                $"Add the line there, or on every server with: ham4db set {cluster} --add-rule LINE",
                candidate
            )
            : null;

    // Applications connect from other hosts, and Ham4Db's own lines admit its replicas.
    private static IEnumerable<string> Normalize(IEnumerable<string> rules) =>
        rules
            .Select(rule => rule.Split('#')[0].Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries))
            .Where(words => words is [not "local", not "replication", ..])
            .Select(words => string.Join(' ', words));

    private static string Shorten(string rule) =>
        VisibleText.Of(string.Join(' ', rule.Split(' ').TakeWhile(word => !word.Contains('='))));
}
