namespace Ham4Db.Agent.Fencing;

/// <summary>A manager's answer to a request for the write lease.</summary>
/// <param name="Verdict">One of the constants. Any other word withholds the lease.</param>
/// <param name="Replicas">The server's direct replicas that have agents.</param>
/// <param name="Members">The size of the cluster if the manager answers from a shared store, and 0 otherwise.</param>
/// <param name="IsUnopposed">The manager knows of no failover, but cannot speak for the others without its store.</param>
/// <param name="HasStandbySite">A site can be promoted without the knowledge of this server's witnesses.</param>
/// <param name="HasSilentSite">The manager reaches no server of a standby site.</param>
/// <param name="HasCurrentTerm">A manager without its store knows of no failover, and neither does a majority of the agents.</param>
internal sealed record LeaseTerms(
    string? Verdict,
    IReadOnlyList<LeaseReplica>? Replicas = null,
    int Members = 0,
    bool IsUnopposed = false,
    bool HasStandbySite = false,
    bool HasSilentSite = false,
    bool HasCurrentTerm = false
)
{
    public const string Granted = "granted";
    public const string Withheld = "withheld";
    public const string Replaced = "replaced";
    public const string NotPrimary = "notPrimary";
}

/// <summary>A replica that can become a witness.</summary>
/// <param name="Name">The managers' name for it.</param>
/// <param name="Agent">The host and HTTP port of its agent.</param>
/// <param name="Counts">The promotion gate counts it, and its agent sends heartbeats.</param>
/// <param name="ConfirmedMillisecondsAgo">When the manager last saw it connected to this server; null if it has not looked.</param>
internal sealed record LeaseReplica(string Name, string Agent, bool Counts, double? ConfirmedMillisecondsAgo = null);
