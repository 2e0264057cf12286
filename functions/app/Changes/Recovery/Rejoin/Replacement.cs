namespace Ham4Db.Functions.Changes;

/// <summary>How a server's data or log is about to be replaced. This decides how good the export has to be.</summary>
public enum Replacement
{
    /// <summary>No operator has agreed to a loss.</summary>
    Automatic,

    /// <summary>An operator asked to overwrite the data.</summary>
    Requested,

    /// <summary>The change leaves the tables on the host, and an operator or the protection of the cluster asks for it.</summary>
    KeepsTables,

    /// <summary>An operator accepts that nothing may be saved.</summary>
    Forced,
}
