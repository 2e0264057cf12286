using Ham4Db.Functions.Api;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Events;
using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Functions.Hosting;

/// <summary>Registers what tells others what happens, and is told by them.</summary>
internal static class WebhookRegistration
{
    /// <summary>Registers webhooks, and what takes alerts.</summary>
    public static IServiceCollection AddWebhooks(this IServiceCollection services) =>
        services
            .AddSingleton<HookEvents>()
            .AddSingleton<ClusterOutbox>()
            .AddSingleton<WebhookQueue>()
            .AddSingleton<WebhookSender>()
            .AddSingleton<WebhookDispatcher>()
            .AddSingleton<ApprovalWebhooks>()
            .AddSingleton<HookShell>()
            .AddSingleton<HookSequence>()
            .AddSingleton<RecordedHooks>()
            .AddSingleton<DetectionHooks>()
            .AddSingleton<RecoveryHooks>()
            .AddSingleton<IncomingAlerts>();
}
