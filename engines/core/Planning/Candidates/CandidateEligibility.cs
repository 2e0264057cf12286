using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

/// <summary>Whether an instance can be promoted at all, whatever the others are like.</summary>
static class CandidateEligibility
{
    /// <summary>The first reason that forbids it, as a code and in words; null when there is none.</summary>
    public static (ExclusionCause Cause, string Reason)? WhyNot(FailoverContext context, ClusterMember member)
    {
        var (snapshot, replication) = (member.Snapshot, member.Snapshot.Replication);
        if (context.Topology.CanonicalKey(member.Key) is var key && key != member.Key)
        {
            return (ExclusionCause.DuplicateAddress, $"It is another address of {key}.");
        }
        if (!context.IsInTree(member) || replication is null)
        {
            return (
                ExclusionCause.NotAReplica,
                $"It does not replicate from {context.Old.Key}, neither directly nor through others."
            );
        }
        if (member.FindSite() != context.Site)
        {
            return (
                ExclusionCause.MustNot,
                $"It is at the site '{member.FindSite()}', and the primary has to be at '{context.Site}'."
            );
        }

        if (context.Kind == RecoveryKind.PlannedTakeover && !context.IsDirect(member))
        {
            return (ExclusionCause.NotDirect, $"It does not replicate directly from {context.Old.Key}.");
        }
        if (!member.IsLastCheckValid)
        {
            return (ExclusionCause.Unreachable, $"It cannot be reached{Because(member.LastCheckError)}.");
        }
        if (member.InMaintenance)
        {
            return (ExclusionCause.Maintenance, "It is under maintenance.");
        }
        if (WhyNotInItsCondition(snapshot.Condition, IsHeir(context.Old, member)) is { } condition)
        {
            return (ExclusionCause.ServerState, condition);
        }
        if (context.IsOverwritten(member))
        {
            return (
                ExclusionCause.LogOverwritten,
                $"It has overwritten its WAL with that of {context.Old.Key}, which restarted with stale data: it would fail if promoted."
            );
        }
        if (replication.IsSourceFixed)
        {
            return (ExclusionCause.ServerState, "ALTER SYSTEM cannot change its primary_conninfo.");
        }
        if (snapshot.IsBinlogServer)
        {
            return (ExclusionCause.BinlogServer, "It is a binary log server.");
        }
        if (snapshot.IsMultiSource)
        {
            return (ExclusionCause.MultiSource, $"It {ReplicationCompatibility.SeveralSources(snapshot)}.");
        }
        if (snapshot.GroupName.Length > 0)
        {
            return (ExclusionCause.GroupMember, $"It is a member of the group {snapshot.GroupName}.");
        }
        if (member.IsDemoted)
        {
            return (ExclusionCause.Demoted, "It was demoted in an earlier failover and has not rejoined.");
        }
        if (member.PromotionRule == PromotionRule.MustNot)
        {
            return (ExclusionCause.MustNot, "Its promotion rule is must_not.");
        }
        if (context.Policy.IgnoredForPromotion.Contains(member.Key))
        {
            return (
                ExclusionCause.HostFilter,
                "PromotionIgnoreHostnameFilters exclude it, or its promotion has just failed."
            );
        }
        if (!snapshot.LogBin)
        {
            return (ExclusionCause.NoBinaryLog, "It has no binary log (log_bin).");
        }
        if (!snapshot.LogReplicaUpdates)
        {
            return (ExclusionCause.NoReplicaUpdates, "It does not log what it replicates (log_slave_updates).");
        }
        if (replication.DelaySeconds > context.Policy.MaintenanceLagSeconds)
        {
            return (ExclusionCause.Delayed, $"It replicates with a delay of {replication.DelaySeconds} s.");
        }
        if (
            replication.Applier != ReplicationThreadState.Running
            && (replication.ApplierErrorNumber != 0 || replication.ApplierError.Length > 0)
        )
        {
            return (
                ExclusionCause.ApplierError,
                $"Its applier has stopped with error {replication.ApplierErrorNumber}{Because(replication.ApplierError)}."
            );
        }
        if (context.Kind == RecoveryKind.PlannedTakeover && !replication.IsRunning)
        {
            return (ExclusionCause.NotReplicating, "It is not replicating.");
        }
        var transactions = context.TransactionsOf(member);
        if (snapshot.GtidKind != GtidKind.None && transactions.Held is null)
        {
            return (ExclusionCause.UnreadableGtidSet, "Its GTID set cannot be read.");
        }
        if (transactions.HasErrant && !context.AcceptsErrant)
        {
            return (
                ExclusionCause.ErrantTransactions,
                $"It has transactions that its source never had: {transactions.Errant}."
            );
        }
        return context.WritableCoPrimaries is [{ } writable] && writable.Key != member.Key
            ? (
                ExclusionCause.OtherWritable,
                $"{writable.Key} accepts writes already: there would be two writable primaries."
            )
            : null;
    }

    /// <summary>The sentence that clients of planned takeovers look for.</summary>
    public static string NotDirect(FailoverContext context, ClusterMember member) =>
        $"The designated instance {member.Key} must be directly replicating from the primary {context.Old.Key}.";

    // An openGauss primary with stale data refuses the very standbys that have what it lost. It may be down again
    // before a probe has seen it, and its last snapshot then shows who streamed from it.
    static bool IsHeir(ClusterMember old, ClusterMember standby) =>
        standby.Snapshot is { Condition.IsRefused: true, Replication: { } channel }
        && (
            old.Snapshot.Replicas.Contains(standby.Key)
            || (old.LostAtRestart.Length > 0 && old.LostAtRestart == channel.RetrievedGtidSet)
        );

    // A cascade standby changes places with its standby first; what a server does not say plainly is not taken for well.
    static string? WhyNotInItsCondition(ServerCondition? condition, bool isHeir) =>
        condition switch
        {
            null => null,
            { IsCascade: true } => "It is a cascade standby: only standbys are promoted.",
            { State: ServerState.Normal or ServerState.Disconnected } => null,
            { State: ServerState.NeedsRepair } when isHeir => null,
            { State: ServerState.Unknown } => $"Its reported state is not understood: {condition.Words}.",
            _ => $"Its state is: {condition.Words}.",
        };

    static string Because(string error) => error.Length > 0 ? $": {error.TrimEnd('.')}" : "";
}
