using Ham4Db.Core.Analysis;
using Ham4Db.Core.Planning;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// Follows the primary's role from a former primary to the present one. A former primary can acknowledge the commits of
/// its successors while it rejoins, so the comparison of the logs at its own failover does not suffice. Pure.
/// </summary>
public static class Succession
{
    /// <summary>Whether every change of the primary since a demotion has compared the logs, and found nothing missing.</summary>
    /// <param name="demotion">The former primary.</param>
    /// <param name="primary">The present one.</param>
    /// <param name="recoveries">The cluster's recoveries. A change that they lack proves nothing.</param>
    public static bool IsLossless(
        DemotedInstance demotion,
        InstanceKey primary,
        IReadOnlyList<RecoveryRecord> recoveries
    )
    {
        var wasCompared = demotion is { WasProtected: true } or { WasLossless: true };
        if (!wasCompared || demotion is not { PromotedAt.Length: > 0, Successor: { } holder })
        {
            return false;
        }

        HashSet<InstanceKey> former = [demotion.Key];
        foreach (var change in FindLaterChanges(demotion, recoveries))
        {
            former.Add(holder);
            if (!former.Contains(change.Failed) || change.Plan?.Loss.Verdict != LossVerdict.None)
            {
                return false;
            }

            holder = change.Successor!.Value;
        }

        return holder == primary;
    }

    /// <summary>Whether this server or one of its successors was replaced because it had restarted with stale data.</summary>
    public static bool HasStalePrimary(DemotedInstance demotion, IReadOnlyList<RecoveryRecord> recoveries) =>
        demotion.WasStale
        || FindLaterChanges(demotion, recoveries).Any(change => change.Code == AnalysisCode.OutdatedPrimary);

    private static IEnumerable<RecoveryRecord> FindLaterChanges(
        DemotedInstance demotion,
        IReadOnlyList<RecoveryRecord> recoveries
    )
    {
        var since = recoveries.FirstOrDefault(recovery => recovery.Uid == demotion.RecoveryUid)?.Epoch ?? 0;
        return recoveries.Where(one => one.Epoch > since && ChangesPrimary(one)).OrderBy(one => one.Epoch);
    }

    private static bool ChangesPrimary(RecoveryRecord recovery) =>
        recovery is { Kind: RecoveryKind.DeadPrimary or RecoveryKind.PlannedTakeover, Successor: { } successor }
        && successor != recovery.Failed;
}
