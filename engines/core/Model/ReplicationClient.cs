namespace Ham4Db.Core.Model;

/// <summary>
/// A connection over which a source sends its log, as the source reports it. The client may be a member of the cluster
/// or something else, such as a backup tool.
/// </summary>
public sealed record ReplicationClient
{
    /// <summary>The client's numeric server_id (MySQL, MariaDB); 0 when the source does not report one.</summary>
    public long ServerNumber { get; init; }

    /// <summary>The address at which the client would serve; null when the source's report gives none.</summary>
    public InstanceKey? Address { get; init; }

    /// <summary>Whether this client is <paramref name="member"/>. False means "not known to be".</summary>
    public bool Is(ClusterMember member) =>
        ServerNumber != 0 ? ServerNumber == member.Snapshot.ServerNumber : Address == member.Key;
}
