namespace Ham4Db.Core.Rebuilding;

/// <summary>The steps of a rebuild, in order.</summary>
public enum RebuildPhase
{
    /// <summary>The donor is copied next to the server's data.</summary>
    Copy,

    /// <summary>The transactions that the primary lacks are saved.</summary>
    Export,

    /// <summary>The server restarts on the copy.</summary>
    Install,

    /// <summary>The server starts to replicate and catches up.</summary>
    Attach,

    /// <summary>Files that are no longer needed are removed.</summary>
    Cleanup,

    /// <summary>The rebuild has succeeded or failed.</summary>
    Ended,
}
