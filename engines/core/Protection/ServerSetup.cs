using Ham4Db.Core.Model;

namespace Ham4Db.Core.Protection;

/// <summary>What probes cannot see of a server whose agent sends heartbeats.</summary>
/// <param name="Key">The server.</param>
public sealed record ServerSetup(InstanceKey Key)
{
    /// <summary>The replicas that renew its write lease; null if its agent uses no lease.</summary>
    public IReadOnlyList<string>? LeaseWitnesses { get; init; }

    /// <summary>What its agent said when it was last called; null if it did not answer or has not been called yet.</summary>
    public AgentFindings? Agent { get; init; }

    /// <summary>Its accounts; null if they have not been read or cannot be.</summary>
    public AccountAudit? Accounts { get; init; }
}
