namespace Ham4Db.Core.Rebuilding;

/// <summary>What is done with a server.</summary>
public enum RebuildMode
{
    /// <summary>Replace the data of a member with a copy.</summary>
    Rebuild,

    /// <summary>Copy the data to a server that is not a member yet.</summary>
    Add,

    /// <summary>Start replication on a server that was restored from a backup.</summary>
    Attach,

    /// <summary>Only save the transactions that the primary lacks.</summary>
    Export,
}
