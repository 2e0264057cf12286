using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;

namespace Ham4Db.Core.Analysis;

/// <summary>Says what is wrong with a cluster, from its topology alone.</summary>
public static class FailureAnalysis
{
    static readonly TimeSpan BusyMoment = TimeSpan.FromSeconds(5);

    /// <summary>Analyses every instance that is not under maintenance.</summary>
    /// <param name="topology">The cluster.</param>
    /// <param name="policy">Thresholds.</param>
    /// <param name="now">The time at which downtimes and waiting times are judged.</param>
    /// <returns>Findings with a problem or a warning, downtimed ones included (see <see cref="Finding.IsSkippable"/>); primaries first, then by number of replicas.</returns>
    public static IReadOnlyList<Finding> Analyze(ClusterTopology topology, AnalysisPolicy policy, DateTimeOffset now)
    {
        var rivals = WritableRoots(topology);
        var surplus = DuplicatePrimaries.Surplus(topology, rivals);
        return
        [
            .. topology
                .Members.Values.Where(m => !m.InMaintenance && topology.CanonicalKey(m.Key) == m.Key)
                .Select(m => Judge(topology, m, policy, now, rivals, surplus))
                .Where(f => f.Code != AnalysisCode.NoProblem || f.Warnings.Count > 0)
                .OrderByDescending(f => f.IsPrimary)
                .ThenByDescending(f => f.Instance == topology.Primary?.Key)
                .ThenByDescending(f => f.Counts.Replicas)
                .ThenBy(f => f.Instance),
        ];
    }

    /// <summary>orchestrator's spelling of a verdict.</summary>
    public static string LegacyName(AnalysisCode code) =>
        DecisionTable.Rows.Concat(DecisionTable.GroupRows).FirstOrDefault(r => r.Code == code)?.Legacy
        ?? DecisionTable.Nothing.Legacy;

    /// <summary>orchestrator's spelling of a warning.</summary>
    public static string LegacyName(StructureWarning warning) =>
        StructureTable.Rows.First(r => r.Warning == warning).Legacy;

    static Finding Judge(
        ClusterTopology topology,
        ClusterMember member,
        AnalysisPolicy policy,
        DateTimeOffset now,
        IReadOnlyList<InstanceKey> rivals,
        InstanceKey? surplus
    )
    {
        var replicas = topology.LocalReplicasOf(member.Key);
        var input = Observe(topology, member, replicas, policy, now) with
        {
            HasRival = !member.HasDeparted && rivals.Any(r => r != member.Key),
            IsSurplus = surplus == member.Key,
        };
        var row = DecisionTable.Decide(input);
        var isDowntimed = IsDowntimed(member, now);
        var areReplicasDowntimed =
            replicas.Count > 0
            && input.Counts.Downtimed == replicas.Count
            && DecisionTable.AboutReplicas.Contains(row.Code);
        return new Finding
        {
            ClusterId = topology.ClusterId,
            Instance = member.Key,
            Code = row.Code,
            Description = Describe(row, member, topology),
            Warnings = [.. StructureTable.Rows.Where(r => r.Holds(input)).Select(r => r.Warning)],
            Counts = input.Counts,
            IsPrimary = input.IsPrimary,
            IsCoPrimary = input.IsCoPrimary,
            IsLastCheckValid = input.Seen,
            IsLastCheckPartial = input.Partial,
            IsDowntimed = isDowntimed,
            AreReplicasDowntimed = areReplicasDowntimed,
            // It may as well be a source of another house, whose replicas here are not to become primaries because a line was cut.
            IsGuessed = member is { IsUnseen: true, IsExpected: false },
            IsSkippable = (isDowntimed || areReplicasDowntimed) && !IsHiddenByRecovery(member, input, row.Code),
            Action = ActionFor(row, topology, member),
        };
    }

    /// <summary>The downtime that a recovery set hides neither a former primary's state nor a cluster without a writer.</summary>
    static bool IsHiddenByRecovery(ClusterMember member, AnalysisInput input, AnalysisCode code) =>
        member.Downtime?.Reason == Downtime.LostInRecovery
        && (
            input.IsDemotedAndInCharge
            || code
                is AnalysisCode.FormerPrimaryDown
                    or AnalysisCode.FormerPrimaryNotFenced
                    or AnalysisCode.FormerPrimaryDiverged
        );

    /// <summary>A root that is not in charge gets no successor and is never made writable: the cluster has its primary elsewhere.</summary>
    static FindingAction ActionFor(DecisionRow row, ClusterTopology topology, ClusterMember member) =>
        row.Action switch
        {
            not FindingAction.None when OtherManagers.Of(topology) is not null => FindingAction.Detect,
            // A failover can leave a stale primary demoted without a successor.
            FindingAction.RecoverPrimary when row.Code == AnalysisCode.OutdatedPrimary => row.Action,
            FindingAction.RecoverPrimary
            or FindingAction.MakeWritable when member.IsDemoted || topology.Primary?.Key != member.Key =>
                FindingAction.Detect,
            FindingAction.RecoverCoPrimary when member.IsDemoted => FindingAction.Detect,
            // The reconciler replaces the leader of a standby site, and keeps its replicas at that site.
            FindingAction.RecoverIntermediatePrimary when topology.IsAtStandbySite(member) => FindingAction.Detect,
            var action => action,
        };

    static string Describe(DecisionRow row, ClusterMember member, ClusterTopology topology)
    {
        var words =
            row.Code == AnalysisCode.NeedRepair && member.Snapshot.Condition is { } condition
                ? $" It says: {condition.Words}."
                : "";
        var guess = member.IsUnseen
            ? " The server has never responded to Ham4Db and is known only from its replicas."
            : "";
        if (member is { IsUnseen: true, IsExpected: false } && row.Action == FindingAction.RecoverPrimary)
        {
            guess +=
                $" Ham4Db does not replace it automatically. To proceed anyway, run 'ham4db recover {member.Key}'.";
        }

        var manager =
            row.Code != AnalysisCode.NoProblem && OtherManagers.Of(topology) is { } name
                ? $" {name} manages this cluster, so Ham4Db only observes it."
                : "";
        return row.Sentence + words + guess + manager;
    }

    // The two of a circle are two primaries on purpose.
    internal static IReadOnlyList<InstanceKey> WritableRoots(ClusterTopology topology) =>
        [
            .. topology
                .Members.Values.Where(m =>
                    m
                        is {
                            IsLastCheckValid: true,
                            IsDemoted: false,
                            HasDeparted: false,
                            Snapshot:
                            { IsReadOnly: false, GroupName.Length: 0, Replication: null or { IsDetached: false } }
                        }
                )
                .Where(m =>
                    topology.CanonicalKey(m.Key) == m.Key && topology.IsPrimary(m.Key) && !topology.IsCoPrimary(m.Key)
                )
                .Select(m => m.Key)
                // Callers only need to know whether there are two or more.
                .Take(3),
        ];

    // PostgreSQL writes WAL for every commit that begins to wait, so its log advances during an outage.
    static DateTimeOffset? FindStandstill(ClusterMember member) =>
        member.Key.Engine == DatabaseEngine.PostgreSql ? member.ShortfallSince : member.BinlogPositionUnchangedSince;

    // Replicas often fill up together with their primary, and a failover would then end reads too.
    static bool IsAloneOutOfSpace(ClusterTopology topology, ClusterMember member) =>
        member is { HasFullDisk: true, HoldsProtectedTerm: true, Key.Engine: DatabaseEngine.MySql }
        && !topology.LocalReplicasOf(member.Key).Any(replica => replica.HasFullDisk)
        && topology
            .SiteOf(member)
            .Count(other => other is { IsLastCheckValid: true, HasFullDisk: false, HasDeparted: false })
            > topology.Desired.Durability.Acknowledgers;

    static AnalysisInput Observe(
        ClusterTopology topology,
        ClusterMember member,
        IReadOnlyList<ClusterMember> replicas,
        AnalysisPolicy policy,
        DateTimeOffset now
    )
    {
        var valid = replicas.Where(r => r.IsLastCheckValid).ToList();
        var modes = replicas.Select(r => r.Snapshot.GtidMode);
        return new AnalysisInput
        {
            Counts = Count(replicas, policy, now),
            Snapshot = member.Snapshot,
            Policy = policy,
            IsPrimary = topology.IsPrimary(member.Key),
            IsCoPrimary = topology.IsCoPrimary(member.Key),
            IsDemoted = member.IsDemoted && (member.IsLastCheckValid || !topology.IsReplicaOfLostSite(member)),
            IsUnfenced = member.IsUnfenced,
            IsDiverged = member.IsDiverged,
            WasReplacedWithoutLoss = member.WasReplacedWithoutLoss,
            RefusesNewConnections = member.RefusesNewConnections,
            IsInCharge = topology.Primary?.Key == member.Key,
            RestartedReadOnly = member.RestartedReadOnly,
            IsOutdated = OlderState.IsSeen(member, replicas),
            IsReverted = member.IsReverted,
            HasHeir = valid.Any(r => OlderState.IsHeir(member, r)),
            // What was fenced is down, though the agent beside it answers.
            Seen = member.IsLastCheckValid && member.Snapshot.Condition?.State != ServerState.Fenced,
            Partial = member.IsLastCheckPartial,
            IsPartialForLong = member.IsLastCheckPartial && member.LastChecked - member.Snapshot.SeenAt >= BusyMoment,
            IsSilent = member.IsSilent,
            IsAloneOutOfSpace = IsAloneOutOfSpace(topology, member),
            Depth = topology.DepthOf(member.Key),
            AreCommitsStuck =
                FindStandstill(member) is { } since
                && now - since >= TimeSpan.FromSeconds(policy.ReasonableLockedSemiSyncSeconds),
            AllReplicasUseOneGtidKind =
                valid.Count > 0
                && valid.Select(r => r.Snapshot.Replication?.GtidKind ?? GtidKind.None).Distinct().ToArray()
                    is [not GtidKind.None],
            AllReplicasAreBinlogServers = valid.Count > 0 && valid.All(r => r.Snapshot.IsBinlogServer),
            GtidModesDiffer = modes.Any(m =>
                !string.Equals(m, member.Snapshot.GtidMode, StringComparison.OrdinalIgnoreCase)
            ),
            HasRival = false,
            IsSurplus = false,
            IsKnownDown = member.IsKnownDown,

            // The leader of a standby site is no witness, but its data counts.
            HasErrantReplica = topology
                .ReplicasOf(member.Key)
                .Any(r =>
                    (!IsDowntimed(r, now) || r.Downtime?.Reason == Downtime.LostInRecovery)
                    && !string.IsNullOrEmpty(ErrantTransactions.Of(topology, r))
                ),
        };
    }

    static ReplicaCounts Count(IReadOnlyList<ClusterMember> replicas, AnalysisPolicy policy, DateTimeOffset now)
    {
        var valid = replicas.Where(r => r.IsLastCheckValid).ToList();
        var logging = replicas.Where(r => r.Snapshot is { LogBin: true, LogReplicaUpdates: true }).ToList();
        return new ReplicaCounts
        {
            Replicas = replicas.Count,
            Valid = valid.Count,
            Replicating = valid.Count(r => r.Snapshot.Replication!.IsRunning),
            Connected = valid.Count(r => r.Snapshot.Replication!.IsConnected),
            FailingToConnect = valid.Count(r => r.Snapshot.Replication!.IsFailingToConnect),
            Lagging = replicas.Count(r => r.Snapshot.LagSeconds > policy.ReasonableReplicationLagSeconds),
            Delayed = replicas.Count(r => r.Snapshot.Replication!.DelaySeconds > 0),
            Downtimed = replicas.Count(r => IsDowntimed(r, now)),
            Logging = logging.Count,
            StatementBased = logging.Count(r => HasFormat(r, "STATEMENT")),
            Mixed = logging.Count(r => HasFormat(r, "MIXED")),
            RowBased = logging.Count(r => HasFormat(r, "ROW")),
            LoggingMajorVersions = logging.Select(r => r.Snapshot.MajorVersion).Distinct().Count(),
            SemiSyncEnabled = replicas.Count(r => r.Snapshot.SemiSync.ReplicaEnabled),
        };
    }

    static bool HasFormat(ClusterMember member, string format) =>
        string.Equals(member.Snapshot.BinlogFormat, format, StringComparison.OrdinalIgnoreCase);

    static bool IsDowntimed(ClusterMember member, DateTimeOffset now) =>
        member.Downtime is { } downtime && downtime.EndsAt > now;
}
