using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;

namespace Ham4Db.Core.Rebuilding;

/// <summary>
/// A replica skips the transactions with its own server_id, so a former primary fetches them under another one. A restart
/// ends that, and the position of a MariaDB server does not show the gap. Pure.
/// </summary>
public static class OwnFetch
{
    /// <summary>The server's last own transaction in each domain, if its copy is older; empty on other engines.</summary>
    public static string FindMissing(InstanceSnapshot copy, InstanceSnapshot primary)
    {
        if (copy is not { GtidKind: GtidKind.MariaDb, IsReplica: false, LogBin: true, LogReplicaUpdates: true })
        {
            return "";
        }

        var held = MariaDbGtidSet.Parse(copy.ExecutedGtidSet);
        var missing = Split(primary.BinlogState)
            .Where(gtid => gtid.Contains($"-{copy.ServerNumber}-", StringComparison.Ordinal))
            .Where(gtid => !held.HasAtLeast(MariaDbGtidSet.Parse(gtid)));
        return string.Join(',', missing);
    }

    /// <summary>Whether the server has passed one of those transactions without logging it.</summary>
    public static bool HasSkipped(InstanceSnapshot server, string missing) =>
        Split(missing)
            .Except(Split(server.BinlogState))
            .Any(gtid => MariaDbGtidSet.Parse(server.ExecutedGtidSet).HasAtLeast(MariaDbGtidSet.Parse(gtid)));

    private static string[] Split(string gtids) =>
        gtids.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
}
