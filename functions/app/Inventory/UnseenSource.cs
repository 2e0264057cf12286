using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.State.Clusters;

namespace Ham4Db.Functions.Inventory;

/// <summary>
/// The member that represents a source that this manager has never reached: the manager was started for the first time after it had died. Its replicas name it and
/// cannot reach it, and without it they would be three clusters with nothing wrong.
/// </summary>
public static class UnseenSource
{
    /// <summary>Makes it of what its replica says.</summary>
    /// <param name="neighbour">The source and its replica.</param>
    /// <param name="options">Configuration: of an instance that it names it is known that it belongs here.</param>
    /// <param name="now">The time (UTC).</param>
    public static ClusterMember Of(Neighbour neighbour, Ham4DbOptions options, DateTimeOffset now)
    {
        var (replica, channel) = (neighbour.NamedBy, neighbour.NamedBy.Replication!);
        return new ClusterMember
        {
            Snapshot = new InstanceSnapshot
            {
                Key = neighbour.Key,
                SeenAt = now,
                ServerId = channel.SourceServerId,
                ServerNumber = channel.SourceServerNumber,
                Flavor = replica.Flavor,
                Version = replica.Version,
                LogBin = true,
                // Its data center is unknown, and must not forbid the promotion of one of its replicas.
                DataCenter = replica.DataCenter,
                Region = replica.Region,
                Environment = replica.Environment,
            },
            IsLastCheckValid = false,
            LastChecked = now,
            LastCheckError = $"The server has never responded to Ham4Db; {replica.Key} names it as its source.",
            IsUnseen = true,
            IsExpected = options.DiscoverySeeds.Any(seed =>
                DiscoverySeed.TryParse(seed, options.DefaultInstancePort, out var key) && key == neighbour.Key
            ),
        };
    }

    /// <summary>Makes it of a demotion that the agents have kept. It had at least what its successor took over.</summary>
    public static ClusterMember Of(DemotedInstance demotion, InstanceSnapshot sibling, DateTimeOffset now) =>
        new()
        {
            Snapshot = new InstanceSnapshot
            {
                Key = demotion.Key,
                SeenAt = demotion.At,
                Flavor = sibling.Flavor,
                Version = sibling.Version,
                LogBin = true,
                GtidKind = sibling.GtidKind,
                ExecutedGtidSet = demotion.PromotedAt,
            },
            IsLastCheckValid = false,
            LastChecked = now,
            LastCheckError = "The former primary has not responded to this manager.",
            IsUnseen = true,
            IsExpected = true,
        };
}
