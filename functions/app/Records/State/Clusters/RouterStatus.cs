namespace Ham4Db.Functions.Records;

/// <summary>How far a router follows its cluster's route.</summary>
/// <param name="Id">The router's entry in the configuration.</param>
/// <param name="Revision">The last revision that it confirmed. A router that is behind may still be held.</param>
public sealed record RouterStatus(string Id, long Revision) : StoredRecord
{
    /// <summary>What is wrong with it; empty for nothing.</summary>
    public string Problem { get; init; } = "";

    /// <summary>The primary of the last revision that it confirmed; null if that was not recorded.</summary>
    public InstanceKey? Primary { get; init; }

    /// <summary>It sends writes nowhere, so its clients cannot commit.</summary>
    public bool HasNoWriter { get; init; }

    /// <summary>What in its setup could do harm in a change of primary; empty for nothing.</summary>
    public string Warning { get; init; } = "";

    /// <summary>The members that its configuration lacks or makes unusable, separated by spaces.</summary>
    public string Missing { get; init; } = "";

    /// <summary>The last attempt to update it failed.</summary>
    public bool HasFailed { get; init; }

    /// <summary>It runs, and rejects the manager's login or commands. It would stay with a former primary.</summary>
    public bool RejectsManager { get; init; }

    /// <summary>The cluster's members at the last complete update, separated by spaces.</summary>
    public string Members { get; init; } = "";
}
