using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

/// <summary>
/// A primary whose commits were waiting at its last check. WAL positions and MariaDB's GTIDs include such commits, so
/// its position overstates what it has acknowledged.
/// </summary>
static class StarvedPrimary
{
    // A wait is measured between probes, and has begun up to a polling interval earlier.
    static readonly TimeSpan LongestPoll = TimeSpan.FromMinutes(1);

    /// <summary>The part of the old primary's transactions that its successor must have, besides those of the replicas.</summary>
    public static GtidSet FindAcknowledged(FailoverContext context, GtidSet logged)
    {
        // Its new WAL reuses the positions of what it lost. A standby that has acknowledged any of it speaks for itself.
        if (logged is WalSet && context.Old.LostAtRestart.Length > 0 && AlwaysWaits(context.Old.Snapshot))
        {
            return LostInheritance.IsFromEarlierTerm(context.Old)
                ? WalSet.Parse(context.Old.InheritedGtidSet)
                : GtidSet.Empty(logged.Kind);
        }

        var acknowledgers = context.LocalReplicas.Where(replica => replica.MayAcknowledge(context.Old));

        // The replica that acknowledged the last commits may be one that an operator has removed since.
        if (
            !IsStarved(context)
            || LossEstimate.FindRemoved(context.Topology).Any()
            || !acknowledgers.All(replica => HasKeptAll(replica, context.Old))
        )
        {
            return logged;
        }

        // Its predecessor or a former acknowledger had these, and the replicas may not have fetched them yet.
        return
            GtidSet.TryParse(logged.Kind, context.Old.InheritedGtidSet, out var inherited) && logged.Contains(inherited)
            ? inherited
            : logged;
    }

    static bool AlwaysWaits(InstanceSnapshot primary) =>
        ClusterTopology.CommitsWait(primary) && !primary.SemiSync.GoesOnAlone;

    static bool IsStarved(FailoverContext context) =>
        context is { Kind: RecoveryKind.DeadPrimary, Old.HoldsProtectedTerm: true }
        && context.Old.Snapshot.SemiSync is { SourceActive: true, GoesOnAlone: false } semiSync
        // openGauss does not report its waiting commits, so it may always have had some.
        && (
            semiSync is { ConnectedReplicas: 0 } or { WaitingCommit: not null }
            || context.Old.Key.Engine == DatabaseEngine.OpenGauss
        )
        && LossEstimate.WhyUncertain(context) is null;

    // The replica that acknowledged the last commit may have starved the primary by crashing.
    static bool HasKeptAll(ClusterMember replica, ClusterMember primary) =>
        replica.IsLastCheckValid
        && (
            replica.Key.Engine != DatabaseEngine.MySql
            || replica.HadNoSourceAtRestart
            || replica.FindStart() + LongestPoll < primary.Snapshot.SeenAt - primary.CommitWait
        );
}
