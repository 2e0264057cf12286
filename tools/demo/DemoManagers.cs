using System.Diagnostics;
using System.Reflection;
using System.Text.Json;
using Ham4Db.Cli.Client;
using Ham4Db.Functions.Configuration;
using Ham4Db.Topologies;

namespace Ham4Db.Cli.Demo;

/// <summary>Several managers, each a process of its own, and the MariaDB server in which they keep their tables.</summary>
internal sealed class DemoManagers : IAsyncDisposable
{
    private const string Schema = "ham4db";
    private const string Account = "ham4db_store";

    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(60);

    private readonly Topology _store;
    private readonly List<(Uri Address, Process Process)> _running = [];

    private DemoManagers(Topology store) => _store = store;

    /// <summary>Where they serve, the killed ones included.</summary>
    public IReadOnlyList<Uri> Addresses { get; private set; } = [];

    /// <summary>Starts them; returns when each serves.</summary>
    /// <param name="options">The configuration of all.</param>
    /// <param name="count">How many.</param>
    /// <param name="progress">Is told what takes time.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public static async Task<DemoManagers> StartAsync(
        Ham4DbOptions options,
        int count,
        IProgress<string> progress,
        CancellationToken cancellationToken
    )
    {
        progress.Report("Starting the database that the managers share");
        var managers = new DemoManagers(
            await Topology.StartAsync(
                new TopologyOptions
                {
                    Layout = new TopologyLayout([-1]),
                    SemiSync = false,
                    Progress = progress,
                },
                cancellationToken
            )
        );
        try
        {
            var server = managers._store.Primary;
            var password = Guid.NewGuid().ToString("N");
            await server.ExecuteAsync(
                $"CREATE DATABASE {Schema}; CREATE USER {Account}@'%' IDENTIFIED BY '{password}'; GRANT ALL ON {Schema}.* TO {Account}@'%'",
                cancellationToken
            );
            progress.Report($"Starting {count} managers");
            var shared = options with
            {
                Storage = $"mysql://{Account}:{password}@{server.Host}:{server.Port}/{Schema}",
            };
            // They are processes of their own, which could not tell what port they were given.
            if (shared.ListenAddress is [.. var host, ':', '0'])
            {
                shared = shared with { ListenAddress = $"{host}:{FreePorts.Choose()}" };
            }
            for (var i = 1; i <= count; i++)
            {
                await managers.LaunchAsync(
                    i == 1 ? shared : shared with { ListenAddress = $"127.0.0.1:{FreePorts.Choose()}" },
                    Path.Combine(options.DataFolder, $"manager-{i}")
                );
            }
            managers.Addresses = [.. managers._running.Select(manager => manager.Address)];
            await Task.WhenAll(managers.Addresses.Select(address => UntilItServesAsync(address, cancellationToken)));
            return managers;
        }
        catch
        {
            await managers.DisposeAsync();
            throw;
        }
    }

    /// <summary>Kills the manager that watches a cluster.</summary>
    /// <returns>Where it served.</returns>
    public async Task<Uri> KillInChargeAsync(ApiClient api, CancellationToken cancellationToken)
    {
        var work = (await api.GetAsync(ApiClient.Path("v2", "work"), cancellationToken)).Json;
        var name = work.GetProperty("probers")[0].GetProperty("process").GetString();
        var address = work.GetProperty("managers")
            .EnumerateArray()
            .First(manager => manager.GetProperty("name").GetString() == name)
            .GetProperty("address")
            .GetString()!;
        var inCharge = _running.First(manager => manager.Address.Authority == new Uri(address).Authority);
        _running.Remove(inCharge);
        inCharge.Process.Kill();
        await inCharge.Process.WaitForExitAsync(cancellationToken);
        inCharge.Process.Dispose();
        return inCharge.Address;
    }

    /// <summary>Returns when all of them have ended.</summary>
    public Task WaitAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(_running.Select(manager => manager.Process.WaitForExitAsync(cancellationToken)));

    public async ValueTask DisposeAsync()
    {
        foreach (var (_, process) in _running)
        {
            process.Kill();
            await process.WaitForExitAsync();
            process.Dispose();
        }

        await _store.DisposeAsync();
    }

    private async Task LaunchAsync(Ham4DbOptions options, string folder)
    {
        Directory.CreateDirectory(folder);
        var (file, defaults) = (Path.Combine(folder, "ham4db.conf.json"), new Ham4DbOptions());
        options = options with { DataFolder = folder };
        await File.WriteAllTextAsync(
            file,
            JsonSerializer.Serialize(
                OptionKey
                    .All.Where(key => !key.IsSame(options, defaults))
                    .ToDictionary(key => key.Name, key => key.Get(options))
            ),
            CancellationToken.None
        );
        // As one file it is its own program, and else one that dotnet runs.
        var program = Environment.ProcessPath!;
        string[] command =
            Path.GetFileNameWithoutExtension(program) == "dotnet"
                ? [program, Assembly.GetEntryAssembly()!.Location]
                : [program];
        var process = await CompanionProcess.StartAsync(
            [.. command, "up", "--config", file],
            Path.Combine(folder, "log")
        );
        _running.Add((new Uri($"http://{options.ListenAddress}/"), process));
    }

    private static async Task UntilItServesAsync(Uri address, CancellationToken cancellationToken)
    {
        using var http = new HttpClient { BaseAddress = address };
        var watch = Stopwatch.StartNew();
        while (true)
        {
            try
            {
                using var answer = await http.GetAsync("health/live", cancellationToken);
                if (answer.IsSuccessStatusCode)
                {
                    return;
                }
            }
            catch (HttpRequestException exception)
            {
                if (watch.Elapsed > StartLimit)
                {
                    throw new TopologyException(
                        $"The manager at {address} did not start: {exception.Message}",
                        exception
                    );
                }
            }

            await Task.Delay(100, cancellationToken);
        }
    }
}
