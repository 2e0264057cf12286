using Azure.Identity;
using Azure.Monitor.OpenTelemetry.Exporter;
using Microsoft.Azure.Functions.Worker;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OpenTelemetry;

namespace Ham4Db.Functions.Publishing;

/// <summary>Exports logs, metrics and spans to Application Insights, where alert rules ask for them.</summary>
public static class AzureMonitorExport
{
    private const string ConnectionString = "APPLICATIONINSIGHTS_CONNECTION_STRING";

    /// <summary>Registers the export where the settings name an Application Insights resource, and nothing elsewhere. It is entered with the identity that the process runs under.</summary>
    /// <param name="services">The services.</param>
    /// <param name="configuration">The app's settings.</param>
    public static IServiceCollection AddAzureMonitorExport(
        this IServiceCollection services,
        IConfiguration configuration
    )
    {
        var connection = configuration[ConnectionString];
        if (string.IsNullOrEmpty(connection))
        {
            return services;
        }
        // The host drops lines that are logged after their invocation has returned, as the prober's often are.
        // The worker therefore exports the logs, and this capability keeps the host from exporting a second copy.
        services.Configure<WorkerOptions>(worker =>
            worker.Capabilities["WorkerApplicationInsightsLoggingEnabled"] = bool.TrueString
        );
        services.AddLogging(logging =>
            logging.AddOpenTelemetry(logs =>
            {
                logs.IncludeFormattedMessage = true;
                logs.AddAzureMonitorLogExporter(Configure);
            })
        );
        services
            .AddInstruments(configuration)
            .WithMetrics(metrics => metrics.AddAzureMonitorMetricExporter(Configure))
            .WithTracing(traces => traces.AddAzureMonitorTraceExporter(Configure));
        return services;

        void Configure(AzureMonitorExporterOptions options)
        {
            options.ConnectionString = connection;
            options.Credential = new DefaultAzureCredential();
            // A recovery is one span among many: none may be left out.
            options.SamplingRatio = 1;
            options.TracesPerSecond = null;
        }
    }
}
