using Ham4Db.Core.Model;

namespace Ham4Db.Core.Analysis;

/// <summary>Everything that the tables' conditions look at, for one instance and its direct replicas.</summary>
sealed record AnalysisInput
{
    public required ReplicaCounts Counts { get; init; }
    public required InstanceSnapshot Snapshot { get; init; }
    public required AnalysisPolicy Policy { get; init; }
    public required bool IsPrimary { get; init; }
    public required bool IsCoPrimary { get; init; }
    public required bool IsDemoted { get; init; }

    /// <summary>It was demoted, and its fence is not confirmed.</summary>
    public bool IsUnfenced { get; init; }

    /// <summary>It was demoted, and has transactions that its successor lacks.</summary>
    public bool IsDiverged { get; init; }

    public bool WasReplacedWithoutLoss { get; init; }

    public bool RefusesNewConnections { get; init; }

    /// <summary>It is the cluster's primary, and not another root beside it.</summary>
    public required bool IsInCharge { get; init; }
    public required bool RestartedReadOnly { get; init; }

    /// <summary>It came back from a restart without transactions of its own that others have.</summary>
    public required bool IsOutdated { get; init; }

    /// <summary>A replica can take over and has what it lacks.</summary>
    public required bool HasHeir { get; init; }

    /// <summary>It was restored to a state from before its promotion.</summary>
    public bool IsReverted { get; init; }

    /// <summary>The latest probe of the instance succeeded.</summary>
    public required bool Seen { get; init; }
    public required bool Partial { get; init; }

    /// <summary>It has answered some questions and not others for longer than a busy moment lasts.</summary>
    public required bool IsPartialForLong { get; init; }

    /// <summary>The latest probe ended in a timeout, and not in an error.</summary>
    public required bool IsSilent { get; init; }

    /// <summary>It is a protected MySQL or MariaDB primary with a full disk, and its replicas could commit without it.</summary>
    public required bool IsAloneOutOfSpace { get; init; }
    public required int Depth { get; init; }

    /// <summary>Commits have made no progress for so long that their wait is more than a hypothesis.</summary>
    public required bool AreCommitsStuck { get; init; }
    public required bool AllReplicasUseOneGtidKind { get; init; }
    public required bool AllReplicasAreBinlogServers { get; init; }
    public required bool GtidModesDiffer { get; init; }
    public required bool HasErrantReplica { get; init; }

    /// <summary>Another root of the cluster answers, accepts writes and is not known to have lost its role.</summary>
    public required bool HasRival { get; init; }

    /// <summary>Of two primaries it is the one that is to be stopped.</summary>
    public required bool IsSurplus { get; init; }

    /// <summary>Its agent says that it does not run.</summary>
    public required bool IsKnownDown { get; init; }

    /// <summary>It tells its state in words of its own.</summary>
    public bool IsReadOnlyPrimary => IsPrimary && IsInCharge && Seen && Snapshot.IsReadOnly && !IsDemoted;
    public bool MayWriteUnseen => IsUnfenced && Lost;

    public bool IsDemotedAndInCharge => IsDemoted && IsInCharge && Seen && Snapshot.IsReadOnly;

    public bool HasCondition => Snapshot.Condition is not null;
    public ServerState? State => Snapshot.Condition?.State;
    public bool IsCascade => Snapshot.Condition is { IsCascade: true };
    public bool Lost => !Seen;
    public int Replicas => Counts.Replicas;
    public int Valid => Counts.Valid;

    /// <summary>A replica whose applier stands still knows as well as another that a source lives which we cannot see: orchestrator does not count it there.</summary>
    public int Replicating => Lost ? Counts.Connected : Counts.Replicating;
    public int Failing => Counts.FailingToConnect;
    public bool AllLagUndelayed => Counts.Lagging == Replicas && Counts.Delayed < Replicas && Replicating > 0;
    public bool FailsToConnect => Snapshot.Replication?.IsFailingToConnect == true;
    public bool IsGroupMember =>
        Snapshot.GroupName.Length > 0
        && !Snapshot.GroupMemberState.Equals("OFFLINE", StringComparison.OrdinalIgnoreCase);

    // A primary that restarted read-only has no commits that could wait. It is made writable if its replicas follow it.
    public bool WaitsSemiSync =>
        !(RestartedReadOnly && (Replicating > 0 || Replicas == 0))
        && Snapshot.SemiSync is { SourceEnabled: true, SourceActive: true, WaitForReplicaCount: > 0 };
    public bool TooFewSemiSync => Snapshot.SemiSync.ConnectedReplicas < Snapshot.SemiSync.WaitForReplicaCount;
    public bool TooManySemiSync => Snapshot.SemiSync.ConnectedReplicas > Snapshot.SemiSync.WaitForReplicaCount;
    public bool RecoversLockedSemiSync => Policy.EnforceExactSemiSyncReplicas || Policy.RecoverLockedSemiSyncPrimary;
}
