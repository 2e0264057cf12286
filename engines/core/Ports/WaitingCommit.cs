namespace Ham4Db.Core.Ports;

/// <summary>A commit that waits for a semi-synchronous acknowledgment, on behalf of its whole commit group.</summary>
/// <param name="QueryId">Identifies the statement, and no later statement of the same connection.</param>
/// <param name="LoggedGtidSet">The end of the binary log, which includes every transaction of the group.</param>
public sealed record WaitingCommit(long QueryId, string LoggedGtidSet);
