using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Functions.Work;

internal static class JobServices
{
    public static IServiceCollection AddJobs(this IServiceCollection services) =>
        services
            .AddSingleton<JobLauncher>()
            .AddSingleton<JobDriver>()
            .AddSingleton<JobSwitchover>()
            .AddSingleton<DrillSteps>();
}
