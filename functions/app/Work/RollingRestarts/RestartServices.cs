using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Functions.Work;

internal static class RestartServices
{
    public static IServiceCollection AddRollingRestarts(this IServiceCollection services) =>
        services
            .AddSingleton<RestartChecks>()
            .AddSingleton<RestartDriver>()
            .AddSingleton<RestartLauncher>()
            .AddSingleton<ServerRestart>();
}
