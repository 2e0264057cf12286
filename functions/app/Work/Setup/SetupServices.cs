using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Functions.Work;

internal static class SetupServices
{
    public static IServiceCollection AddSetup(this IServiceCollection services) =>
        services
            .AddSingleton<Enrollment>()
            .AddHostedService(provider => provider.GetRequiredService<Enrollment>())
            .AddSingleton<Admission>()
            .AddSingleton<HostJoining>()
            .AddSingleton<RouterJoining>()
            .AddSingleton<OwnedDatabases>()
            .AddSingleton<SetupAgents>()
            .AddSingleton<HostUpdates>()
            .AddSingleton<PortSurvey>()
            .AddSingleton<HostSurvey>()
            .AddSingleton<ManagedMembers>()
            .AddSingleton<SetupPlanner>()
            .AddSingleton<SetupRequests>()
            .AddSingleton<AccountSteps>()
            .AddSingleton<HostSteps>()
            .AddSingleton<ClusterSteps>()
            .AddSingleton<AdoptionSteps>()
            .AddSingleton<RunningWork>()
            .AddSingleton<ClusterPauses>()
            .AddSingleton<PausedStore>()
            .AddHostedService(provider => provider.GetRequiredService<PausedStore>())
            .AddSingleton<ResumePlanner>()
            .AddSingleton<ResumeFromSource>()
            .AddSingleton<HostChoices>()
            .AddSingleton<SettingsPlanner>()
            .AddSingleton<SettingsRequests>()
            .AddSingleton<SettingsSteps>();
}
