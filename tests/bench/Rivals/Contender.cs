using System.Diagnostics;
using System.Text.Json;
using Ham4Db.Storage.Tests;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Bench.Rivals;

/// <summary>The managers of one product, each a process: Ham4Db, or any program that reads orchestrator's configuration and speaks its API.</summary>
/// <param name="product">Which.</param>
/// <param name="servers">What they watch.</param>
internal sealed class Contender(Product product, BenchServers servers) : IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ham4db-rival-").FullName;
    private readonly HttpClient _http = new();
    private readonly List<(string Api, Process Process)> _managers = [];
    private readonly List<string[]> _commands = [];
    private Topology? _store;
    private AzuriteServer? _azurite;

    /// <summary>The host under which Ham4Db runs; null for <see cref="Service"/>.</summary>
    public static FunctionsHost? Host { get; set; }

    /// <summary>How Ham4Db is started.</summary>
    public static string[] Service { get; set; } = ["dotnet", Path.Combine(AppContext.BaseDirectory, "ham4db.dll")];

    /// <summary>Settings of Ham4Db beyond those of the servers. With <c>Storage</c>, no server is started for the store.</summary>
    public Dictionary<string, object> Settings { get; init; } = [];

    /// <summary>Holds a directory for each manager.</summary>
    public string Folder => _folder;

    /// <summary>The API of each manager.</summary>
    public IReadOnlyList<string> Apis => [.. _managers.Select(manager => manager.Api)];

    private bool HasAgents => product.IsOurs && servers.IsProtected;

    /// <summary>The managers, and the database that they share.</summary>
    public IEnumerable<int> ProcessIds =>
        _managers.Select(manager => manager.Process.Id).Concat(_store?.Servers.Select(server => server.Pid) ?? []);

    /// <summary>Returns when each of them knows all servers, and one leads.</summary>
    public async Task StartAsync(int count, CancellationToken cancellationToken)
    {
        if (product.Rival is null && Host is not null)
        {
            _azurite = new AzuriteServer { HasQueues = true, HasBlobs = true };
            await _azurite.InitializeAsync();
        }
        else if (product.Rival is null && count > 1 && !Settings.ContainsKey("Storage"))
        {
            _store = await Topology.StartAsync(
                new TopologyOptions { Layout = new([-1]), SemiSync = false },
                cancellationToken
            );
            await _store.Primary.ExecuteAsync(
                "CREATE DATABASE ham4db; CREATE USER store@'%' IDENTIFIED BY 'secret'; GRANT ALL ON ham4db.* TO store@'%'",
                cancellationToken
            );
        }

        var peers = Enumerable.Range(0, count).Select(_ => FreeAddress()).ToList();
        foreach (var peer in peers)
        {
            var (folder, address) = (
                Directory.CreateDirectory(Path.Combine(_folder, $"{_managers.Count}")).FullName,
                FreeAddress()
            );
            var settings = Common(address)
                .Concat(product.Rival is null ? Own(folder) : OfRival(folder, peer, peers))
                .ToDictionary();
            var file = Path.Combine(folder, "conf.json");
            await File.WriteAllTextAsync(file, JsonSerializer.Serialize(settings), cancellationToken);
            var command = _azurite is null
                ? CommandFor(file)
                : Host!.CommandFor(address, _azurite.ConnectionString, settings);
            _commands.Add(command);
            _managers.Add(
                ($"http://{address}/api/", await CompanionProcess.StartAsync(command, Path.Combine(folder, "log")))
            );
        }

        foreach (var (api, process) in _managers)
        {
            while (
                await TryGetAsync(api + "all-instances") is not { ValueKind: JsonValueKind.Array } all
                || all.GetArrayLength() < servers.All.Count
            )
            {
                if (process.HasExited)
                {
                    throw new InvalidOperationException(
                        $"A manager ended at its start: {File.ReadLines(Path.Combine(_folder, "0", "log")).LastOrDefault()}"
                    );
                }
                foreach (var server in servers.All)
                {
                    await TryGetAsync($"{api}{servers.PathPrefix}discover/{server.Host}/{server.Port}");
                }
                await Task.Delay(500, cancellationToken);
            }
        }

        while (
            (await Task.WhenAll(_managers.Select(manager => TryGetAsync(manager.Api + "leader-check")))).All(answer =>
                answer is null
            )
        )
        {
            await Task.Delay(500, cancellationToken);
        }

        if (HasAgents)
        {
            await servers.StartAgentsAsync([.. Apis.Select(api => new Uri(new Uri(api), "/"))]);
            await UntilProtectedAsync(cancellationToken);
        }
    }

    /// <summary>The summary of the only cluster, as the first manager reports it; null if it does not answer.</summary>
    public async Task<JsonElement?> FindClusterAsync() =>
        await TryGetAsync(_managers[0].Api + "v2/clusters") is { ValueKind: JsonValueKind.Array } clusters
        && clusters.GetArrayLength() == 1
            ? clusters[0]
            : null;

    /// <summary>Waits until the cluster is protected.</summary>
    /// <exception cref="InvalidOperationException">The wait was canceled; the message has the cluster's state.</exception>
    public async Task UntilProtectedAsync(CancellationToken cancellationToken)
    {
        while (await FindClusterAsync() is var cluster && !IsProtected(cluster))
        {
            if (cancellationToken.IsCancellationRequested)
            {
                throw new InvalidOperationException($"The cluster is not protected: {cluster}");
            }
            await Task.Delay(500, CancellationToken.None);
        }

        static bool IsProtected(JsonElement? cluster) =>
            cluster?.GetProperty("protection") is { ValueKind: JsonValueKind.Object } protection
            && protection.GetProperty("isProtected").GetBoolean();
    }

    /// <summary>Sends SIGKILL to the last manager and starts it again.</summary>
    public Task RestartLastAsync() => RestartAsync(_managers.Count - 1, ServerLauncher.SignalKill);

    /// <summary>Ends a manager with a signal and starts it again.</summary>
    public async Task RestartAsync(int index, int signal)
    {
        var (api, process) = _managers[index];
        ServerLauncher.Signal(process, signal);
        await process.WaitForExitAsync();
        process.Dispose();
        var log = Path.Combine(_folder, $"{index}", "log");
        _managers[index] = (api, await CompanionProcess.StartAsync(_commands[index], log));
    }

    /// <summary>Waits until every manager serves from the shared store.</summary>
    public async Task UntilReadyAsync(CancellationToken cancellationToken)
    {
        foreach (var api in Apis)
        {
            while (await TryGetAsync(api + "v2/managers") is null || !await IsReadyAsync(api))
            {
                await Task.Delay(200, cancellationToken);
            }
        }

        async Task<bool> IsReadyAsync(string api)
        {
            using var answer = await _http.GetAsync(new Uri(new Uri(api), "/health/ready"), cancellationToken);
            return answer.IsSuccessStatusCode;
        }
    }

    /// <summary>The one that would replace the primary: the rival's leader, and of ours the one that probes the cluster.</summary>
    public async Task<Process> FindInChargeAsync()
    {
        foreach (var (api, process) in _managers)
        {
            if (await TryGetAsync(api + (product.Rival is null ? "v2/work" : "leader-check")) is not { } answer)
            {
                continue;
            }
            if (
                product.Rival is not null
                || answer
                    .GetProperty("probers")[0]
                    .GetProperty("process")
                    .ValueEquals(answer.GetProperty("process").GetString())
            )
            {
                return process;
            }
        }

        throw new InvalidOperationException("No manager is in charge.");
    }

    public async Task SwitchOverAsync(
        IDatabaseServer primary,
        IDatabaseServer successor,
        CancellationToken cancellationToken
    )
    {
        using var answer = await _http.GetAsync(
            $"{_managers[0].Api}graceful-master-takeover-auto/{primary.Host}/{primary.Port}/{successor.Host}/{successor.Port}",
            cancellationToken
        );
        if (!answer.IsSuccessStatusCode)
        {
            throw new InvalidOperationException(
                (await answer.Content.ReadFromJsonAsync<JsonElement>(cancellationToken))
                    .GetProperty("Message")
                    .GetString()
            );
        }
    }

    /// <summary>When each phase of our latest recovery had ended; nothing of a rival.</summary>
    public async Task<Dictionary<string, DateTimeOffset>> ReadPhasesAsync(CancellationToken cancellationToken)
    {
        if (product.Rival is not null)
        {
            return [];
        }
        var api = _managers.First(manager => !manager.Process.HasExited).Api + "v2/recoveries";
        while (true)
        {
            var latest = (await _http.GetFromJsonAsync<JsonElement>(api, cancellationToken))[0];
            if (latest.TryGetProperty("endedAt", out var ended) && ended.ValueKind == JsonValueKind.String)
            {
                Dictionary<string, DateTimeOffset> phases = new()
                {
                    ["opened"] = latest.GetProperty("startedAt").GetDateTimeOffset(),
                };
                var detail = await _http.GetFromJsonAsync<JsonElement>(
                    $"{api}/{latest.GetProperty("uid")}",
                    cancellationToken
                );
                foreach (
                    var step in detail
                        .GetProperty("steps")
                        .EnumerateArray()
                        .Where(step => step.GetProperty("endedAt").ValueKind == JsonValueKind.String)
                )
                {
                    phases.TryAdd(
                        $"{step.GetProperty("step")} begun",
                        step.GetProperty("startedAt").GetDateTimeOffset()
                    );
                    phases[$"{step.GetProperty("step")} ended"] = step.GetProperty("endedAt").GetDateTimeOffset();
                }

                phases["closed"] = ended.GetDateTimeOffset();
                return phases;
            }

            await Task.Delay(50, cancellationToken);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var (_, process) in _managers)
        {
            process.Kill(entireProcessTree: true);
            await process.WaitForExitAsync();
            process.Dispose();
        }

        if (_store is not null)
        {
            await _store.DisposeAsync();
        }
        if (_azurite is not null)
        {
            await _azurite.DisposeAsync();
        }
        _http.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private string FreeAddress() => $"{servers.ManagerHost}:{FreePorts.Choose()}";

    private string[] CommandFor(string file) =>
        product.Rival is null
            ? [.. product.Service, "up", "--config", file]
            : ["sh", "-c", "exec " + product.Rival.Replace("{config}", file, StringComparison.Ordinal)];

    private Dictionary<string, object> Common(string address) =>
        new(servers.Settings)
        {
            ["ListenAddress"] = address,
            ["HTTPAdvertise"] = $"http://{address}",
            ["RecoverMasterClusterFilters"] = new[] { "*" },
        };

    private Dictionary<string, object> Own(string folder)
    {
        Dictionary<string, object> settings = new(Settings) { ["DataFolder"] = Path.Combine(folder, "data") };
        if (HasAgents)
        {
            settings["DataLossPolicy"] = "require";
            settings["AgentToken"] = NodeAgent.Token;
            settings["AgentAllowPlaintext"] = true;
        }
        if (HasAgents && servers.Owner is Topology topology)
        {
            settings["MySQLReplicationUser"] = topology.ReplicationUser;
            settings["MySQLReplicationPassword"] = topology.ReplicationPassword;
        }
        if (_store is not null)
        {
            settings["Storage"] = $"mysql://store:secret@127.0.0.1:{_store.Primary.Port}/ham4db";
        }
        return settings;
    }

    // Its quickest poll, and no promotion before what was received is applied.
    private static Dictionary<string, object> OfRival(string folder, string peer, List<string> peers) =>
        new()
        {
            ["InstancePollSeconds"] = 1,
            ["DelayMasterPromotionIfSQLThreadNotUpToDate"] = true,
            ["DiscoverByShowSlaveHosts"] = true,
            ["HostnameResolveMethod"] = "none",
            ["MySQLHostnameResolveMethod"] = "none",
            ["BackendDB"] = "sqlite",
            ["SQLite3DataFile"] = Path.Combine(folder, "backend.db"),
            ["RaftEnabled"] = peers.Count > 1,
            ["RaftDataDir"] = folder,
            ["RaftBind"] = peer,
            ["RaftNodes"] = peers,
        };

    private async Task<JsonElement?> TryGetAsync(string address)
    {
        try
        {
            return await _http.GetFromJsonAsync<JsonElement>(address);
        }
        catch (Exception exception) when (exception is HttpRequestException or JsonException)
        {
            return null;
        }
    }
}
