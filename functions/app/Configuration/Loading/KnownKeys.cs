namespace Ham4Db.Functions.Configuration;

/// <summary>Keys of Ham4DB and orchestrator that are understood but not in force, each with the reason. Whose absence somebody could rely on without noticing is told as a warning.</summary>
public static class KnownKeys
{
    /// <summary>All of them; upper and lower case are the same.</summary>
    public static IReadOnlyDictionary<string, KnownKey> All { get; } =
        new (KnownKey Key, string Names)[]
        {
            (new("the SQLite store is in DataFolder"), "SQLite3DataFile"),
            (
                new("the store's tables and connections are managed automatically"),
                """
                SkipDatabaseUpdate SkipOrchestratorDatabaseUpdate PanicIfDifferentDatabaseDeploy DatabaselessMode__experimental MaxPoolConnections
                MySQLReadTimeoutSeconds MySQLRejectReadOnly MySQLOrchestratorReadTimeoutSeconds MySQLOrchestratorRejectReadOnly
                MySQLOrchestratorMaxPoolConnections InstanceWriteBufferSize BufferInstanceWrites InstanceFlushIntervalMilliseconds
                """
            ),
            (
                new("managers find each other through their shared Storage"),
                "RaftBind RaftAdvertise RaftDataDir DefaultRaftPort RaftNodes ExpectFailureAnalysisConcensus ActiveNodeExpireSeconds"
            ),
            (
                new("it is obsolete in orchestrator"),
                "BinlogFileHistoryDays PseudoGTIDCoordinatesHistoryHeuristicMinutes BufferBinlogEvents HttpTimeoutSeconds AgentAutoDiscover"
            ),
            (new("use AuthenticationMethod oidc"), "OAuthClientId OAuthClientSecret OAuthScopes"),
            (new("tokens are configured in AccessTokens"), "AccessTokenUseExpirySeconds AccessTokenExpiryMinutes"),
            (new("only endpoints that need no role work without a client certificate"), "StatusOUVerify"),
            (new("callers verify the service's certificate"), "SSLSkipVerify"),
            (
                new("a new primary is always made writable and detached from its source", ["true"]),
                "ApplyMySQLPromotionAfterMasterFailover"
            ),
            (
                new("a new primary's source is always removed"),
                "MasterFailoverDetachSlaveMasterHost MasterFailoverDetachReplicaMasterHost"
            ),
            (new("discovery is limited only by the DiscoveryIgnore filters"), "AutoDiscover"),
            (new("all engines are always enabled"), "EnableAdaptor"),
            (
                new("probes need no tuning beyond DiscoveryMaxConcurrency"),
                """
                DiscoveryQueueCapacity DiscoveryQueueMaxStatisticsSize ReasonableInstanceCheckSeconds DiscoveryPollSeconds
                RecoveryPollSeconds TLSCacheTTLFactor ConnectionLifetimeSeconds MySQLConnectionLifetimeSeconds MySQLTopologyMaxPoolConnections
                InstanceBulkOperationsWaitTimeoutSeconds ReduceReplicationAnalysisCount ReadLongRunningQueries
                SlaveStartPostWaitMilliseconds
                """
            ),
            (new("each replica is always matched independently"), "PseudoGTIDPreferIndependentMultiMatch"),
            (new("each maintenance request names its owner"), "MaintenanceOwner"),
            (new("past maintenance stays in the audit log for AuditPurgeDays"), "MaintenancePurgeDays"),
            (
                new("the audit log is in Storage, and the host collects the service's log"),
                "AuditLogFile AuditToSyslog AuditToBackendDB AuditPageSize EnableSyslog"
            ),
            (
                new("the service listens only on ListenAddress and has one status format"),
                "ListenSocket StatusSimpleHealth"
            ),
            (new("the web UI does not use it"), "RemoveTextFromHostnameDisplay WebMessage"),
            (
                new("a cluster's keys are always written in one transaction"),
                "ConsulKVStoreProvider ConsulMaxKVsPerTransaction"
            ),
            (
                new("use /metrics or OpenTelemetry"),
                "MonitorType GraphiteAddr GraphitePath GraphiteConvertHostnameDotsToUnderscores GraphitePollSeconds"
            ),
            (
                new("orchestrator-agent is not supported; use ham4db rebuild"),
                """
                ServeAgentsHttp AgentsServerPort AgentsUseSSL AgentsUseMutualTLS AgentSSLSkipVerify AgentSSLPrivateKeyFile AgentSSLCertFile AgentSSLCAFile
                AgentSSLValidOUs AgentPollMinutes StaleSeedFailMinutes SeedAcceptableBytesDiff SeedWaitSecondsBeforeSend
                """
            ),
        }
            .SelectMany(
                group => group.Names.Split((char[])[' ', '\n'], StringSplitOptions.RemoveEmptyEntries),
                (group, name) => (Name: name, group.Key)
            )
            .ToDictionary(pair => pair.Name, pair => pair.Key, StringComparer.OrdinalIgnoreCase);

    internal static void Report(ConfigurationEntry entry, ConfigurationReport report)
    {
        if (All.TryGetValue(entry.Key, out var known) && known.IsMissed(entry.Value))
        {
            report.Warn(entry.Place, entry.Key, $"{entry.Key} has no effect: {known.Reason}.");
        }
        else if (known is not null)
        {
            report.Inform(entry.Place, entry.Key, $"{entry.Key} has no effect: {known.Reason}.");
        }
        else if (NearestName.Find(entry.Key, OptionKey.Names.Concat(All.Keys)) is { } nearest)
        {
            report.Warn(entry.Place, entry.Key, $"{entry.Key} is not a key that Ham4Db knows; did you mean {nearest}?");
        }
        else
        {
            report.Warn(entry.Place, entry.Key, $"{entry.Key} is not a key that Ham4Db knows.");
        }
    }
}
