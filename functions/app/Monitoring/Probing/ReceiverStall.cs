namespace Ham4Db.Functions.Monitoring;

/// <summary>Notices a replica that receives nothing while its source writes, whatever its receiver says of itself.</summary>
public sealed class ReceiverStall
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private Standstill? _first;

    /// <summary>Records a probe of the replica, and returns whether its receiver has stalled.</summary>
    /// <param name="replica">The replica's new snapshot.</param>
    /// <param name="source">The last snapshot of its source; null if the source is unknown.</param>
    /// <param name="now">The monotonic time.</param>
    public bool Note(InstanceSnapshot replica, InstanceSnapshot? source, DateTimeOffset now)
    {
        if (source is null || replica.Replication is not { } channel || !IsBehind(channel, source.BinlogPosition))
        {
            _first = null;
            return false;
        }

        var first =
            _first is { } known && known.Read == channel.Read
                ? known
                : new Standstill(channel.Read, source.BinlogPosition, now);
        _first = first;

        // The binary log of an idle source can end with events that are never sent. PostgreSQL sends all flushed WAL.
        var isDue = first.Written != source.BinlogPosition || source.Key.Engine == DatabaseEngine.PostgreSql;
        return isDue && now - first.Since >= Patience;
    }

    // A standby that has restarted reports the start of its segment as received, until its source writes again.
    private static bool IsBehind(ReplicationStatus channel, BinlogCoordinates written) =>
        !written.IsEmpty
        && !channel.Read.IsEmpty
        && (
            channel.UsesWal
                ? Math.Max(channel.Read.Position, channel.Executed.Position) < written.Position
                : channel.Read.CompareTo(written) < 0
        );

    private sealed record Standstill(BinlogCoordinates Read, BinlogCoordinates Written, DateTimeOffset Since);
}
