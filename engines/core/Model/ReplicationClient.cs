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

    /// <summary>Its application_name (PostgreSQL), which several clients may share; empty elsewhere.</summary>
    public string Name { get; init; } = "";

    /// <summary>The IP address that it connects from (PostgreSQL); empty for a Unix socket and elsewhere.</summary>
    public string Host { get; init; } = "";

    /// <summary>It is known not to be a standby: a subscriber or a program such as pg_receivewal.</summary>
    public bool IsTool { get; init; }

    /// <summary>
    /// Commits wait for it, or would if another client left (PostgreSQL). Other engines report only how many clients
    /// acknowledge: <see cref="SemiSyncStatus.ConnectedReplicas"/>.
    /// </summary>
    public bool Acknowledges { get; init; }

    /// <summary>
    /// Whether this client is <paramref name="member"/>. False means "not known to be". A name that several standbys
    /// share matches all of them; <see cref="ReportedClients"/> tells those apart where it can.
    /// </summary>
    public bool Is(ClusterMember member)
    {
        if (ServerNumber != 0)
        {
            var own = member.Snapshot.ServerNumber;
            return ServerNumber == own || ServerNumber == InstanceSnapshot.StandInFor(own);
        }

        return Address == member.Key || (Name.Length > 0 && Name == member.Snapshot.SemiSync.StandbyName);
    }
}
