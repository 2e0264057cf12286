namespace Ham4Db.Engines.MySql.Probing;

/// <summary>MariaDB's positions: one <c>domain-server-sequence</c> for each domain.</summary>
internal static class MariaDbGtid
{
    /// <summary>
    /// The furthest position of each domain in any of <paramref name="positions"/>. gtid_slave_pos alone lacks what a primary wrote itself,
    /// gtid_binlog_pos what a replica without log_slave_updates applied, gtid_current_pos what was logged under another server_id.
    /// On equal sequence numbers the earlier argument wins.
    /// </summary>
    public static string Union(params IEnumerable<string?> positions)
    {
        SortedDictionary<ulong, (ulong Sequence, string Text)> furthest = [];
        foreach (var text in positions.SelectMany(Split))
        {
            var parts = text.Split('-');
            if (
                parts.Length != 3
                || !ulong.TryParse(parts[0], out var domain)
                || !ulong.TryParse(parts[1], out _)
                || !ulong.TryParse(parts[2], out var sequence)
            )
            {
                continue;
            }
            if (!furthest.TryGetValue(domain, out var known) || sequence > known.Sequence)
            {
                furthest[domain] = (sequence, text);
            }
        }

        return string.Join(',', furthest.Values.Select(value => value.Text));
    }

    /// <summary>
    /// The position of a server without a source that logs everything that it applies. In a domain that it wrote last,
    /// a higher gtid_slave_pos is left over from before a RESET MASTER, and no replica can ever reach it.
    /// </summary>
    public static string OfPrimary(string? server, string? logged, string? replicated)
    {
        var own = Split(logged)
            .Select(gtid => gtid.Split('-'))
            .Where(parts => parts is [_, var origin, _] && origin == server);
        var domains = own.Select(parts => parts[0]).ToList();
        return Union([logged, .. Split(replicated).Where(gtid => !domains.Contains(gtid.Split('-')[0]))]);
    }

    /// <summary>What a server wrote itself and no more has: the last of its transactions in each domain that another server's gtid_binlog_state tells and that is past its own position.</summary>
    public static string LostOf(string? server, string position, string? state) =>
        string.Join(
            ',',
            Split(state)
                .Where(gtid => gtid.Split('-') is [_, var origin, _] && origin == server && !IsReached(gtid, position))
        );

    /// <summary>
    /// What is still to come of <paramref name="wanted"/>. What a server wrote itself as a primary is in <paramref name="logged"/> alone: functions that wait look
    /// at gtid_slave_pos and would wait for ever.
    /// </summary>
    public static string WithoutOwn(string wanted, string? server, string? logged) =>
        string.Join(
            ',',
            Split(wanted)
                .Where(gtid => !(gtid.Split('-') is [_, var origin, _] && origin == server && IsReached(gtid, logged)))
        );

    /// <summary>The position just before the GTID in an event's description. Its server ID is only an assumption.</summary>
    public static string Before(string? description) =>
        Union(description).Split('-') is [var domain, var server, var last] && Sequence(last) > 1
            ? $"{domain}-{server}-{Sequence(last) - 1}"
            : "";

    private static bool IsReached(string gtid, string? position)
    {
        var (domain, sequence) = (gtid.Split('-')[0], Sequence(gtid));
        return Split(position).Any(reached => reached.Split('-')[0] == domain && Sequence(reached) >= sequence);
    }

    private static ulong Sequence(string gtid) => ulong.TryParse(gtid.Split('-')[^1], out var sequence) ? sequence : 0;

    private static IEnumerable<string> Split(string? position) =>
        (position ?? "").Split(
            [',', '[', ']', '\n', '\r', ' '],
            StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries
        );
}
