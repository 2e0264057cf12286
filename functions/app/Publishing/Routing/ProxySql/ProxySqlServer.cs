using System.Globalization;

namespace Ham4Db.Functions.Publishing;

/// <summary>A server in a hostgroup of ProxySQL.</summary>
/// <param name="Hostgroup">The hostgroup.</param>
/// <param name="Host">Its host.</param>
/// <param name="Port">Its port.</param>
internal sealed record ProxySqlServer(int Hostgroup, string Host, int Port)
{
    // What belongs to the server itself and not to how it is used.
    private static readonly HashSet<string> Own = new(StringComparer.OrdinalIgnoreCase)
    {
        "hostgroup_id",
        "hostname",
        "port",
        "status",
        "comment",
    };

    /// <summary>How it is used: every other column of its row, such as <c>use_ssl</c> and <c>max_connections</c>.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Settings { get; init; } = [];

    /// <summary>An operator or Ham4Db has set it to <c>OFFLINE_SOFT</c>.</summary>
    public bool IsOffline { get; init; }

    /// <summary>ProxySQL avoids it after connection errors.</summary>
    public bool IsShunned { get; init; }

    public bool HasZeroWeight => Weight == 0;

    public int Weight =>
        int.TryParse(
            Settings.FirstOrDefault(setting => setting.Key == "weight").Value,
            CultureInfo.InvariantCulture,
            out var weight
        )
            ? weight
            : 1;

    /// <summary>Ham4Db did so, and may undo it.</summary>
    public bool IsSuspended { get; init; }

    /// <summary>Reads a row of <c>runtime_mysql_servers</c>, whatever columns this version has.</summary>
    public static ProxySqlServer Of(IReadOnlyDictionary<string, string> row) =>
        new(
            int.Parse(row["hostgroup_id"], CultureInfo.InvariantCulture),
            row["hostname"],
            int.Parse(row["port"], CultureInfo.InvariantCulture)
        )
        {
            IsOffline = row["status"] == "OFFLINE_SOFT",
            IsShunned = row["status"] == "SHUNNED",
            IsSuspended = row["comment"].StartsWith(ProxySqlPlan.Mark, StringComparison.Ordinal),
            Settings = [.. row.Where(column => !Own.Contains(column.Key))],
        };

    /// <summary>Whether it is in a hostgroup under an address.</summary>
    public bool Is(int hostgroup, InstanceKey key) => Hostgroup == hostgroup && Host == key.Host && Port == key.Port;
}
