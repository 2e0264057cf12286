namespace Ham4Db.Core.Health;

/// <summary>An operator has taken the cluster over, and Ham4Db changes nothing in it.</summary>
/// <param name="By">Who paused it.</param>
/// <param name="Reason">Why; may be empty.</param>
/// <param name="At">When (UTC).</param>
/// <param name="Until">When the operator expected to resume it (UTC). The pause does not end then.</param>
/// <param name="IsOverdue">That time has passed, so alerts are raised again.</param>
/// <param name="HoldsApplications">The routers let no application through.</param>
public sealed record PauseNotice(
    string By,
    string Reason,
    DateTimeOffset At,
    DateTimeOffset Until,
    bool IsOverdue,
    bool HoldsApplications
);
