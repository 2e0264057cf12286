using Ham4Db.Core.Planning;

namespace Ham4Db.Functions.Configuration;

public sealed partial record Ham4DbOptions
{
    /// <summary>Clusters with automatic failover and repairs, such as <c>alias=shop</c>, or <c>*</c> for all.</summary>
    public IReadOnlyList<string> RecoverMasterClusterFilters { get; init; } = [];

    /// <summary>Clusters whose replicas move automatically from a dead intermediate primary or group member.</summary>
    public IReadOnlyList<string> RecoverIntermediateMasterClusterFilters { get; init; } = [];

    /// <summary>Database users and roles that no application uses. Their privileges do not keep a cluster from being protected.</summary>
    public IReadOnlyList<string> AdministratorAccounts { get; init; } = [];

    /// <summary>Clusters that Ham4Db never changes, even on command.</summary>
    public IReadOnlyList<string> ObserveOnlyClusterFilters { get; init; } = [];

    /// <summary>
    /// Clusters to manage despite signs of Patroni, repmgr or pg_auto_failover. Stop that manager first.
    /// </summary>
    public IReadOnlyList<string> IgnoreOtherManagerClusterFilters { get; init; } = [];

    /// <summary>
    /// <c>none</c> ignores loss, and <c>prefer</c> minimizes it. <c>require</c> refuses a known loss, and waits for an
    /// operator if replication was asynchronous or an acknowledger is unreachable.
    /// </summary>
    public DataLossPolicy DataLossPolicy { get; init; } = DataLossPolicy.Prefer;

    /// <summary>Overrides <see cref="DataLossPolicy"/> by cluster filter.</summary>
    public IReadOnlyDictionary<string, string> DataLossPolicyByCluster { get; init; } =
        new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>
    /// Replicas that must confirm a failure: <c>majority</c>, or <c>any</c>, which permits a split brain.
    /// </summary>
    [OptionRule(Allowed = [FailoverQuorums.Majority, FailoverQuorums.Any])]
    public string FailoverQuorum { get; init; } = FailoverQuorums.Majority;

    /// <summary>Overrides <see cref="FailoverQuorum"/> by cluster filter.</summary>
    public IReadOnlyDictionary<string, string> FailoverQuorumByCluster { get; init; } =
        new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>
    /// How long a primary may be silent or restarting before a failover. A killed one is replaced immediately.
    /// </summary>
    [OptionRule(Min = MinHangTolerance, Max = MaxHangTolerance)]
    public int HangToleranceMilliseconds { get; init; } = 10_000;

    /// <summary>Overrides <see cref="HangToleranceMilliseconds"/> by cluster filter.</summary>
    [OptionRule(Numbers = true)]
    public IReadOnlyDictionary<string, string> HangToleranceMillisecondsByCluster { get; init; } =
        new Dictionary<string, string>(StringComparer.Ordinal);

    internal const int MinHangTolerance = 1500;
    internal const int MaxHangTolerance = 600_000;

    /// <summary>If more primaries go silent together, all wait for an operator; 0 means no limit.</summary>
    public int MaxSimultaneousFailovers { get; init; } = 3;

    /// <summary>
    /// Lets <c>DataLossPolicy: require</c> replace a dead primary that was asynchronous or has unknown settings. A
    /// known loss or a possible second writer still blocks.
    /// </summary>
    public bool RequireAcceptsAsynchronousLoss { get; init; }

    /// <summary>
    /// The least wait for an unreachable primary to self-fence. For agents without a write lease, match their
    /// <c>ServerPromotesAfterSeconds</c>.
    /// </summary>
    [OptionRule(Min = 0, Max = 3600)]
    public int PromoteUnreachedAfterSeconds { get; init; }

    /// <summary>Instances that are never promoted.</summary>
    [OptionRule(Pattern = true)]
    public IReadOnlyList<string> PromotionIgnoreHostnameFilters { get; init; } = [];

    /// <summary>Instances that are not recovered automatically.</summary>
    [OptionRule(Pattern = true)]
    public IReadOnlyList<string> RecoveryIgnoreHostnameFilters { get; init; } = [];

    /// <summary>Period in which a recurring failure raises no new alert.</summary>
    public int FailureDetectionPeriodBlockMinutes { get; init; } = 60;

    /// <summary>How long an unacknowledged recovery blocks the next automatic one. Unless this is set, a protected cluster uses a short backoff after a failover that lost nothing.</summary>
    public int RecoveryPeriodBlockSeconds { get; init; } = 3600;

    /// <summary>The configuration sets the block period, which then applies to protected clusters too.</summary>
    internal bool IsRecoveryPeriodBlockSet { get; init; }

    /// <summary>Applies if <see cref="RecoveryPeriodBlockSeconds"/> is 0 or unset.</summary>
    [OptionRule(Max = int.MaxValue / 60)]
    public int RecoveryPeriodBlockMinutes { get; init; } = 60;

    /// <summary>Promotes only within the primary's data center.</summary>
    public bool PreventCrossDataCenterMasterFailover { get; init; }

    /// <summary>Promotes only within the primary's region.</summary>
    public bool PreventCrossRegionMasterFailover { get; init; }

    /// <summary>
    /// Refuses a candidate with this much lag; 0 means no limit. Requires <see cref="ReplicationLagQuery"/>.
    /// </summary>
    [OptionRule(Max = int.MaxValue / 60)]
    public int FailMasterPromotionOnLagMinutes { get; init; }

    /// <summary>
    /// Refuses a candidate with unapplied transactions. Excludes
    /// <see cref="DelayMasterPromotionIfSQLThreadNotUpToDate"/>.
    /// </summary>
    public bool FailMasterPromotionIfSQLThreadNotUpToDate { get; init; }

    /// <summary>
    /// Gives the candidate a day instead of five minutes to apply its log, unless it stalls for
    /// <see cref="ReasonableReplicationLagSeconds"/>.
    /// </summary>
    public bool DelayMasterPromotionIfSQLThreadNotUpToDate { get; init; }

    /// <summary>Requires compatible replication filters before moving a replica.</summary>
    public bool VerifyReplicationFilters { get; init; }

    /// <summary>Keeps exactly as many semi-synchronous replicas as commits wait for.</summary>
    public bool EnforceExactSemiSyncReplicas { get; init; }

    /// <summary>
    /// How long commits may wait before the primary counts as locked; 0 means
    /// <see cref="ReasonableReplicationLagSeconds"/>.
    /// </summary>
    public int ReasonableLockedSemiSyncMasterSeconds { get; init; }

    /// <summary>
    /// Enables more acknowledgers when commits are blocked. <c>DataLossPolicy: require</c> implies it.
    /// </summary>
    public bool RecoverLockedSemiSyncMaster { get; init; }

    /// <summary>Makes a read-only primary writable, unless another instance may be writable.</summary>
    public bool RecoverNonWriteableMaster { get; init; }

    /// <summary>Only the other co-primary may replace a dead one.</summary>
    public bool CoMasterRecoveryMustPromoteOtherCoMaster { get; init; } = true;

    /// <summary>Detaches replicas that cannot follow the new primary.</summary>
    public bool DetachLostReplicasAfterMasterFailover { get; init; } = true;

    /// <summary>Older name of <see cref="DetachLostReplicasAfterMasterFailover"/>; false in either applies.</summary>
    public bool DetachLostSlavesAfterMasterFailover { get; init; } = true;

    /// <summary>Maximum downtime of instances that a failover leaves behind; 0 means until they recover.</summary>
    [OptionRule(Max = int.MaxValue / 60)]
    public int MasterFailoverLostInstancesDowntimeMinutes { get; init; }

    /// <summary>Replicas with a longer delay are repointed last; 0 disables this.</summary>
    [OptionRule(Alias = "PostponeSlaveRecoveryOnLagMinutes", Max = int.MaxValue / 60)]
    public int PostponeReplicaRecoveryOnLagMinutes { get; init; }

    /// <summary>How long a switchover may stop writes before it is undone.</summary>
    [OptionRule(Min = MinSwitchoverBudget, Max = MaxSwitchoverBudget)]
    public int SwitchoverBudgetMilliseconds { get; init; } = DefaultSwitchoverBudget;

    /// <summary>Overrides <see cref="SwitchoverBudgetMilliseconds"/> by cluster filter.</summary>
    [OptionRule(Numbers = true)]
    public IReadOnlyDictionary<string, string> SwitchoverBudgetMillisecondsByCluster { get; init; } =
        new Dictionary<string, string>(StringComparer.Ordinal);

    internal const int DefaultSwitchoverBudget = 5000;
    internal const int MinSwitchoverBudget = 500;
    internal const int MaxSwitchoverBudget = 600_000;
}
