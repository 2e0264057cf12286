using System.Globalization;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Publishing;

/// <summary>Finds the settings of a ProxySQL that work against a change of primary.</summary>
internal static class ProxySqlSetup
{
    /// <param name="admin">The hostgroups.</param>
    /// <param name="listedNodes">How many ProxySQL nodes the configuration lists for them.</param>
    /// <param name="countAsync">Counts the rows of a query.</param>
    public static async Task<RouterSetup> InspectAsync(
        ProxySqlAdmin admin,
        int listedNodes,
        Func<string, Task<int>> countAsync
    )
    {
        var own = string.Create(CultureInfo.InvariantCulture, $"({admin.WriterHostgroup}, {admin.ReaderHostgroup})");
        var monitored = await countAsync(
            $"SELECT 1 FROM runtime_mysql_replication_hostgroups WHERE writer_hostgroup IN {own} OR reader_hostgroup IN {own}"
        );
        var nodes = await countAsync("SELECT 1 FROM runtime_proxysql_servers");
        var others = $"WHERE hostgroup_id NOT IN {own} AND status <> 'OFFLINE_HARD'";
        var staged = await countAsync(
            $"SELECT hostgroup_id, hostname, port, weight FROM mysql_servers {others} EXCEPT SELECT hostgroup_id, hostname, port, weight FROM runtime_mysql_servers {others}"
        );
        var delays = await countAsync(
            "SELECT 1 FROM global_variables WHERE variable_name = 'mysql-auto_increment_delay_multiplex' AND variable_value <> '0'"
        );

        List<string> warnings = [];
        if (nodes > listedNodes)
        {
            warnings.Add(
                $"its cluster has {nodes} nodes and ProxySQLAdmins lists {listedNodes}, so the others follow a new primary several seconds late"
            );
        }

        if (staged > 0)
        {
            warnings.Add(
                "mysql_servers has rows of other hostgroups that are not loaded, and the next update loads and saves them"
            );
        }

        if (delays > 0)
        {
            warnings.Add(
                "mysql-auto_increment_delay_multiplex is not 0, so clients that have just inserted a row get errors in a switchover"
            );
        }

        return new(
            monitored > 0
                ? "its hostgroups are in mysql_replication_hostgroups, so its monitor can undo a change of primary"
                : null,
            warnings
        );
    }
}
