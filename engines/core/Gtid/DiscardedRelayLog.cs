using Ham4Db.Core.Model;

namespace Ham4Db.Core.Gtid;

/// <summary>
/// Remembers transactions that a replica had received and has lost. On MariaDB, <c>STOP SLAVE; START SLAVE</c> is enough
/// for that, and any replica loses them when it is restored from a backup. The source did commit them, so a successor that lacks them has lost data.
/// </summary>
public static class DiscardedRelayLog
{
    /// <summary>What the replica has lost and cannot fetch again, because it is not connected; empty for nothing.</summary>
    /// <param name="before">The replica at its previous probe.</param>
    /// <param name="now">Its new snapshot.</param>
    public static string Find(ClusterMember before, InstanceSnapshot now)
    {
        if (
            now.GtidKind == GtidKind.None
            || now.Replication is not { IsConnected: false } channel
            || before.Snapshot.Replication is not { } earlier
            || earlier.Source != channel.Source
            || channel is { UsesWal: true, DelaySeconds: > 0 }
        )
        {
            return "";
        }

        // Received WAL can end in a partial record, so only what a standby has replayed counts. A delayed standby is
        // behind that after every restart, although it has the WAL.
        var seen = channel.UsesWal ? before.Snapshot.ExecutedGtidSet : earlier.RetrievedGtidSet;
        var had = Read(seen).Union(Read(before.DiscardedGtidSet));
        var has = Read(channel.RetrievedGtidSet).Union(Read(now.ExecutedGtidSet));
        return had.Subtract(has).ToString();

        GtidSet Read(string text) =>
            GtidSet.TryParse(now.GtidKind, text, out var set) ? set : GtidSet.Empty(now.GtidKind);
    }
}
