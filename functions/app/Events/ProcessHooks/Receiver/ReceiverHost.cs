using Ham4Db.Functions.Configuration;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Functions.Events;

/// <summary>The web server of a <see cref="HookReceiver"/>.</summary>
internal static class ReceiverHost
{
    public const string LedgerFile = "received-hooks.json";

    private const int MaxBody = 1024 * 1024;

    public static WebApplication Build(
        Ham4DbOptions options,
        ListenEndpoint endpoint,
        IReadOnlyList<string> secrets,
        Action<WebApplicationBuilder> configure
    )
    {
        var ledger = new ReceiverLedger(Path.Combine(options.DataFolder, LedgerFile));
        var tls = options.UseSSL ? ServerTls.From(options) : _ => { };
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrel(kestrel =>
        {
            kestrel.Limits.MaxRequestBodySize = MaxBody;
            kestrel.ConfigureHttpsDefaults(tls);
        });
        builder.WebHost.UseUrls(options.UseSSL ? endpoint.SecureUrl : endpoint.Url);
        builder
            .Services.AddSingleton(options)
            .AddSingleton(TimeProvider.System)
            .AddSingleton<BackgroundTasks>()
            .AddSingleton<HookShell>()
            .AddSingleton<HookSequence>();
        configure(builder);
        var app = builder.Build();
        var receiver = ActivatorUtilities.CreateInstance<HookReceiver>(app.Services, secrets, ledger);
        app.Run(receiver.HandleAsync);
        return app;
    }
}
