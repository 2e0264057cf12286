namespace Ham4Db.Core.Health;

/// <summary>The result of a check, from best to worst.</summary>
public enum CheckStatus
{
    /// <summary>Nothing needs attention.</summary>
    Pass,

    /// <summary>A failover would work, but could lose something, or this could not be verified.</summary>
    Warn,

    /// <summary>A failover would not start, or would not end with a working cluster.</summary>
    Fail,
}
