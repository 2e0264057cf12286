namespace Ham4Db.Functions.Fleet;

/// <summary>The answer to an agent's request for its server's write lease.</summary>
/// <param name="Verdict">Whether this manager renews the lease.</param>
/// <param name="Replicas">The direct replicas that have agents.</param>
/// <param name="Members">The size of the cluster if this manager answers from a shared store, and 0 otherwise.</param>
internal sealed record LeaseTerms(LeaseVerdict Verdict, IReadOnlyList<LeaseReplica> Replicas, int Members = 0)
{
    /// <summary>This manager withholds the lease only because it has no store. The lease holds if no manager opposes it.</summary>
    public bool IsUnopposed { get; init; }

    /// <summary>A majority of the agents knows of no failover either, so a witness that has restarted may count again.</summary>
    public bool HasCurrentTerm { get; init; }

    /// <summary>A site can be promoted without the knowledge of the primary's witnesses.</summary>
    public bool HasStandbySite { get; init; }

    /// <summary>This manager reaches no server of a standby site, and so would not learn of its promotion.</summary>
    public bool HasSilentSite { get; init; }

    /// <summary>The witnesses that a failover can rely on: none if these terms let the agent drop any of them.</summary>
    public string KeptOf(IReadOnlyList<string> witnesses)
    {
        var counted = Replicas.Where(replica => replica.Counts).Select(replica => replica.Name);
        var areKept = Verdict == LeaseVerdict.Withheld || !witnesses.Except(counted).Any();
        return areKept ? string.Join(' ', witnesses) : "";
    }
}

/// <summary>A replica whose agent can renew its primary's write lease.</summary>
/// <param name="Name">The replica.</param>
/// <param name="Agent">The host and HTTP port of its agent.</param>
/// <param name="Counts">The promotion gate counts it, and its agent sends heartbeats.</param>
/// <param name="ConfirmedMillisecondsAgo">When this manager last saw it connected to the primary; null if it has not looked.</param>
internal sealed record LeaseReplica(string Name, string Agent, bool Counts, double? ConfirmedMillisecondsAgo = null);

/// <summary>A manager's decision about a write lease.</summary>
internal enum LeaseVerdict
{
    /// <summary>A failover is running, or may be.</summary>
    Withheld,

    /// <summary>The server is the primary.</summary>
    Granted,

    /// <summary>The server has a successor.</summary>
    Replaced,

    /// <summary>The server is a replica, or unknown.</summary>
    NotPrimary,
}
