using Ham4Db.Functions.Publishing;
using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Functions.Hosting;

/// <summary>Registers what tells proxies and applications who the primaries are.</summary>
internal static class PublishingRegistration
{
    /// <summary>Registers it.</summary>
    public static IServiceCollection AddPublishing(this IServiceCollection services) =>
        services
            .AddSingleton<KeyValueTargets>()
            .AddSingleton<KeyValuePublisher>()
            .AddSingleton<KeyReadBack>()
            .AddSingleton<KeyWriteCheck>()
            .AddSingleton<RouterList>()
            .AddSingleton<RouteDecisions>()
            .AddSingleton<RouterUpdater>()
            .AddSingleton<RouterHolds>()
            .AddSingleton<RouterReach>()
            .AddSingleton<RouterWatch>()
            .AddSingleton<VirtualIpWatch>()
            .AddSingleton<PrimaryAnnouncer>()
            .AddSingleton(provider => new PrimaryPublication(
                provider.GetRequiredService<KeyValuePublisher>(),
                provider.GetRequiredService<RouterWatch>()
            ));
}
