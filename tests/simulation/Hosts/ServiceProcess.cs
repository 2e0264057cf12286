using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Ham4Db.Simulator.Hosts;

/// <summary>Runs the hosted services of a manager or an agent in a simulated process, as the generic host would.</summary>
internal sealed class ServiceProcess : IHostApplicationLifetime, IDisposable
{
    private readonly World _world;
    private readonly CancellationTokenSource _stopping = new();
    private List<IHostedService> _hosted = [];

    public ServiceProcess(World world, SimProcess process, Action<IServiceCollection> register)
    {
        _world = world;
        Process = process;
        var services = new ServiceCollection()
            .AddSingleton<TimeProvider>(process.Clock)
            .AddSingleton(new Random(world.Scheduler.Random.Next()))
            .AddSingleton<IHostApplicationLifetime>(this)
            .AddSingleton<ILoggerFactory>(new ProductLog(world, process))
            .AddSingleton(typeof(ILogger<>), typeof(Logger<>));
        register(services);
        Services = services.BuildServiceProvider();
    }

    public SimProcess Process { get; }

    public ServiceProvider Services { get; }

    public bool IsServing { get; private set; }

    public CancellationToken ApplicationStarted => new(canceled: true);

    public CancellationToken ApplicationStopping => _stopping.Token;

    public CancellationToken ApplicationStopped => CancellationToken.None;

    private IEnumerable<IHostedLifecycleService> Phased => _hosted.OfType<IHostedLifecycleService>();

    public async Task StartAsync()
    {
        _hosted = [.. Services.GetServices<IHostedService>()];
        await ForEachAsync(Phased, service => service.StartingAsync(CancellationToken.None));
        await ForEachAsync(_hosted, service => service.StartAsync(CancellationToken.None));
        IsServing = true;
        await ForEachAsync(Phased, service => service.StartedAsync(CancellationToken.None));
        foreach (var loop in _hosted.OfType<BackgroundService>())
        {
            _world.Scheduler.Observe(StopAfterFailureAsync(loop.ExecuteTask ?? Task.CompletedTask));
        }
    }

    public void StopApplication() => Process.Start(StopAsync);

    /// <summary>Disposing of the services would run their code, which a dead process never does.</summary>
    public void Dispose() => _stopping.Dispose();

    private static async Task ForEachAsync<T>(IEnumerable<T> services, Func<T, Task> step)
    {
        foreach (var service in services)
        {
            await step(service);
        }
    }

    private async Task StopAsync()
    {
        if (_stopping.IsCancellationRequested)
        {
            return;
        }

        _hosted.Reverse();
        await ForEachAsync(Phased, service => service.StoppingAsync(CancellationToken.None));
        await _stopping.CancelAsync();
        IsServing = false;
        await ForEachAsync(_hosted, service => service.StopAsync(CancellationToken.None));
        await ForEachAsync(Phased, service => service.StoppedAsync(CancellationToken.None));
        Process.Kill();
    }

    private async Task StopAfterFailureAsync(Task loop)
    {
        await loop.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (loop.Exception?.InnerException is { } failure)
        {
            _world.Tell($"{Process.Name} exits after an unhandled exception: {failure.Message}");
            await StopAsync();
        }
    }
}
