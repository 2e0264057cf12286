namespace Ham4Db.Storage;

/// <summary>
/// How much of a write must reach the replicas of a store's server. With less than <see cref="Full"/>, the row can go
/// back to its last full write when the server crashes or is replaced. A store may always do more than is asked.
/// </summary>
public enum RowReplication
{
    /// <summary>The row.</summary>
    Full,

    /// <summary>Only the change feed's entry. This needs an upsert, because the write may be repeated.</summary>
    FeedOnly,

    /// <summary>Nothing, and the change feed may omit the write. This is for rows whose readers poll them.</summary>
    None,
}
