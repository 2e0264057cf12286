using System.Globalization;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Publishing;

/// <summary>What must be said to ProxySQL so that its hostgroups are as the cluster is. Pure.</summary>
internal static class ProxySqlPlan
{
    /// <summary>Begins the comment of a server that Ham4Db took offline. Servers that an operator took offline stay so.</summary>
    public const string Mark = "ham4db-offline:";

    private const string Load = "LOAD MYSQL SERVERS TO RUNTIME";
    private const string Save = "SAVE MYSQL SERVERS TO DISK";
    private const string IsMarked = $"comment LIKE '{Mark}%'";

    /// <summary>The statements, in order; none where nothing differs. Run twice, they end the same.</summary>
    /// <param name="admin">The hostgroups.</param>
    /// <param name="present">What is in them now.</param>
    /// <param name="primary">The primary, which is to be the only writer.</param>
    /// <param name="readers">Instances that replicate.</param>
    /// <param name="banned">Instances that must get no traffic: primaries that lost their role and have not rejoined.</param>
    /// <param name="unfit">Instances that fail the replica check. Their rows keep their settings.</param>
    /// <param name="renamed">Instances that ProxySQL knows by another name than the manager. Only a row remembers that name.</param>
    public static IReadOnlyList<string> Make(
        ProxySqlAdmin admin,
        IReadOnlyCollection<ProxySqlServer> present,
        InstanceKey primary,
        IReadOnlyList<InstanceKey> readers,
        IReadOnlyList<InstanceKey> banned,
        IReadOnlyList<InstanceKey>? unfit = null,
        IReadOnlyList<InstanceKey>? renamed = null
    )
    {
        var (writer, reader) = (admin.WriterHostgroup, admin.ReaderHostgroup);
        bool Has(int hostgroup, InstanceKey key) => present.Any(server => server.Is(hostgroup, key));
        var statements = new List<string>();
        // The writer first: until it is there nothing else helps.
        if (!Has(writer, primary))
        {
            statements.Add(
                Insert(
                    writer,
                    primary,
                    (
                        present.FirstOrDefault(server => server.Hostgroup == writer)
                        ?? present.FirstOrDefault(server => server.Is(reader, primary))
                    )?.Settings
                        ?? []
                )
            );
        }

        // A successor may be parked offline in the writer hostgroup. An OFFLINE_HARD row is not among the present ones.
        var isParked =
            present.Any(server => server.Is(writer, primary) && server.IsOffline)
            && present.Count(server => server.Hostgroup == writer) > 1;
        if (isParked || !Has(writer, primary))
        {
            var row = Row(new ProxySqlServer(writer, primary.Host, primary.Port));
            statements.Add($"UPDATE mysql_servers SET status = 'ONLINE' WHERE {row}");
        }

        statements.AddRange(
            present
                .Where(server =>
                    server.Hostgroup == writer && (server.Host != primary.Host || server.Port != primary.Port)
                )
                .Select(Delete)
        );
        var missing = readers.Where(key => key != primary && !Has(reader, key)).ToList();
        // A reader is used as its siblings are.
        var sibling = present.FirstOrDefault(server => readers.Any(key => server.Is(reader, key)))
            ?? present.FirstOrDefault(server => server.Is(reader, primary))
            ?? present.FirstOrDefault(server => server.Hostgroup == writer);
        var inherited = Inherit(sibling, present.Where(server => server.Hostgroup == reader));
        statements.AddRange(missing.Select(key => Insert(reader, key, inherited)));
        var parked = (renamed ?? [])
            .Where(key => key != primary && (banned.Contains(key) || (Has(writer, key) && !readers.Contains(key))))
            .ToList();
        statements.AddRange(
            banned
                .Except(parked)
                .Where(key => Has(reader, key))
                .Select(key => Delete(new ProxySqlServer(reader, key.Host, key.Port)))
        );
        statements.AddRange(
            parked
                .Where(key => !present.Any(server => server.Is(reader, key) && server.IsOffline))
                .SelectMany(key =>
                    (string[])[Insert(reader, key, inherited), Suspend(Row(new(reader, key.Host, key.Port)))]
                )
        );
        var replicas = present
            .Where(server => server.Hostgroup == reader && !IsAmong(server, [primary, .. banned, .. parked]))
            .ToList();
        var leaving = replicas.FindAll(server => !server.IsOffline && IsAmong(server, unfit ?? []));
        var returning = replicas.FindAll(server =>
            server is { IsOffline: true, IsSuspended: true } && IsAmong(server, readers)
        );
        statements.AddRange(leaving.Select(server => Suspend(Row(server))));
        statements.AddRange(returning.Select(server => Resume(Row(server))));

        // The primary serves reads only while no replica does.
        var serving = replicas.Count(server => !server.IsOffline) - leaving.Count + returning.Count + missing.Count;
        if (Has(reader, primary) && serving > 0)
        {
            statements.Add(Delete(new ProxySqlServer(reader, primary.Host, primary.Port)));
        }
        else if (!Has(reader, primary) && serving == 0)
        {
            statements.Add(Insert(reader, primary, inherited));
        }
        else if (present.FirstOrDefault(server => server.Is(reader, primary) && server.IsSuspended) is { } own)
        {
            statements.Add(Resume(Row(own)));
        }

        return statements.Count == 0 ? [] : [.. statements, Load, Save];
    }

    /// <summary>Lets open transactions end, while new ones wait for a writer. This is not saved to disk.</summary>
    public static IReadOnlyList<string> Hold(ProxySqlAdmin admin) => [Suspend(Writers(admin)), Load];

    public static IReadOnlyList<string> Release(ProxySqlAdmin admin) => [Resume(Writers(admin)), Load, Save];

    /// <summary>Saves a route that is in force, because a manager may have died between its load and its save.</summary>
    public static IReadOnlyList<string> Confirm() => [Save];

    /// <summary>Finds held writers in either table, because a manager may have died between an update and its load.</summary>
    public static string SelectHeld(ProxySqlAdmin admin) =>
        $"SELECT hostname FROM mysql_servers WHERE {Writers(admin)} AND {IsMarked} UNION SELECT hostname FROM runtime_mysql_servers WHERE {Writers(admin)} AND {IsMarked}";

    public static string SelectBusy(ProxySqlAdmin admin) =>
        $"SELECT srv_host FROM stats_mysql_connection_pool WHERE hostgroup = {Number(admin.WriterHostgroup)} AND ConnUsed > 0";

    /// <summary>Asks whether each server has responded to any ping in the monitor's history. A refused login counts.</summary>
    public static string SelectReached() =>
        "SELECT hostname, port, MAX(ping_error IS NULL OR ping_error LIKE '%Access denied%') AS reached FROM monitor.mysql_server_ping_log GROUP BY hostname, port";

    /// <summary>Asks what is in the hostgroups.</summary>
    public static string Select(ProxySqlAdmin admin) =>
        $"SELECT * FROM runtime_mysql_servers WHERE hostgroup_id IN ({Number(admin.WriterHostgroup)}, {Number(admin.ReaderHostgroup)}) AND status <> 'OFFLINE_HARD'";

    private static string Insert(int hostgroup, InstanceKey key, IEnumerable<KeyValuePair<string, string>> settings)
    {
        var known = settings.ToList();
        var (names, values) = (
            string.Concat(known.Select(setting => $", {setting.Key}")),
            string.Concat(known.Select(setting => $", {Quote(setting.Value)}"))
        );
        return $"INSERT OR IGNORE INTO mysql_servers (hostgroup_id, hostname, port, comment{names}) VALUES ({Number(hostgroup)}, {Quote(key.Host)}, {Number(key.Port)}, 'ham4db'{values})";
    }

    // With ProxySQL's default weight of 1, a former primary would get almost no reads beside heavier siblings.
    private static List<KeyValuePair<string, string>> Inherit(
        ProxySqlServer? sibling,
        IEnumerable<ProxySqlServer> readers
    )
    {
        var lowest = readers.Select(server => server.Weight).Where(weight => weight > 0).DefaultIfEmpty(1).Min();
        var settings = sibling?.Settings.Where(setting => setting.Key != "weight") ?? [];
        return lowest == 1 ? [.. settings] : [.. settings, new("weight", Number(lowest))];
    }

    private static bool IsAmong(ProxySqlServer server, IReadOnlyList<InstanceKey> keys) =>
        keys.Any(key => server.Is(server.Hostgroup, key));

    private static string Delete(ProxySqlServer server) => $"DELETE FROM mysql_servers WHERE {Row(server)}";

    private static string Suspend(string rows) =>
        $"UPDATE mysql_servers SET status = 'OFFLINE_SOFT', comment = '{Mark}' || replace(comment, '{Mark}', '') WHERE {rows} AND status NOT LIKE 'OFFLINE%'";

    private static string Resume(string rows) =>
        $"UPDATE mysql_servers SET status = 'ONLINE', comment = replace(comment, '{Mark}', '') WHERE {rows} AND {IsMarked}";

    private static string Writers(ProxySqlAdmin admin) => $"hostgroup_id = {Number(admin.WriterHostgroup)}";

    private static string Row(ProxySqlServer server) =>
        $"hostgroup_id = {Number(server.Hostgroup)} AND hostname = {Quote(server.Host)} AND port = {Number(server.Port)}";

    // Names of hosts come from servers. The admin interface reads SQL as SQLite does, where only the quote itself is special.
    private static string Quote(string text) => $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";

    private static string Number(int number) => number.ToString(CultureInfo.InvariantCulture);
}
