namespace Ham4Db.Agent.Fencing;

/// <summary>The part of the write lease that survives a restart of the agent.</summary>
/// <param name="Witnesses">The replicas that renew the lease. Without any, the server needs no lease.</param>
/// <param name="WriterPid">The latest server process that was seen to be a primary.</param>
/// <param name="IsSuspended">The lease expired, and the agent suspended the server.</param>
/// <param name="IsOffered">A manager has answered with terms, so the rule for earlier managers does not apply.</param>
/// <param name="HasStandbySite">A manager has said that the cluster has a standby site.</param>
/// <param name="AwaitsManager">Witnesses cannot renew the lease; see <see cref="SiteReturn"/>.</param>
internal sealed record StoredLease(
    IReadOnlyList<Witness> Witnesses,
    int WriterPid = 0,
    bool IsSuspended = false,
    bool IsOffered = false,
    bool HasStandbySite = false,
    bool AwaitsManager = false
)
{
    /// <summary>The lease of a server that is no longer a primary.</summary>
    public StoredLease Release() => this with { Witnesses = [], IsSuspended = false, AwaitsManager = false };
}

/// <summary>A replica whose agent has confirmed that it follows this server.</summary>
/// <param name="Name">The managers' name for it.</param>
/// <param name="Agent">The host and HTTP port of its agent.</param>
/// <param name="Source">The digest of the address by which it knows this server.</param>
internal sealed record Witness(string Name, string Agent, string Source);
