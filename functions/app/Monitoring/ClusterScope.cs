using Ham4Db.Functions.Changes;
using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Functions.Monitoring;

/// <summary>The services of which each monitored cluster has its own.</summary>
public static class ClusterScope
{
    /// <summary>Registers them.</summary>
    public static IServiceCollection AddClusterMonitoring(this IServiceCollection services) =>
        services
            .AddScoped<MonitoredCluster>()
            .AddScoped<FullProbes>()
            .AddScoped<QuietRounds>()
            .AddScoped<LivenessChecks>()
            .AddScoped<StalledTickPings>()
            .AddScoped<FailureConfirmation>()
            .AddScoped<HangCheck>()
            .AddScoped<OutageEvidence>()
            .AddScoped<DemotionReview>()
            .AddScoped<ClusterEvaluation>()
            .AddScoped<RecoveryTrigger>()
            .AddScoped<OwnerPrecedence>()
            .AddScoped<ElectionGate>()
            .AddScoped<ElectionWatch>()
            .AddScoped<ElectionRecords>()
            .AddScoped<ElectionCharter>()
            .AddScoped<OrphanedWork>()
            .AddScoped<AbandonedChange>()
            .AddScoped<UnsettledWork>()
            .AddScoped<TermExchange>()
            .AddScoped<StalledWork>()
            .AddScoped<Rejoins>()
            .AddScoped<Rebuilds>()
            .AddScoped<Reconciler>()
            .AddScoped<LostAcknowledgments>()
            .AddScoped<HealthAnnouncer>()
            .AddScoped<ProtectionAnnouncer>()
            .AddScoped<PrimaryWatch>()
            .AddScoped<DetectionTrigger>()
            .AddScoped<DemotedPrimaryFencer>()
            .AddScoped<UnfencedPrimaryWatch>()
            .AddScoped<FenceRelay>()
            .AddScoped<MonitorInbox>()
            .AddScoped<ReturnedReplicas>()
            .AddScoped<ClusterStateWriter>()
            .AddScoped<FailoverForecast>()
            .AddScoped<PeriodicAccessCheck>()
            .AddScoped<DiskWatch>()
            .AddScoped<SetupWatch>()
            .AddScoped<SlotUpkeep>()
            .AddScoped<PauseUpkeep>()
            .AddSingleton<SetupInspection>()
            .AddSingleton<OwnParts>()
            .AddSingleton<AccessChecks>()
            .AddSingleton<SettingChecks>()
            .AddSingleton<AccessRuleChecks>()
            .AddScoped<PseudoGtidInjector>()
            .AddScoped<StartThrottle>();

    /// <summary>Makes those of one cluster.</summary>
    public static IServiceScope CreateClusterScope(this IServiceProvider services, string clusterId)
    {
        var scope = services.CreateScope();
        scope.ServiceProvider.GetRequiredService<MonitoredCluster>().Id = clusterId;
        return scope;
    }
}
