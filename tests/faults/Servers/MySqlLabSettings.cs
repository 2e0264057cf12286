using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Servers;

/// <summary>A round's settings in the words of the servers' configuration.</summary>
internal static class MySqlLabSettings
{
    private const int ForEver = 3_600_000;

    /// <param name="round">The round.</param>
    /// <param name="logFolder">Where the first primary's binary log lies; null for its data folder.</param>
    public static TopologyOptions Of(Round round, IReadOnlyList<NetworkHost> hosts, string? logFolder) =>
        new()
        {
            Flavor = round.Engine == LabEngine.MariaDb ? ServerFlavor.MariaDb : ServerFlavor.MySql,
            Layout = new TopologyLayout(round.SourceOf),
            UseGtid = round.Settings.Positioning != Positioning.FileAndPosition,
            SemiSync = round.Settings.Waiting != Waiting.Nobody,
            SemiSyncTimeoutMs = round.Settings.Waiting == Waiting.OneReplicaBriefly ? 1000 : ForEver,
            Hosts = hosts,
            ExtraSettings = round
                .SourceOf.Select((_, index) => index)
                .ToDictionary(
                    index => index,
                    index => (IReadOnlyList<string>)Lines(round, index, hosts[index], logFolder)
                ),
        };

    private static List<string> Lines(Round round, int index, NetworkHost host, string? logFolder)
    {
        var (settings, isMariaDb) = (round.Settings, round.Engine == LabEngine.MariaDb);
        List<string> lines =
        [
            // Unique across the clusters of a round.
            $"server-id={host.Address.Split('.')[^1]}",
            $"sync-binlog={(settings.Syncing == Syncing.Everything ? 1 : 0)}",
            $"innodb-flush-log-at-trx-commit={(settings.Syncing == Syncing.Nothing ? 2 : 1)}",
            isMariaDb
                ? $"slave-parallel-threads={settings.Appliers}"
                : $"replica-parallel-workers={Math.Max(1, settings.Appliers)}",
        ];
        if (settings.Positioning == Positioning.OwnDomains)
        {
            lines.Add($"gtid-domain-id={(index + 1) * 10}");
        }
        if (round.Has(Trait.Compression))
        {
            lines.AddRange(
                isMariaDb
                    ? ["log-bin-compress=ON", "log-bin-compress-min-len=10"]
                    : ["binlog-transaction-compression=ON"]
            );
        }
        if (round.IsProtected)
        {
            lines.AddRange(ProtectedSettings.Of(isMariaDb ? ServerFlavor.MariaDb : ServerFlavor.MySql));
        }
        if (settings.HasJob)
        {
            lines.Add("event-scheduler=ON");
        }
        if (round.Strangers.Any(stranger => stranger.Server == index && stranger.Kind == StrangerKind.Filtered))
        {
            lines.Add("replicate-wild-ignore-table=ham4db_demo.aside%");
        }
        if (index == 0 && logFolder is not null)
        {
            lines.Add($"log-bin={logFolder}/binlog");
        }
        return lines;
    }
}
