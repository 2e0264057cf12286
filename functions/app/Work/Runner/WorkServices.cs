using Ham4Db.Functions.Fleet;
using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Functions.Work;

internal static class WorkServices
{
    public static IServiceCollection AddLongWork(this IServiceCollection services) =>
        services
            .AddKind<Job, JobDriver>(DurableNames.RunJob, "job", store => store.Jobs)
            .AddKind<RollingRestart, RestartDriver>(DurableNames.RestartCluster, "restart", store => store.Restarts)
            .AddKind<ManagedCluster, SetupDriver>(DurableNames.SetUpCluster, "setup", store => store.Setups)
            .AddKind<SettingsChange, SettingsDriver>(DurableNames.SetServers, "set", store => store.SettingsChanges)
            .AddSingleton<WorkSwitchover>()
            .AddSingleton<WorkRestart>()
            .AddSingleton<DrillSteps>()
            .AddSingleton<RestartChecks>()
            .AddSingleton<RestartRequests>()
            .AddSingleton<ServerRestart>()
            .AddSetup();

    private static IServiceCollection AddKind<T, TDriver>(
        this IServiceCollection services,
        string orchestration,
        string prefix,
        Func<FleetStore, TypedTable<T>> tableOf
    )
        where T : class, ILongWork<T>
        where TDriver : class, IWorkDriver<T> =>
        services
            .AddSingleton(provider => new WorkKind<T>(
                orchestration,
                prefix,
                tableOf(provider.GetRequiredService<FleetStore>())
            ))
            .AddSingleton<WorkRunner<T>>()
            .AddSingleton<IWorkDriver<T>, TDriver>();
}
