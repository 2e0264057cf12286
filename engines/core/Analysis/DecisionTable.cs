using Ham4Db.Core.Model;
using static Ham4Db.Core.Analysis.AnalysisCode;
using static Ham4Db.Core.Analysis.FindingAction;

namespace Ham4Db.Core.Analysis;

/// <summary>
/// The verdicts of the failure analysis: the first line whose condition holds wins. The order and the conditions are orchestrator's, because
/// dashboards and runbooks rest on them (what differs: <see cref="AnalysisInput.Replicating"/>, and that a cluster without a writable server is never healthy); so a co-primary that no co-primary line fits falls through to the lines of intermediate primaries.
/// </summary>
static class DecisionTable
{
    const string StaleData =
        "The primary has restarted with stale data: its replicas have transactions that it lost, and new writes reuse their positions. Fail over to a replica.";

    /// <summary>For instances outside a group.</summary>
    public static readonly IReadOnlyList<DecisionRow> Rows =
    [
        new(
            DownInstance,
            "DownInstance",
            i => i.IsDemoted && i.State == ServerState.Fenced && !(i.IsInCharge && i.IsOutdated && i.HasHeir),
            "The former primary was fenced and is down.",
            Detect
        ),
        new(
            FormerPrimaryNotFenced,
            "FormerPrimaryNotFenced",
            i => i.MayWriteUnseen && i.WasReplacedWithoutLoss,
            "The former primary is not fenced and may still accept writes. No replica acknowledges its commits, so it cannot complete one.",
            None
        ),
        new(
            FormerPrimaryNotFenced,
            "FormerPrimaryNotFenced",
            i => i.MayWriteUnseen,
            "The former primary is not fenced and may still accept writes: stop it, or keep clients away from it.",
            Detect
        ),
        new(
            FormerPrimaryDiverged,
            "FormerPrimaryDiverged",
            i => i.IsDiverged && !i.IsInCharge && i.WasReplacedWithoutLoss,
            "The former primary has commits that were never acknowledged. They are exported before it is rebuilt.",
            None
        ),
        new(
            FormerPrimaryDiverged,
            "FormerPrimaryDiverged",
            i => i.IsDiverged && !i.IsInCharge,
            "The former primary has diverged and may hold the only copy of committed transactions.",
            Detect
        ),
        new(
            FormerPrimaryDown,
            "FormerPrimaryDown",
            i => i.IsDemoted && !i.IsInCharge && i.Lost && i.Valid == 0,
            "The former primary is down. It has been replaced.",
            None
        ),
        new(
            OutdatedPrimary,
            "OutdatedMaster",
            i => i.IsReverted && i.IsInCharge && i.Valid > 0,
            "The primary has restarted as a replica, with data from before its promotion. Fail over to one of its replicas.",
            RecoverPrimary
        ),
        new(
            OutdatedPrimary,
            "OutdatedMaster",
            i => i.IsInCharge && i.IsOutdated && i.HasHeir && i.Snapshot.Condition?.State == ServerState.Fenced,
            StaleData,
            RecoverPrimary
        ),
        new(
            UnreachablePrimary,
            "UnreachableMaster",
            i => i.IsPrimary && i.Lost && i.IsPartialForLong && i.IsAloneOutOfSpace,
            "The primary's commits wait, because its disk has filled up. Its replicas have space.",
            RecoverPrimary
        ),
        new(
            DeadPrimaryWithoutReplicas,
            "DeadMasterWithoutReplicas",
            i => i.IsPrimary && i.Lost && i.Replicas == 0,
            "The primary cannot be reached and has no replicas.",
            None
        ),
        new(
            DeadPrimary,
            "DeadMaster",
            i => i.IsPrimary && i.Lost && i.Valid == i.Replicas && i.Replicating == 0,
            "The primary cannot be reached and none of its replicas is replicating.",
            RecoverPrimary
        ),
        new(
            DeadPrimaryAndReplicas,
            "DeadMasterAndReplicas",
            i => i.IsPrimary && i.Lost && i.Replicas > 0 && i.Valid == 0 && i.Replicating == 0,
            "Neither the primary nor any of its replicas can be reached.",
            Detect
        ),
        new(
            DeadPrimaryAndSomeReplicas,
            "DeadMasterAndSomeReplicas",
            i => i.IsPrimary && i.Lost && i.Valid > 0 && i.Valid < i.Replicas && i.Replicating == 0,
            "The primary and some of its replicas cannot be reached, and none of its other replicas is replicating.",
            RecoverPrimary
        ),
        new(
            UnreachablePrimaryWithLaggingReplicas,
            "UnreachableMasterWithLaggingReplicas",
            i => i.IsPrimary && i.Lost && i.AllLagUndelayed,
            "The primary cannot be reached and all of its replicas lag: it may be hung.",
            Detect
        ),
        new(
            UnreachablePrimary,
            "UnreachableMaster",
            i => i.IsPrimary && i.Lost && !i.Partial && i.Valid > 0 && i.Replicating > 0,
            "The primary cannot be reached, but replicas are connected to it: a network partition may separate it from the manager.",
            Detect
        ),
        new(
            UnreachablePrimary,
            "UnreachableMaster",
            i => i.IsPrimary && i.Lost && i.Partial && i.Failing > 0 && i.Valid > 0 && i.Replicating > 0,
            "The primary responds only partially: some replicas are connected to it and some cannot connect.",
            Detect
        ),
        new(
            UnreachablePrimary,
            "UnreachableMaster",
            i => i.IsPrimary && i.Lost && i.IsPartialForLong && !i.IsSilent && i.Valid > 0 && i.Replicating > 0,
            "The primary is up but rejects the manager's probes. 'ham4db topology' shows its error.",
            Detect
        ),
        new(
            UnreachablePrimary,
            "UnreachableMaster",
            i => i.IsPrimary && i.Lost && i.Partial && i.IsPartialForLong && i.Valid > 0 && i.Replicating > 0,
            "The primary is up but some queries hang: its commits may be waiting, as they do when its disk is full. Check its disk and error log, or force a failover.",
            Detect
        ),
        new(
            DuplicatePrimary,
            "DuplicatePrimary",
            i => i.IsSurplus,
            "Two primaries accept writes, and the other has the newer timeline or more WAL: this one must be stopped.",
            RecoverDuplicatePrimary
        ),
        new(
            DuplicatePrimary,
            "DuplicatePrimary",
            i => i.IsPrimary && i.HasCondition && i.Seen && !i.Snapshot.IsReadOnly && !i.IsDemoted && i.HasRival,
            "More than one primary accepts writes: stop those that clients must not write to.",
            Detect
        ),
        new(
            NoSynchronousStandby,
            "NoSynchronousStandby",
            i =>
                i.IsPrimary
                && i.HasCondition
                && i.Seen
                && i.WaitsSemiSync
                && !i.IsOutdated
                && i.Snapshot.SemiSync.ConnectedReplicas == 0,
            "The primary has no synchronous standby: its commits wait for one, or, if most_available_sync is on, succeed without being replicated.",
            Detect
        ),
        new(
            OutdatedPrimary,
            "OutdatedMaster",
            i =>
                i.IsPrimary
                && i.IsInCharge
                && i.Seen
                && i.IsOutdated
                && !i.HasHeir
                && i.Snapshot.XidMark is not null
                && !i.IsDemoted,
            "The primary has restarted with stale data, and no standby can be promoted: the standbys have overwritten their WAL with the primary's, or are down as a result, and cannot replicate from it. Copy the missing rows from a standby that still responds, then rebuild the standbys.",
            Detect
        ),
        new(
            OutdatedPrimary,
            "OutdatedMaster",
            i => i.IsPrimary && i.IsInCharge && i.Seen && i.IsOutdated && i.HasHeir,
            StaleData,
            RecoverPrimary
        ),
        new(
            LockedSemiSyncPrimary,
            "LockedSemiSyncMaster",
            i =>
                i.IsPrimary
                && i.IsInCharge
                && i.WaitsSemiSync
                && i.TooFewSemiSync
                && i.AreCommitsStuck
                && i.RecoversLockedSemiSync,
            "The primary's commits wait for replicas that are not connected.",
            RecoverSemiSync
        ),
        new(
            LockedSemiSyncPrimary,
            "LockedSemiSyncMaster",
            i => i.IsPrimary && i.IsInCharge && i.WaitsSemiSync && i.TooFewSemiSync && i.AreCommitsStuck,
            "The primary's commits wait for replicas that are not connected.",
            Detect
        ),
        new(
            LockedSemiSyncPrimaryHypothesis,
            "LockedSemiSyncMasterHypothesis",
            i => i.IsPrimary && i.IsInCharge && i.WaitsSemiSync && i.TooFewSemiSync,
            "The primary has too few acknowledging replicas: its commits may be waiting.",
            None
        ),
        new(
            PrimaryWithTooManySemiSyncReplicas,
            "MasterWithTooManySemiSyncReplicas",
            i =>
                i.IsPrimary
                && i.IsInCharge
                && i.WaitsSemiSync
                && i.TooManySemiSync
                && i.Policy.EnforceExactSemiSyncReplicas,
            "The primary has more acknowledging replicas than it waits for.",
            RecoverSemiSync
        ),
        new(
            DuplicatePrimary,
            "DuplicatePrimary",
            i => i.IsPrimary && i.Seen && !i.Snapshot.IsReadOnly && !i.IsDemoted && i.HasRival,
            "More than one primary accepts writes: make the others read-only, or replicas.",
            Detect
        ),
        new(
            NoWriteablePrimary,
            "NoWriteableMasterStructureWarning",
            i =>
                i.IsPrimary
                && i.Seen
                && i.Snapshot.IsReadOnly
                && i.Replicating > 0
                && i.Policy.RecoverNonWriteablePrimary
                && !i.IsDemoted,
            "The primary is read-only.",
            MakeWritable
        ),
        new(
            NoWriteablePrimary,
            "NoWriteableMasterStructureWarning",
            i => i.IsReadOnlyPrimary && i.RestartedReadOnly && (i.Replicating > 0 || i.Replicas == 0),
            "The primary has been read-only since a restart or an aborted recovery: no server accepts writes.",
            MakeWritable
        ),
        new(
            NoWriteablePrimary,
            "NoWriteableMasterStructureWarning",
            i => i.IsReadOnlyPrimary && i.Replicas > 0,
            "The primary is read-only: no server accepts writes. Make it writable, or switch over to a replica.",
            Detect
        ),
        new(
            NoWriteablePrimary,
            "NoWriteableMasterStructureWarning",
            i => i.IsDemotedAndInCharge,
            "The primary was demoted and has no successor: no server accepts writes. 'ham4db accept-primary' ends the demotion.",
            Detect
        ),
        new(
            UnreachablePrimary,
            "UnreachableMaster",
            i => i.IsPrimary && i.IsInCharge && i.Seen && i.RefusesNewConnections,
            "The primary responds on open connections but accepts no new ones.",
            Detect
        ),
        new(
            PrimarySingleReplicaNotReplicating,
            "MasterSingleReplicaNotReplicating",
            i => i.IsPrimary && i.Seen && i.Replicas == 1 && i.Valid == i.Replicas && i.Replicating == 0,
            "The primary is healthy, but its only replica is not replicating.",
            None
        ),
        new(
            PrimarySingleReplicaDead,
            "MasterSingleReplicaDead",
            i => i.IsPrimary && i.Seen && i.Replicas == 1 && i.Valid == 0,
            "The primary is healthy, but its only replica cannot be reached.",
            None
        ),
        new(
            AllPrimaryReplicasNotReplicating,
            "AllMasterReplicasNotReplicating",
            i => i.IsPrimary && i.Seen && i.Replicas > 1 && i.Valid == i.Replicas && i.Replicating == 0,
            "The primary is healthy, but none of its replicas is replicating.",
            Detect
        ),
        new(
            AllPrimaryReplicasNotReplicatingOrDead,
            "AllMasterReplicasNotReplicatingOrDead",
            i => i.IsPrimary && i.Seen && i.Replicas > 1 && i.Valid > 0 && i.Valid < i.Replicas && i.Replicating == 0,
            "The primary is healthy, but its replicas cannot be reached or are not replicating.",
            Detect
        ),
        new(
            DeadCoPrimary,
            "DeadCoMaster",
            i => i.IsCoPrimary && i.Lost && i.Replicas > 0 && i.Valid == i.Replicas && i.Replicating == 0,
            "The co-primary cannot be reached and none of its replicas is replicating.",
            RecoverCoPrimary
        ),
        new(
            DeadCoPrimaryAndSomeReplicas,
            "DeadCoMasterAndSomeReplicas",
            i => i.IsCoPrimary && i.Lost && i.Valid > 0 && i.Valid < i.Replicas && i.Replicating == 0,
            "The co-primary and some of its replicas cannot be reached, and none of its other replicas is replicating.",
            RecoverCoPrimary
        ),
        new(
            UnreachableCoPrimary,
            "UnreachableCoMaster",
            i => i.IsCoPrimary && i.Lost && !i.Partial && i.Valid > 0 && i.Replicating > 0,
            "The co-primary cannot be reached, but replicas are connected to it: a network partition may separate it from the manager.",
            None
        ),
        new(
            AllCoPrimaryReplicasNotReplicating,
            "AllCoMasterReplicasNotReplicating",
            i => i.IsCoPrimary && i.Seen && i.Replicas > 0 && i.Replicating == 0,
            "The co-primary is healthy, but none of its replicas is replicating.",
            None
        ),
        new(
            DeadCascadeStandby,
            "DeadCascadeStandby",
            i => !i.IsPrimary && !i.IsDemoted && i.HasCondition && i.Lost && i.IsCascade && i.IsKnownDown,
            "The agent reports that the cascade standby is down.",
            RecoverStandby
        ),
        new(
            DeadStandby,
            "DeadStandby",
            i => !i.IsPrimary && !i.IsDemoted && i.HasCondition && i.Lost && i.IsKnownDown,
            "The agent reports that the standby is down.",
            RecoverStandby
        ),
        new(
            DeadIntermediatePrimaryWithSingleReplicaFailingToConnect,
            "DeadIntermediateMasterWithSingleReplicaFailingToConnect",
            i => !i.IsPrimary && i.Lost && i.Replicas == 1 && i.Valid == 1 && i.Failing == 1 && i.Replicating == 0,
            "The intermediate primary cannot be reached and its only replica cannot connect to it.",
            RecoverIntermediatePrimary
        ),
        new(
            DeadIntermediatePrimaryWithSingleReplica,
            "DeadIntermediateMasterWithSingleReplica",
            i => !i.IsPrimary && i.Lost && i.Replicas == 1 && i.Valid == 1 && i.Replicating == 0,
            "The intermediate primary cannot be reached and its only replica is not replicating.",
            None
        ),
        new(
            DeadIntermediatePrimary,
            "DeadIntermediateMaster",
            i => !i.IsPrimary && i.Lost && i.Replicas > 1 && i.Valid == i.Replicas && i.Replicating == 0,
            "The intermediate primary cannot be reached and none of its replicas is replicating.",
            RecoverIntermediatePrimary
        ),
        new(
            DeadIntermediatePrimaryAndSomeReplicas,
            "DeadIntermediateMasterAndSomeReplicas",
            i => !i.IsPrimary && i.Lost && i.Valid > 0 && i.Valid < i.Replicas && i.Replicating == 0,
            "The intermediate primary and some of its replicas cannot be reached, and none of its other replicas is replicating.",
            RecoverIntermediatePrimary
        ),
        new(
            DeadIntermediatePrimaryAndReplicas,
            "DeadIntermediateMasterAndReplicas",
            i => !i.IsPrimary && i.Lost && i.Replicas > 0 && i.Valid == 0,
            "Neither the intermediate primary nor any of its replicas can be reached.",
            Detect
        ),
        new(
            UnreachableIntermediatePrimaryWithLaggingReplicas,
            "UnreachableIntermediateMasterWithLaggingReplicas",
            i => !i.IsPrimary && i.Lost && i.AllLagUndelayed,
            "The intermediate primary cannot be reached and all of its replicas lag: it may be hung.",
            Detect
        ),
        new(
            UnreachableIntermediatePrimary,
            "UnreachableIntermediateMaster",
            i => !i.IsPrimary && i.Lost && !i.Partial && i.Valid > 0 && i.Replicating > 0,
            "The intermediate primary cannot be reached, but replicas are connected to it: a network partition may separate it from the manager.",
            None
        ),
        new(
            AllIntermediatePrimaryReplicasFailingToConnectOrDead,
            "AllIntermediateMasterReplicasFailingToConnectOrDead",
            i =>
                !i.IsPrimary && i.Seen && i.Replicas > 1 && i.Replicating == 0 && i.Failing > 0 && i.Failing == i.Valid,
            "The intermediate primary is healthy, but its replicas cannot connect to it or cannot be reached.",
            RecoverIntermediatePrimary
        ),
        new(
            AllIntermediatePrimaryReplicasNotReplicating,
            "AllIntermediateMasterReplicasNotReplicating",
            i => !i.IsPrimary && i.Seen && i.Replicas > 0 && i.Replicating == 0,
            "The intermediate primary is healthy, but none of its replicas is replicating.",
            None
        ),
        new(
            BinlogServerFailingToConnectToPrimary,
            "BinlogServerFailingToConnectToMaster",
            i => i.Snapshot.IsBinlogServer && i.FailsToConnect,
            "The binary log server cannot connect to its source.",
            None
        ),
        new(
            FirstTierReplicaFailingToConnectToPrimary,
            "FirstTierReplicaFailingToConnectToMaster",
            i => i.Depth == 1 && i.FailsToConnect,
            "The replica cannot connect to the primary.",
            None
        ),
        new(
            DeadCascadeStandby,
            "DeadCascadeStandby",
            i => !i.IsPrimary && i.HasCondition && i.Lost && i.IsCascade,
            "The cascade standby cannot be reached, or its database is down.",
            Detect
        ),
        new(
            DeadStandby,
            "DeadStandby",
            i => !i.IsPrimary && i.HasCondition && i.Lost,
            "The standby cannot be reached, or its database is down.",
            Detect
        ),
        new(
            NeedRepair,
            "NeedRepair",
            i => !i.IsPrimary && i.Seen && i.State == ServerState.NeedsRepair,
            "The standby can no longer replicate from its source and must be rebuilt.",
            Detect
        ),
        new(
            CascadeStandbyWithoutSource,
            "CascadeStandbyWithoutSource",
            i => i.Seen && i.IsCascade && i.State == ServerState.Disconnected,
            "The cascade standby is healthy but is not receiving WAL.",
            Detect
        ),
    ];

    /// <summary>For members of a group: the group looks after its primary itself.</summary>
    public static readonly IReadOnlyList<DecisionRow> GroupRows =
    [
        new(
            DeadReplicationGroupMemberWithReplicas,
            "DeadReplicationGroupMemberWithReplicas",
            i => i.Lost && i.Replicas > 0 && i.Replicating == 0,
            "The group member cannot be reached and none of its replicas is replicating.",
            RecoverGroupMember
        ),
    ];

    /// <summary>When no line holds.</summary>
    public static readonly DecisionRow Nothing = new(NoProblem, "NoProblem", _ => true, "No problem.", None);

    /// <summary>Verdicts about replicas: nothing to act on when all of those are downtimed.</summary>
    public static readonly IReadOnlySet<AnalysisCode> AboutReplicas = new HashSet<AnalysisCode>
    {
        AllPrimaryReplicasNotReplicating,
        AllPrimaryReplicasNotReplicatingOrDead,
        PrimarySingleReplicaDead,
        AllCoPrimaryReplicasNotReplicating,
        DeadIntermediatePrimaryWithSingleReplica,
        DeadIntermediatePrimaryWithSingleReplicaFailingToConnect,
        DeadIntermediatePrimaryAndReplicas,
        DeadIntermediatePrimaryAndSomeReplicas,
        AllIntermediatePrimaryReplicasFailingToConnectOrDead,
        AllIntermediatePrimaryReplicasNotReplicating,
    };

    public static DecisionRow Decide(AnalysisInput input) =>
        (input.IsGroupMember ? GroupRows : Rows).FirstOrDefault(r => r.Holds(input)) ?? Nothing;
}
