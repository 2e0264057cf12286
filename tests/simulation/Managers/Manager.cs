using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text;
using Ham4Db.Functions.Fleet;
using Ham4Db.Runtime.Hosting;
using Ham4Db.Runtime.Persistence;
using Ham4Db.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Simulator.Managers;

/// <summary>A manager's host. Its tables and its real runtime.db outlive its processes.</summary>
internal sealed class Manager(Site site, string name) : Daemon(site.World, site.World.AddHost(name), name)
{
    private ServiceProcess? _service;
    private DurableStore? _runtime;

    public string DataFolder => Path.Combine(site.Folder, Host.Name);

    public Uri Address => new($"http://{Host.Address}:3000");

    /// <summary>Its store, or its copy of the shared one.</summary>
    public Tables Tables { get; } = new();

    public override SimProcess? Listening => _service is { IsServing: true } ? Process : null;

    // A directory in the place of the file makes the product's test write fail.
    private string RoomProbe => Path.Combine(DataFolder, $".room-{Environment.ProcessId}");

    public override void Stop() => _service?.StopApplication();

    public void SetDiskFull(bool isFull)
    {
        Host.IsDiskFull = isFull;
        if (isFull)
        {
            Directory.CreateDirectory(RoomProbe);
        }
        else if (Directory.Exists(RoomProbe))
        {
            Directory.Delete(RoomProbe);
        }

        if (_runtime is not null)
        {
            WriterOf(_runtime).Execute($"PRAGMA query_only = {isFull}");
        }
    }

    /// <summary>A backup of the store has no runtime.db.</summary>
    public void DeleteRuntime()
    {
        foreach (var file in Directory.GetFiles(DataFolder, "runtime.db*"))
        {
            File.Delete(file);
        }
    }

    /// <summary>Serves a request that has reached its process.</summary>
    public void Serve(string method, string url, byte[]? body, Action<ApiResponse> answer)
    {
        var services = _service!.Services;
        World.Scheduler.Observe(RespondAsync());

        async Task RespondAsync() => answer(await ApiRoutes.HandleAsync(services, method, url, body));
    }

    /// <summary>Calls its API from its own host, as an operator who is logged in there.</summary>
    /// <returns>Null if it does not respond in time.</returns>
    public Task<ApiResponse?> CallAsync(string path, string? body, TimeSpan timeout, string? method = null)
    {
        var nature = World.Scheduler.Nature;
        var response = new TaskCompletionSource<ApiResponse?>();
        if (Listening is not { } process)
        {
            return Task.FromResult<ApiResponse?>(null);
        }

        nature.After(timeout, () => End(result: null));
        var content = body is null ? null : Encoding.UTF8.GetBytes(body);
        process.Exited += Abort;
        process.Post(() =>
            Serve(method ?? (body is null ? "GET" : "POST"), $"/api/v2/{path}", content, result =>
                nature.Post(() => End(result))
            )
        );
        return response.Task;

        void Abort() => nature.Post(() => End(result: null));

        void End(ApiResponse? result)
        {
            process.Exited -= Abort;
            response.TrySetResult(result);
        }
    }

    protected override void Launch(SimProcess process)
    {
        var service = new ServiceProcess(World, process, new ManagerServices(site, this, process).Register);
        _service = service;
        process.Exited += CloseFiles;
        process.Start(() => RunAsync(service));
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "writer")]
    private static extern ref SqlSession WriterOf(DurableStore store);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "memory")]
    private static extern ref SqlSession? MemoryOf(DurableStore store);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "readers")]
    private static extern ref ConcurrentBag<SqlSession> ReadersOf(DurableStore store);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "lockFile")]
    private static extern ref FileStream LockOf(DurableStore store);

    private static bool TryOpenStore(ServiceProcess service)
    {
        try
        {
            _ = service.Services.GetRequiredService<ITableStore>();
            return true;
        }
        catch (StoreUnavailableException)
        {
            return false;
        }
    }

    private async Task RunAsync(ServiceProcess service)
    {
        if (Host.IsDiskFull || !TryOpenStore(service))
        {
            service.Process.Kill();
            return;
        }

        var engine = service.Services.GetRequiredService<RuntimeEngine>();
        engine.Open();
        _runtime = engine.Store;
        await service.StartAsync();
    }

    // The operating system closes the files of a process that dies.
    private void CloseFiles()
    {
        if (_runtime is { } store)
        {
            _runtime = null;
            ReadersOf(store).ToList().ForEach(reader => reader.Dispose());
            ReadersOf(store).Clear();
            WriterOf(store).Dispose();
            MemoryOf(store)?.Dispose();
            LockOf(store).Dispose();
            _service!.Services.GetRequiredService<ServiceMetrics>().Dispose();
        }
    }
}
