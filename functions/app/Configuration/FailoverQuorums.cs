namespace Ham4Db.Functions.Configuration;

/// <summary>The values of <see cref="Ham4DbOptions.FailoverQuorum"/>.</summary>
public static class FailoverQuorums
{
    /// <summary>More than half of the primary's replicas must confirm its failure.</summary>
    public const string Majority = "majority";

    /// <summary>One replica suffices.</summary>
    public const string Any = "any";
}
