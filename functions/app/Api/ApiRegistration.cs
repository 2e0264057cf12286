using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Publishing;
using Ham4Db.Functions.Work;
using Ham4Db.Storage;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Functions.Api;

/// <summary>Registers the API.</summary>
public static class ApiRegistration
{
    /// <summary>Registers what <see cref="ApiFunction"/> needs beyond the services of probing, clusters and recovery.</summary>
    public static IServiceCollection AddApi(this IServiceCollection services) =>
        services
            .Configure<KestrelServerOptions>(RequestGuard.Configure)
            .AddSingleton(provider =>
                ChangeFeeds.Of(
                    provider.GetRequiredService<ITableStore>(),
                    EventMaker.Tables,
                    provider.GetRequiredService<TimeProvider>()
                )
            )
            .AddSingleton<FleetModel>()
            .AddSingleton<FleetReader>()
            .AddSingleton<FleetLookup>()
            .AddSingleton<RoleChecks>()
            .AddLongWork()
            .AddSingleton<Audit>()
            .AddSingleton<Instances>()
            .AddSingleton<Recoveries>()
            .AddSingleton<SiteChanges>()
            .AddSingleton<DesiredChanges>()
            .AddSingleton<RecoveryHistory>()
            .AddSingleton<OperatorDecisions>()
            .AddSingleton<OperationRunner>()
            .AddSingleton<TopologyOperations>()
            .AddSingleton<Maintenance>()
            .AddSingleton<Tags>()
            .AddSingleton<Pools>()
            .AddSingleton<DetectionHistory>()
            .AddSingleton<TopologyHistory>()
            .AddSingleton<KeyValues>()
            .AddSingleton<Compatibility>()
            .AddSingleton<BinlogReader>()
            .AddSingleton<ErrantReporter>()
            .AddSingleton<WebhookService>()
            .AddSingleton<Naming>()
            .AddSingleton<WorkQueues>()
            .AddLegacyApi()
            .AddV2Api()
            .AddSingleton<HealthEndpoints>()
            .AddSingleton<FleetGauges>()
            .AddSingleton<MetricsEndpoint>()
            .AddSingleton(_ => new WebFiles(typeof(WebFiles).Assembly))
            .AddSingleton<WebEndpoints>()
            .AddSingleton<OidcKeys>()
            .AddSingleton<SignInDiscovery>()
            .AddSingleton<Authenticators>()
            .AddSingleton<ClusterLimits>()
            .AddSingleton<AccessControl>()
            .AddSingleton<ApiErrors>()
            .AddSingleton(provider => new ApiPipeline(
                provider.GetRequiredService<LegacyEndpoints>(),
                provider.GetRequiredService<V2Endpoints>(),
                provider.GetRequiredService<HealthEndpoints>(),
                provider.GetRequiredService<MetricsEndpoint>(),
                provider.GetRequiredService<WebEndpoints>(),
                provider.GetRequiredService<ApiErrors>(),
                provider.GetRequiredService<AccessControl>(),
                provider.GetRequiredService<Ham4DbOptions>()
            ));

    private static IServiceCollection AddLegacyApi(this IServiceCollection services) =>
        services
            .AddSingleton<CallTargets>()
            .AddSingleton<LegacyBodies>()
            .AddSingleton<OperationCalls>()
            .AddSingleton<RecoveryScope>()
            .AddSingleton<LegacyEndpoints>()
            .AddRoutes<InstanceCalls>()
            .AddRoutes<ClusterCalls>()
            .AddRoutes<AnalysisCalls>()
            .AddRoutes<RecoveryCalls>()
            .AddRoutes<HistoryCalls>()
            .AddRoutes<AcknowledgeCalls>()
            .AddRoutes<DecisionCalls>()
            .AddRoutes<RelocationCalls>()
            .AddRoutes<NamingCalls>()
            .AddRoutes<ConfigurationCalls>()
            .AddRoutes<PseudoGtidCalls>()
            .AddRoutes<InstanceOperationCalls>()
            .AddRoutes<StatusCalls>()
            .AddRoutes<ManagerCalls>()
            .AddRoutes<MaintenanceCalls>()
            .AddRoutes<TagCalls>()
            .AddRoutes<PoolCalls>()
            .AddRoutes<BulkCalls>()
            .AddRoutes<DetectionCalls>()
            .AddRoutes<PublishingCalls>()
            .AddRoutes<MeasurementCalls>()
            .AddRoutes<AgentCalls>()
            .AddRoutes<Ham4DbRoutes>()
            .AddRoutes<UnsupportedRoutes>();

    private static IServiceCollection AddV2Api(this IServiceCollection services) =>
        services
            .AddSingleton<OperationAnswers>()
            .AddSingleton<EventMaker>()
            .AddSingleton<FleetEvents>()
            .AddSingleton<AgentDetails>()
            .AddSingleton<ChangeFilter>()
            .AddSingleton<IdempotencyFilter>()
            .AddSingleton<V2Endpoints>()
            .AddEndpoints<ClusterEndpoints>()
            .AddEndpoints<RecoveryEndpoints>()
            .AddEndpoints<OperationEndpoints>()
            .AddEndpoints<RecoverEndpoints>()
            .AddEndpoints<InstanceEndpoints>()
            .AddEndpoints<DecisionEndpoints>()
            .AddEndpoints<SettingsEndpoints>()
            .AddEndpoints<TagEndpoints>()
            .AddEndpoints<PoolEndpoints>()
            .AddEndpoints<HistoryEndpoints>()
            .AddEndpoints<KeyValueEndpoints>()
            .AddEndpoints<ConfigurationEndpoints>()
            .AddEndpoints<EventsEndpoint>()
            .AddEndpoints<DocumentationEndpoints>()
            .AddEndpoints<MeEndpoint>()
            .AddEndpoints<WebhookEndpoints>()
            .AddEndpoints<AlertEndpoints>()
            .AddEndpoints<SnapshotEndpoint>()
            .AddEndpoints<RollingRestartEndpoints>()
            .AddEndpoints<SiteEndpoints>()
            .AddEndpoints<JobEndpoints>()
            .AddEndpoints<RoleEndpoints>()
            .AddEndpoints<AgentEndpoints>()
            .AddEndpoints<RejoinEndpoints>()
            .AddEndpoints<AcceptPrimaryEndpoints>()
            .AddEndpoints<CheckEndpoints>()
            .AddEndpoints<CountdownEndpoints>()
            .AddEndpoints<RouterEndpoints>()
            .AddEndpoints<DesiredStateEndpoints>()
            .AddEndpoints<RebuildEndpoints>()
            .AddEndpoints<ExportEndpoints>()
            .AddEndpoints<JoinEndpoints>()
            .AddEndpoints<RouterJoinEndpoints>()
            .AddEndpoints<HostEndpoints>()
            .AddEndpoints<SetupEndpoints>()
            .AddEndpoints<PauseEndpoints>()
            .AddEndpoints<LogEndpoints>()
            .AddEndpoints<ServerSettingsEndpoints>()
            .AddEndpoints<SeedEndpoints>()
            .AddEndpoints<MeasurementEndpoints>()
            .AddEndpoints<ManagerEndpoints>()
            .AddEndpoints<WorkEndpoints>();

    private static IServiceCollection AddRoutes<T>(this IServiceCollection services)
        where T : class, ILegacyRoutes =>
        services.AddSingleton<T>().AddSingleton<ILegacyRoutes>(provider => provider.GetRequiredService<T>());

    private static IServiceCollection AddEndpoints<T>(this IServiceCollection services)
        where T : class, IEndpointGroup =>
        services.AddSingleton<T>().AddSingleton<IEndpointGroup>(provider => provider.GetRequiredService<T>());
}
