using Ham4Db.Core.Analysis;
using Ham4Db.Core.Operations;
using Ham4Db.Core.Planning;

namespace Ham4Db.Functions.Configuration;

/// <summary>Turns the configuration into the policies that core works with.</summary>
public static class Policies
{
    /// <summary>Thresholds of the analysis of <paramref name="topology"/>.</summary>
    public static AnalysisPolicy ForAnalysis(Ham4DbOptions options, ClusterTopology topology) =>
        new()
        {
            ReasonableReplicationLagSeconds = options.ReasonableReplicationLagSeconds,
            ReasonableLockedSemiSyncSeconds =
                options.ReasonableLockedSemiSyncMasterSeconds > 0
                    ? options.ReasonableLockedSemiSyncMasterSeconds
                    : options.ReasonableReplicationLagSeconds,
            EnforceExactSemiSyncReplicas = options.EnforceExactSemiSyncReplicas,
            RecoverLockedSemiSyncPrimary =
                options.RecoverLockedSemiSyncMaster || DataLossOf(options, topology) == DataLossPolicy.Require,
            RecoverNonWriteablePrimary = options.RecoverNonWriteableMaster,
        };

    /// <summary>Rules for choosing a primary of <paramref name="topology"/>.</summary>
    public static RecoveryPolicy ForRecovery(Ham4DbOptions options, ClusterTopology topology) =>
        new()
        {
            DataLoss = DataLossOf(options, topology),
            PreventCrossDataCenter = options.PreventCrossDataCenterMasterFailover,
            PreventCrossRegion = options.PreventCrossRegionMasterFailover,
            FailPromotionOnLagSeconds =
                options.FailMasterPromotionOnLagMinutes > 0 ? options.FailMasterPromotionOnLagMinutes * 60L : null,
            FailPromotionIfApplierBehind = options.FailMasterPromotionIfSQLThreadNotUpToDate,
            MaintenanceLagSeconds = options.ReasonableMaintenanceReplicationLagSeconds,
            HasReplicationCredentials =
                options.MySQLReplicationUser.Length > 0 || options.Stored.AccountsOf(topology) is not null,
            RetiredReplicationUser = options.Stored.AccountsOf(topology)?.RetiredReplica,
            UsesSuperReadOnly = options.UseSuperReadOnly,
            VerifyReplicationFilters = options.VerifyReplicationFilters,
            CoPrimaryMustPromoteOther = options.CoMasterRecoveryMustPromoteOtherCoMaster,
            DetachLostReplicas = options.DetachLostReplicasAfterMasterFailover,
            PostponeDelaySeconds =
                options.PostponeReplicaRecoveryOnLagMinutes > 0
                    ? options.PostponeReplicaRecoveryOnLagMinutes * 60L
                    : null,
            ExactSemiSyncReplicas = options.EnforceExactSemiSyncReplicas,
            HasDisabledHooks = options.HasDisabledHooks(),
            HasSemiSyncPriorities = options.DetectSemiSyncEnforcedQuery.Length > 0,
            IgnoredForPromotion = topology
                .Members.Keys.Where(key =>
                    HostFilters.Matches(options.PromotionIgnoreHostnameFilters, key.Host, key.Port)
                )
                .ToHashSet(),
        };

    /// <summary>Rules for an operation on <paramref name="topology"/>.</summary>
    public static OperationPolicy ForOperation(
        Ham4DbOptions options,
        ClusterTopology topology,
        OperationRequest request
    ) =>
        new()
        {
            Replication = ForRecovery(options, topology),
            IsPseudoGtidConfigured = options.AutoPseudoGTID || options.PseudoGTIDPattern.Length > 0,
            Chosen =
                Patterns.TryParse(request.Pattern, out var pattern, out _) && request.Pattern.Length > 0
                    ? topology.Members.Keys.Where(key => pattern.IsMatch(key.ToString())).ToHashSet()
                    : null,
        };

    /// <summary>The settings of the promotion gate for <paramref name="topology"/>.</summary>
    public static GatePolicy ForGate(Ham4DbOptions options, ClusterTopology topology, bool isWithoutStore)
    {
        var quorum = Choose(options.FailoverQuorumByCluster, options, topology) ?? options.FailoverQuorum;
        var tolerance = Choose(options.HangToleranceMillisecondsByCluster, options, topology);
        return new GatePolicy
        {
            RequiresMajority = !quorum.Equals(FailoverQuorums.Any, StringComparison.OrdinalIgnoreCase),
            Tolerance = TimeSpan.FromMilliseconds(
                tolerance is null ? options.HangToleranceMilliseconds : int.Parse(tolerance)
            ),
            MaxSimultaneousFailovers = options.MaxSimultaneousFailovers,
            AcceptsAsynchronousLoss = options.RequireAcceptsAsynchronousLoss,
            DataLoss = DataLossOf(options, topology),
            IsWithoutStore = isWithoutStore,
        };
    }

    /// <summary>The milliseconds for which a switchover may stop the writes of a cluster.</summary>
    public static int SwitchoverBudgetOf(Ham4DbOptions options, ClusterTopology topology)
    {
        var chosen = Choose(options.SwitchoverBudgetMillisecondsByCluster, options, topology);
        return chosen is null ? options.SwitchoverBudgetMilliseconds : int.Parse(chosen);
    }

    /// <summary>What may be lost in a cluster.</summary>
    public static DataLossPolicy DataLossOf(Ham4DbOptions options, ClusterTopology topology) =>
        ParseDataLoss(Choose(options.DataLossPolicyByCluster, options, topology))
        ?? options.Stored.DataLossOf(topology)
        ?? options.DataLossPolicy;

    /// <summary>What may be lost in the cluster that had these names. A demotion can change them during a recovery.</summary>
    public static DataLossPolicy DataLossOf(Ham4DbOptions options, string name, string alias) =>
        ParseDataLoss(Choose(options.DataLossPolicyByCluster, new ClusterNames(name, alias)))
        ?? options.Stored.DataLossOf(name, alias)
        ?? options.DataLossPolicy;

    private static DataLossPolicy? ParseDataLoss(string? chosen) =>
        chosen is null ? null : Enum.Parse<DataLossPolicy>(chosen, ignoreCase: true);

    private static string? Choose(
        IReadOnlyDictionary<string, string> byCluster,
        Ham4DbOptions options,
        ClusterTopology topology
    ) => byCluster.Count == 0 ? null : Choose(byCluster, ClusterNames.Of(options, topology));

    private static string? Choose(IReadOnlyDictionary<string, string> byCluster, ClusterNames names) =>
        byCluster.FirstOrDefault(pair => names.AreChosenBy([pair.Key])).Value;
}
