namespace Ham4Db.Core.Planning;

/// <summary>What fresh probes say about a stored demotion.</summary>
public enum DemotionVerdict
{
    /// <summary>The demotion stands, and the server is fenced.</summary>
    Stands,

    /// <summary>Somebody has failed back to the server, but too few members answer: it is neither fenced nor accepted.</summary>
    InDoubt,

    /// <summary>The other members replicate from the server, and no other accepts writes: it is the primary.</summary>
    IsPrimary,
}
