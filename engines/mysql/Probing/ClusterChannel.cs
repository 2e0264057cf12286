using Ham4Db.Core.Model;

namespace Ham4Db.Engines.MySql.Probing;

/// <summary>Finds the one channel that probes report as the instance's replication and that sessions change.</summary>
internal static class ClusterChannel
{
    /// <summary>That channel; null if the instance has none.</summary>
    public static ValueTask<ReplicationStatus?> FindAsync(
        MySqlEngineOptions options,
        InstanceKey key,
        List<ReplicationStatus> channels,
        CancellationToken cancellationToken
    )
    {
        if (channels.Find(channel => channel.Source.Host == ChannelReader.NoSource) is { } leftByPromotion)
        {
            return new(leftByPromotion);
        }

        return channels.Count > 0 && options.ChooseChannel is { } choose
            ? choose(key, channels, cancellationToken)
            : new(channels.Find(channel => channel.Channel.Length == 0));
    }
}
