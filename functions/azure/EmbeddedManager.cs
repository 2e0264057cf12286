using Ham4Db.Cli.Hosting;
using Ham4Db.Functions.Api;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Publishing;
using Ham4Db.Runtime.Hosting;
using Microsoft.DurableTask.Client;
using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Functions.Hosting;

/// <summary>
/// Makes each instance of the function app one of several managers, with its timers and orchestrations on the embedded
/// engine. The platform's locks and queues take 15 to 60 s to notice a dead instance, and the managers' leases take 3 s.
/// </summary>
internal sealed class EmbeddedManager : IDisposable
{
    // The platform may start a worker before the previous one has exited. Other managers resume what this one leaves.
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("ham4db-runtime-");

    /// <summary>Registers the engine. Call it before the app's services are added.</summary>
    public void Register(IServiceCollection services)
    {
        services.AddEmbeddedRuntime(typeof(ApiFunction).Assembly.GetTypes(), _directory.FullName);
        services.AddSingleton<IHostQueues, EmbeddedQueues>();
        services.AddSingleton<IShardQueue, EmbeddedShardQueue>();
        services.AddSingleton(new ThisManager(isOneOfSeveral: true));
        services.AddSingleton(provider => new LocalDurableClient(provider.GetRequiredService<DurableTaskClient>()));
    }

    /// <inheritdoc/>
    public void Dispose() => _directory.Delete(recursive: true);
}
