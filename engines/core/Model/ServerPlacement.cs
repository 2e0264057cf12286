namespace Ham4Db.Core.Model;

/// <summary>Where an operator has placed a server, and which roles it may take.</summary>
/// <param name="Key">The server.</param>
public sealed record ServerPlacement(InstanceKey Key) : StoredRecord
{
    /// <summary>The servers that can fail together with it; empty for the data center that probes detect.</summary>
    public string Zone { get; init; } = "";

    /// <summary>Its site. Only the servers at the primary's site vote, acknowledge and are promoted automatically.</summary>
    public string Site { get; init; } = Placement.FirstSite;

    /// <summary>Of otherwise equal candidates, the one with the highest priority is promoted.</summary>
    public int Priority { get; init; }

    /// <summary>It is never promoted.</summary>
    public bool NeverPromote { get; init; }

    /// <summary>No commit waits for it.</summary>
    public bool NeverAcknowledge { get; init; }
}
