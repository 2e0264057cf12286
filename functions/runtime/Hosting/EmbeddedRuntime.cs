using Ham4Db.Runtime.Durable;
using Ham4Db.Runtime.Queues;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;

namespace Ham4Db.Runtime.Hosting;

/// <summary>Registers the embedded engine with a host.</summary>
public static class EmbeddedRuntime
{
    /// <summary>Runs timer, queue and durable functions inside a host that serves HTTP itself.</summary>
    /// <param name="services">The host's services, before those of the app are added.</param>
    /// <param name="functions">Public classes that have functions.</param>
    /// <param name="dataFolder">The directory for the durable state.</param>
    /// <returns>The services.</returns>
    public static IServiceCollection AddEmbeddedRuntime(
        this IServiceCollection services,
        IEnumerable<Type> functions,
        string dataFolder
    )
    {
        AddEngine(services);
        services.AddSingleton(FunctionCatalog.Read(functions));
        services.AddSingleton(new RuntimeOptions { DataFolder = dataFolder, StopTimeout = TimeSpan.FromSeconds(10) });
        return services;
    }

    // The engine is registered before everything that the app adds, so that it starts first and stops last.
    internal static void AddEngine(IServiceCollection services)
    {
#pragma warning disable RS0030 // These are the values that are injected.
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton(Random.Shared);
#pragma warning restore RS0030
        services.AddLogging(logging =>
            logging
                .AddFilter("DurableTask.Core", LogLevel.Warning)
                .AddFilter("Microsoft.DurableTask.Worker", LogLevel.Warning)
        );
        services.AddSingleton<RuntimeEngine>();
        services.AddHostedService(provider => provider.GetRequiredService<RuntimeEngine>());
        services.AddSingleton<DurableTaskClient, EmbeddedClient>();
        services.AddSingleton<FunctionInvoker>();
        services.AddSingleton<IQueueSender, QueueSender>();
        services.AddSingleton(provider => new RuntimeQueues(provider.GetRequiredService<RuntimeEngine>()));
    }
}
