namespace Ham4Db.Core.Model;

/// <summary>Matches the replication clients that a source reported with the replicas that are known to follow it.</summary>
/// <param name="source">The source's last snapshot.</param>
/// <param name="replicas">All of its known direct replicas, reachable or not.</param>
public sealed class ReportedClients(InstanceSnapshot source, IReadOnlyList<ClusterMember> replicas)
{
    /// <summary>
    /// Whether the source reported that <paramref name="replica"/> is not connected: its list is complete, and no
    /// client in it could be that replica.
    /// </summary>
    public bool IsGone(ClusterMember replica) =>
        source.ReplicationClients is { } clients && !clients.Any(client => MayBe(client, replica));

    /// <summary>The replicas that <paramref name="client"/> identifies itself as; several if they share a name.</summary>
    public IReadOnlyList<ClusterMember> Identify(ReplicationClient client)
    {
        var named = replicas.Where(client.Is).ToList();
        if (named.Count == 0)
        {
            named.AddRange(replicas.Where(replica => TermLinkNames.MayName(client.Name, replica.Key)));
        }

        var atHost = named.FindAll(replica => replica.Key.Host == client.Host);
        return atHost.Count > 0 ? atHost : named;
    }

    bool MayBe(ReplicationClient client, ClusterMember replica)
    {
        if (client.ServerNumber != 0)
        {
            return client.Is(replica) || replica.Snapshot.ServerNumber == 0;
        }

        var identified = Identify(client);
        return identified.Count > 0 ? identified.Any(known => known.Key == replica.Key) : !client.IsTool;
    }
}
