using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Fleet;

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

    /// <summary>Makes it of the agents' term.</summary>
    /// <param name="key">The server.</param>
    /// <param name="held">Transactions that it is known to have had.</param>
    /// <param name="heldAt">When it had them (UTC).</param>
    /// <param name="sibling">Any member of the cluster.</param>
    /// <param name="now">The time (UTC).</param>
    public static ClusterMember Of(
        InstanceKey key,
        string held,
        DateTimeOffset heldAt,
        InstanceSnapshot sibling,
        DateTimeOffset now
    ) =>
        new()
        {
            Snapshot = new InstanceSnapshot
            {
                Key = key,
                SeenAt = heldAt,
                Flavor = sibling.Flavor,
                Version = sibling.Version,
                LogBin = true,
                GtidKind = sibling.GtidKind,
                ExecutedGtidSet = held,
            },
            IsLastCheckValid = false,
            LastChecked = now,
            LastCheckError = "The server has not responded to this manager.",
            IsUnseen = true,
            IsExpected = true,
        };

    /// <summary>An unseen member that the term names as a replica. It accepts no writes.</summary>
    public static ClusterMember AsReplicaOf(this ClusterMember unseen, InstanceKey primary, bool mayAcknowledge) =>
        unseen with
        {
            Snapshot = unseen.Snapshot with
            {
                IsReadOnly = true,
                Replication = new ReplicationStatus
                {
                    Source = primary,
                    Receiver = ReplicationThreadState.Running,
                    Applier = ReplicationThreadState.Running,
                },
                SemiSync = new()
                {
                    IsAvailable = true,
                    ReplicaEnabled = mayAcknowledge,
                    ReplicaActive = mayAcknowledge,
                },
            },
        };
}
