using System.Diagnostics;
using System.Text.Json;
using DurableTask.AzureStorage;
using DurableTask.Core;
using DurableTask.Core.History;
using DurableTask.Core.Middleware;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Hosting;
using Ham4Db.Functions.Monitoring;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Work;
using Ham4Db.Runtime.Durable;
using Ham4Db.Runtime.Hosting;
using Ham4Db.Runtime.Worker.Builder;
using Microsoft.DurableTask.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Ham4Db.ScaleOut.Tests.Hosting;

/// <summary>
/// The app on the Azure Storage provider of Durable Task, split as on Flex Consumption: a process runs either the probe
/// timer or the orchestrations, entities and activities.
/// </summary>
internal static class TaskHubHost
{
    public const string Timer = "--timer";
    public const string Worker = "--worker";

    /// <summary>A worker that dies after a promotion, before it has acknowledged the activity's message.</summary>
    public const string DyingWorker = "--dying-worker";

    public static async Task<int> RunAsync(string role, string optionsFile)
    {
        var options = JsonSerializer.Deserialize<Ham4DbOptions>(await File.ReadAllTextAsync(optionsFile))!;
        using var hub = new AzureStorageOrchestrationService(Settings(options.Storage));
        await hub.CreateIfNotExistsAsync();

        var builder = FunctionsApplication.CreateBuilder([]).ConfigureFunctionsWebApplication();
        var others = typeof(Prober).Assembly.GetTypes().Except([typeof(ProbeTimer), typeof(UpkeepTimer)]);
        builder.AddFunctions(role == Timer ? [typeof(ProbeTimer)] : [.. others]);
        builder.DataFolder = options.DataFolder;
        builder.Urls[0] = "http://127.0.0.1:0";
        builder.Services.AddSingleton<DurableTaskClient>(new TaskHubClientAdapter(hub));
        builder.Services.AddHam4Db(options);
        using var host = builder.Build();
        await host.StartAsync();

        using var worker = CreateWorker(hub, host.Services);
        if (role == DyingWorker)
        {
            worker.AddActivityDispatcherMiddleware(DieAfterPromotionAsync);
        }

        if (role != Timer)
        {
            await worker.StartAsync();
        }

        Console.WriteLine($"ready {ThisProcess.Real.Name}");

        // The input ends when the tests' process does.
        await Console.In.ReadToEndAsync();
        return 0;
    }

    // The timeouts are those of host.json.
    private static AzureStorageOrchestrationServiceSettings Settings(string connection) =>
        new()
        {
            TaskHubName = "Ham4Db",
            StorageAccountClientProvider = new StorageAccountClientProvider(connection),
            WorkerId = ThisProcess.Real.Name,
            UseTablePartitionManagement = true,
            MaxQueuePollingInterval = TimeSpan.FromSeconds(4),
            ControlQueueVisibilityTimeout = TimeSpan.FromSeconds(60),
            WorkItemQueueVisibilityTimeout = TimeSpan.FromSeconds(15),
            UseSeparateQueueForEntityWorkItems = true,
        };

    private static TaskHubWorker CreateWorker(AzureStorageOrchestrationService hub, IServiceProvider services)
    {
        var loggers = services.GetRequiredService<ILoggerFactory>();
        var functions = new EngineFunctions(
            services.GetRequiredService<FunctionCatalog>(),
            services.GetRequiredService<FunctionInvoker>(),
            services,
            loggers,
            CancellationToken.None
        );
        return new(hub, functions, functions, functions, loggers)
        {
            ErrorPropagationMode = ErrorPropagationMode.UseFailureDetails,
        };
    }

    private static async Task DieAfterPromotionAsync(DispatchMiddlewareContext activity, Func<Task> next)
    {
        await next();
        if (activity.GetProperty<TaskScheduledEvent>().Name == DurableNames.PromoteCandidate)
        {
            Process.GetCurrentProcess().Kill();
        }
    }
}
