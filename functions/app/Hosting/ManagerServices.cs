using Ham4Db.Engines.Shared.Logging;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Publishing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Functions.Hosting;

/// <summary>Everything that a manager's process runs, on either host.</summary>
public static class ManagerServices
{
    /// <summary>Registers the app, and the duties that only a real process has.</summary>
    /// <param name="services">The services.</param>
    /// <param name="configuration">Ham4Db's configuration.</param>
    /// <param name="settings">The host's settings, including its environment.</param>
    /// <param name="log">Sets up the host's log. It may remove the providers that are registered before it.</param>
    public static IServiceCollection AddManager(
        this IServiceCollection services,
        ConfigurationState configuration,
        IConfiguration settings,
        Action<ILoggingBuilder> log
    ) =>
        services
            .AddHam4Db(configuration)
            .AddHostedService<RecoveryWarmup>()
            .AddHostedService<ManagerDeparture>()
            .AddHostedService<DelayMeter>()
            .AddOpenTelemetryExport(settings)
            .AddLogging(log)
            .AddSingleton<RecentLog>()
            .AddSingleton<ILoggerProvider>(provider => provider.GetRequiredService<RecentLog>());
}
