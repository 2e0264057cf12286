namespace Ham4Db.Functions.Records;

/// <summary>
/// Reduces the recoveries of an incident to those that an operator must review. Ham4Db retries, and managers without
/// their store race each other, so that one failure can leave many attempts. Pure.
/// </summary>
public static class RecoveryAttempts
{
    /// <summary>The recoveries in their order, without the automatic attempts that another one has superseded.</summary>
    public static List<RecoveryRecord> DropSuperseded(IReadOnlyList<RecoveryRecord> recoveries)
    {
        var related = recoveries.ToLookup(recovery => (recovery.IncidentId, recovery.Failed));
        var succeeded = recoveries
            .Where(recovery => recovery.Status == RecoveryStatus.Succeeded)
            .ToLookup(recovery => (recovery.ClusterId, recovery.Failed));
        return [.. recoveries.Where(attempt => !FindRelated(attempt).Any(other => Supersedes(other, attempt)))];

        IEnumerable<RecoveryRecord> FindRelated(RecoveryRecord attempt)
        {
            var ofIncident = attempt is { IncidentId: not null, IsForced: false }
                ? related[(attempt.IncidentId, attempt.Failed)]
                : [];

            // Managers without their store can give one failure different incidents, or none.
            return IsFailure(attempt) && attempt.HasLostToRival()
                ? ofIncident.Concat(succeeded[(attempt.ClusterId, attempt.Failed)])
                : ofIncident;
        }
    }

    private static bool Supersedes(RecoveryRecord other, RecoveryRecord attempt) =>
        IsFailure(attempt) ? SupersedesFailure(other, attempt) : IsSameRepair(other, attempt);

    private static bool IsFailure(RecoveryRecord recovery) =>
        recovery is { Status: RecoveryStatus.Failed, IsForced: false, Successor: null };

    // A repair replaces no server, so two managers can both complete it.
    private static bool IsSameRepair(RecoveryRecord first, RecoveryRecord second) =>
        (first.Result, second.Result) is (RecoveryResult.Succeeded, RecoveryResult.Succeeded)
        && (first.Kind, first.Successor, second.Successor) == (second.Kind, second.Failed, second.Failed)
        && first.StartedAt < second.StartedAt
        && second.StartedAt <= first.EndedAt;

    private static bool SupersedesFailure(RecoveryRecord other, RecoveryRecord attempt) =>
        other.Status switch
        {
            // A rival can begin after the promotion, but a primary that was only repaired can fail again.
            RecoveryStatus.Succeeded => other.EndedAt >= attempt.StartedAt
                || (other.Successor != other.Failed && other.EndedAt >= attempt.NoticedAt),
            RecoveryStatus.Failed => IsFailure(other) && Rank(other).CompareTo(Rank(attempt)) > 0,
            _ => false,
        };

    // An attempt that began its steps tells more than a later one that was refused, or that lost to a rival.
    private static (bool, bool, DateTimeOffset) Rank(RecoveryRecord attempt) =>
        (!attempt.HasLostToRival(), attempt.Plan is { IsExecutable: true }, attempt.StartedAt);
}
