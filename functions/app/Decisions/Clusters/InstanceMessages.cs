namespace Ham4Db.Functions.Decisions;

/// <summary>Begins a downtime.</summary>
/// <param name="Key">The instance.</param>
/// <param name="Downtime">From when to when, by whom and why.</param>
/// <param name="IsConditional">It is begun only in the place of <paramref name="Instead"/>.</param>
/// <param name="Instead">The downtime that runs; null for none.</param>
public sealed record BeginDowntime(
    InstanceKey Key,
    Downtime Downtime,
    bool IsConditional = false,
    Downtime? Instead = null
);

/// <summary>Ends a downtime.</summary>
/// <param name="Key">The instance.</param>
/// <param name="IsConditional">It is ended only where it is <paramref name="Meant"/>.</param>
/// <param name="Meant">The downtime that is to end; null for none.</param>
public sealed record EndDowntime(InstanceKey Key, bool IsConditional = false, Downtime? Meant = null);

/// <summary>What became of the wish to end a downtime.</summary>
public enum EndedDowntime
{
    /// <summary>There was none.</summary>
    None,

    /// <summary>It was ended.</summary>
    Ended,

    /// <summary>Another runs, or none any more, than the one that was meant.</summary>
    Changed,
}

/// <summary>Registers a promotion rule.</summary>
/// <param name="Key">The instance.</param>
/// <param name="Rule">The rule and its end.</param>
public sealed record RegisterPromotionRule(InstanceKey Key, RegisteredPromotionRule Rule);

/// <summary>Says under which host replicas are to find an instance.</summary>
/// <param name="Key">The instance.</param>
/// <param name="Host">The host; empty ends it.</param>
public sealed record RegisterVirtualName(InstanceKey Key, string Host);

/// <summary>Says that a server came back under another address.</summary>
/// <param name="From">Where it was.</param>
/// <param name="To">Where it is.</param>
public sealed record MoveInstance(InstanceKey From, InstanceKey To);
