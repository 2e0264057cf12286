namespace Ham4Db.Core.Health;

/// <summary>The verdict on a cluster, from best to worst. The numbers are the values of a metric.</summary>
public enum HealthState
{
    /// <summary>One primary accepts writes, every member replicates, and a failover would work.</summary>
    Healthy = 0,

    /// <summary>Everything works now, but a failover would not, or would do harm.</summary>
    AtRisk = 1,

    /// <summary>The primary accepts writes, but a member or the durability is missing.</summary>
    Degraded = 2,

    /// <summary>Clients cannot commit.</summary>
    Down = 3,
}
