using Ham4Db.Agents;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql;
using Ham4Db.Engines.OpenGauss;
using Ham4Db.Engines.PostgreSql;
using Ham4Db.Engines.PostgreSql.SetBack;
using Ham4Db.Functions.Api;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Monitoring;
using Ham4Db.Functions.Publishing;
using Ham4Db.Functions.Work;
using Ham4Db.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Ham4Db.Functions.Hosting;

/// <summary>Registers everything that the function classes ask for; the same on every host.</summary>
public static class ServiceRegistration
{
    /// <summary>Registers Ham4Db with options that were made in code.</summary>
    public static IServiceCollection AddHam4Db(this IServiceCollection services, Ham4DbOptions options) =>
        services.AddHam4Db(new ConfigurationState(options));

    /// <summary>Registers Ham4Db with the given configuration.</summary>
    public static IServiceCollection AddHam4Db(this IServiceCollection services, ConfigurationState configuration)
    {
        var options = configuration.Options;
        services.AddSingleton(options);
        services.AddSingleton(configuration);
        services.AddSingleton<BackgroundTasks>();
        services.AddHostedService(provider => provider.GetRequiredService<BackgroundTasks>());
#pragma warning disable RS0030 // These are the values that are injected.
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton(Random.Shared);
#pragma warning restore RS0030
        services.TryAddSingleton(ThisProcess.Real);
        services.TryAddSingleton(provider => OpenStore(options, provider));
        services.TryAddSingleton(_ => new AllowList(options.DiscoveryAllowedHosts));
        services.AddSingleton(provider =>
            MySqlEngineSettings.From(options, provider.GetRequiredService<AllowList>()) with
            {
                ReplicationAccount = (source, cancellationToken) =>
                    provider
                        .GetRequiredService<ReplicationCredentialSource>()
                        .FindConfiguredAsync(source, cancellationToken),
                ReplicationAddress = (source, cancellationToken) =>
                    provider.GetRequiredService<ReplicationNames>().ForReplicasAsync(source, cancellationToken),
                ChooseChannel = (key, channels, cancellationToken) =>
                    provider.GetRequiredService<ClusterChannels>().ChooseAsync(key, channels, cancellationToken),
            }
        );
        services.AddSingleton<IDatabaseEngine>(provider => new MySqlEngine(
            provider.GetRequiredService<MySqlEngineOptions>(),
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILogger<MySqlEngine>>()
        )
        {
            Control = new AgentControl(
                Agent.Protocol.Engine.Mysql,
                provider.GetRequiredService<AgentClient>(),
                provider.GetRequiredService<IAgentDirectory>()
            ),
        });
        services.AddSingleton(provider =>
            PostgreSqlEngineSettings.From(options, provider.GetRequiredService<AllowList>())
        );
        services.AddSingleton<PostgreSqlSetBack>();
        services.AddSingleton<IDatabaseEngine>(provider => new PostgreSqlEngine(
            provider.GetRequiredService<PostgreSqlEngineOptions>(),
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILogger<PostgreSqlEngine>>(),
            provider.GetRequiredService<PostgreSqlSetBack>(),
            new AgentControl(
                Agent.Protocol.Engine.Postgresql,
                provider.GetRequiredService<AgentClient>(),
                provider.GetRequiredService<IAgentDirectory>()
            )
        ));
        services.AddSingleton(provider =>
            AgentSettings.From(options, provider.GetRequiredService<AllowList>()) with
            {
                Time = provider.GetRequiredService<TimeProvider>(),
                Random = provider.GetRequiredService<Random>(),
            }
        );
        services.AddSingleton<AgentClient>();
        services.AddSingleton<IDatabaseEngine>(provider => new OpenGaussEngine(
            provider.GetRequiredService<AgentClient>(),
            new ExpectedAgents(provider.GetRequiredService<IAgentDirectory>(), options),
            OpenGaussEngineSettings.From(options),
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILogger<OpenGaussEngine>>()
        ));
        services.AddSingleton<EngineRegistry>();
        services.AddSingleton<FleetStore>();
        services.AddSingleton<DataDiskCheck>();
        services.AddSingleton<MemoryFallback>();
        services.AddSingleton<StartOptionUpkeep>();
        services.AddSingleton<AccountUpkeep>();
        services.AddSingleton<ServiceMetrics>();
        services.TryAddSingleton<IHostQueues, NoQueueMetrics>();
        services.AddSingleton<TopologyReader>();
        services.AddSingleton<TopologySnapshots>();
        services.AddSingleton<PrimaryEndpointUpdater>();
        services.AddSingleton<HousekeepingJob>();
        services.AddSingleton<Purge>();
        services.AddSingleton<ProbeMeasurements>();
        services.AddSingleton<SharedMeasurements>();
        services.TryAddSingleton<INameService, SystemNameService>();
        services.AddSingleton<OwnMachine>();
        services.AddSingleton<HostNames>();
        services.AddSingleton<ReplicationNames>();
        services.AddSingleton<ClusterChannels>();
        services.AddSingleton<ProbeLimit>();
        services.AddSingleton<PingInterval>();
        services.AddSingleton<RoundLimit>();
        services.AddSingleton<ProbeRequests>();
        services.AddSingleton<ServerComparison>();
        services.AddSingleton<Discovery>();
        services.AddSingleton<TermMembership>();
        services.AddSingleton<DiscoveryLimit>();
        services.AddSingleton<MembershipReconciler>();
        services.AddSingleton<GlobalSwitchCache>();
        services.TryAddSingleton(new StallLimits());
        services.TryAddSingleton(new RequestLimit(Longest: null));
        services.AddClusterMonitoring();
        services.AddSingleton(Shard.Whole);
        services.AddSingleton<Prober>();
        services.TryAddSingleton<IShardQueue, NoShardQueue>();
        services.AddSingleton<ShardLeaseMonitor>();
        services.AddSingleton<Func<Shard, Prober>>(provider =>
            shard => ActivatorUtilities.CreateInstance<Prober>(provider, shard)
        );
        services.AddSingleton<ShardCoordinator>();
        services.AddSingleton<OutboundDelivery>();
        services.TryAddSingleton(new ThisManager(isOneOfSeveral: false));
        services.AddSingleton<ManagerHeartbeats>();
        services.AddSingleton<OwnCertificates>();
        services.AddSingleton<SharedKeys>();
        services.AddSingleton<PrimarySuspicions>();
        services.AddSingleton<Leadership>();
        services.TryAddSingleton<PortCheck>();
        services.AddSingleton<KnownManagers>();
        services.AddSingleton<LocalPrimary>();
        services.AddSingleton<OwnDelay>();
        services.AddSingleton<AlertPrecedence>();
        services.AddHostedService<ManagerExitWatch>();
        services.AddSingleton<RecoveryTimeline>();
        services.AddSingleton<EpochSessionFactory>();
        services.AddSingleton<SupersededSessions>();
        services.AddSingleton<PrimaryLock>();
        services.AddSingleton<WriteFence>();
        services.AddSingleton<ReplicationRestarter>();
        services.AddSingleton<ReplicationCredentialSource>();
        services.AddSingleton<PseudoGtidMatching>();
        services.AddSingleton<BinlogPositionMap>();
        services.AddSingleton<ApplierWait>();
        services.AddSingleton<LostEventCounter>();
        services.AddSingleton<SelfFencingWait>();
        services.AddSingleton<PromotionOutcomes>();
        services.AddSingleton<FailureCheck>();
        services.AddSingleton<PrimaryIsolation>();
        services.AddSingleton<FailoverPlanning>();
        services.AddSingleton<AgentVoters>();
        services.AddSingleton<ElectionDriver>();
        services.AddSingleton<CandidateRelease>();
        services.AddSingleton<ElectedSwitchover>();
        services.AddSingleton<PromotionChecks>();
        services.AddSingleton<OldPrimaryFence>();
        services.AddSingleton<OldPrimaryReturn>();
        services.AddSingleton<ReplayCheck>();
        services.AddSingleton<ReplicaStart>();
        services.AddSingleton<CommitLockRelease>();
        services.AddSingleton<CandidateCatchUp>();
        services.AddSingleton<GateCheck>();
        services.AddSingleton<RejoinByPosition>();
        services.AddSingleton<OldPrimaryHistory>();
        services.AddSingleton<RejoinByRebuild>();
        services.AddSingleton<RejoinOldPrimary>();
        services.AddSingleton<RejoinReplica>();
        services.AddSingleton<LostTransactions>();
        services.AddSingleton<LogProver>();
        services.AddSingleton<RebuildPlanning>();
        services.AddSingleton<ReplicaAttachment>();
        services.AddSingleton<ReplicaMover>();
        services.AddSingleton<AcknowledgerRescue>();
        services.AddSingleton<AbsentReplicas>();
        services.AddSingleton<SwitchoverPreflight>();
        services.AddSingleton<SwitchoverCatchUp>();
        services.AddSingleton<SwitchoverUndo>();
        services.AddSingleton<WriteStop>();
        services.AddSingleton<SwitchoverPromotion>();
        services.AddSingleton<InstanceRepair>();
        services.AddSingleton<Reopening>();
        services.AddSingleton<LostReplicaDetacher>();
        services.AddSingleton<RepointReplicas>();
        services.AddAgents();
        services.AddWebhooks();
        services.AddPublishing();
        if (options.HAProxyAgentCheckAddress.Length > 0)
        {
            services.AddHostedService<AgentCheckListener>();
        }

        services.AddOperations();
        return services.AddApi();
    }

    private static ITableStore OpenStore(Ham4DbOptions options, IServiceProvider provider)
    {
        var connection = StoreConnection(options);
        return provider.GetRequiredService<ThisManager>().IsOneOfSeveral && StoreAddress.IsOne(connection)
            ? SharedStorage.Open(
                () => OpenShared(StoreAddress.Parse(connection), options),
                options.DataFolder,
                provider.GetRequiredService<ILogger<ManagerHeartbeats>>(),
                provider.GetRequiredService<TimeProvider>()
            )
            : OpenAlone(connection, provider.GetRequiredService<TimeProvider>());
    }

    private static ITableStore OpenAlone(string connection, TimeProvider time)
    {
        var store = TableStoreFactory.Open(connection);
        return store is SqliteTableStore ? new BufferedTableStore(store, time) : store;
    }

    // A store on a managed cluster must be found on a primary that joined after the store's address was written.
    private static SqlTableStore OpenShared(StoreAddress address, Ham4DbOptions options)
    {
        var names = address.Hosts.Select(host => host.Name).ToList();
        return new(
            address with
            {
                FurtherHosts = () =>
                    options.Stored.HostsBeside(names).Select(host => new StoreHost(host.Name, host.Port)),
                FailsWhenRefused = true,
            }
        );
    }

    private static string StoreConnection(Ham4DbOptions options) =>
        options.Storage == "sqlite" ? "sqlite:" + Path.Combine(options.DataFolder, "fleet.db") : options.Storage;
}
