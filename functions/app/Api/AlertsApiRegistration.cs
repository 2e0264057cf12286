using Ham4Db.Functions.Api.Services;
using Ham4Db.Functions.Api.V2.Endpoints;
using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Functions.Api;

/// <summary>Registers the part of the API that is about telling others.</summary>
internal static class AlertsApiRegistration
{
    /// <summary>Registers webhooks, alerts and the checks of load balancers.</summary>
    public static IServiceCollection AddAlertsApi(this IServiceCollection services) => services
        .AddSingleton<WebhookService>()
        .AddSingleton<WebhookEndpoints>()
        .AddSingleton<AlertEndpoints>()
        .AddSingleton<RoleEndpoints>();
}
