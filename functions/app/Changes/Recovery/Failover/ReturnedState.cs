namespace Ham4Db.Functions.Changes;

/// <summary>The state of an old primary that returns during its failover.</summary>
public enum ReturnedState
{
    /// <summary>It cannot be probed, or cannot be compared with its replicas.</summary>
    Unknown,

    /// <summary>It has everything that its replicas have received.</summary>
    Intact,

    /// <summary>It has lost transactions of its own.</summary>
    Outdated,
}
