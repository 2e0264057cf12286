namespace Ham4Db.Core.Planning;

/// <summary>What becomes of the commits on a new primary.</summary>
public enum CommitOutcome
{
    /// <summary>Enough replicas acknowledge them.</summary>
    Acknowledged,

    /// <summary>Ham4Db lets them succeed without an acknowledgement until enough replicas are back.</summary>
    Degraded,

    /// <summary>The server stops waiting after its own timeout.</summary>
    TimesOut,

    /// <summary>They wait until enough replicas are back.</summary>
    Blocked,
}
