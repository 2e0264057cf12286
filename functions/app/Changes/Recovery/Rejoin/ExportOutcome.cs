namespace Ham4Db.Functions.Changes;

/// <summary>The end of an export.</summary>
/// <param name="Note">Where the export is, or why it failed.</param>
/// <param name="IsComplete">The export is proven to hold everything that only this server has.</param>
/// <param name="HasFailed">Nothing was saved.</param>
public sealed record ExportOutcome(string Note, bool IsComplete, bool HasFailed = false)
{
    /// <summary>How many transactions it has saved; 0 also if they were not counted.</summary>
    public long Transactions { get; init; }
}
