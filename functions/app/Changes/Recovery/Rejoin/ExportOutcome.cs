namespace Ham4Db.Functions.Changes;

/// <summary>The end of an export, and the one rule for what may follow it.</summary>
/// <param name="Note">Where the export is, or why it failed.</param>
/// <param name="IsComplete">The export is proven to hold everything that only this server has.</param>
/// <param name="HasFailed">Nothing was saved.</param>
public sealed record ExportOutcome(string Note, bool IsComplete, bool HasFailed = false)
{
    /// <summary>Whether the replacement may begin.</summary>
    public bool Allows(Replacement replacement, DatabaseEngine engine) =>
        replacement switch
        {
            Replacement.Forced => true,
            _ when HasFailed => false,
            Replacement.KeepsTables => true,
            // After an incomplete export, the agent takes a base backup and keeps the old data directory.
            Replacement.Requested when engine == DatabaseEngine.PostgreSql => true,
            // All WAL is saved, but the fork is unknown, so no export is ever proven complete.
            Replacement.Requested when engine == DatabaseEngine.OpenGauss => true,
            _ => IsComplete,
        };
}
