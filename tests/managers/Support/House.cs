using System.Diagnostics;
using System.Text.Json;
using Ham4Db.Storage.Tests.Sql;
using Ham4Db.Topologies;

namespace Ham4Db.Managers.Tests.Support;

/// <summary>Three MariaDB servers, a store, and managers that share it.</summary>
internal sealed class House : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    private readonly string _folder = Directory.CreateTempSubdirectory("ham4db-managers-").FullName;
    private readonly WritableChecker _checker;
    private readonly StoreServer? _store;
    private Topology? _hostStore;

    private House(Topology topology, StoreServer? store)
    {
        (Topology, _store) = (topology, store);
        _checker = new WritableChecker(topology.Servers);
        Inbox = new Inbox();
    }

    public Topology Topology { get; }

    public Inbox Inbox { get; }

    public List<ManagerProcess> Managers { get; } = [];

    public int MostWritable => _checker.MaxSimultaneouslyWritable;

    /// <summary>Returns when each manager shows the whole cluster, and the fleet is shared out.</summary>
    /// <param name="store">What they share; null where that lies on the very servers that they watch.</param>
    /// <param name="count">How many managers.</param>
    public static async Task<House> StartAsync(StoreServer? store, int count)
    {
        if (store is not null)
        {
            await store.InitializeAsync();
        }
        var house = new House(await Topology.StartAsync(Servers), store);
        try
        {
            var address = store?.NewAddress() ?? await house.MakeStoreAsync();
            for (var i = 0; i < count; i++)
            {
                house.Managers.Add(
                    new ManagerProcess(
                        Path.Combine(house._folder, $"{i + 1}"),
                        "127.0.0.1",
                        house.Settings(address),
                        []
                    )
                );
            }
            await house.StartManagersAsync();
            return house;
        }
        catch
        {
            await house.DisposeAsync();
            throw;
        }
    }

    /// <summary>The same with each server and each of three managers on a host of its own.</summary>
    /// <param name="isStoreOnCluster">The store is on the watched servers, rather than on another host.</param>
    public static async Task<House> StartApartAsync(bool isStoreOnCluster = false)
    {
        var layout = Servers.Layout;
        var house = new House(
            await Topology.StartAsync(Servers with { UseNetworkNamespaces = true, SpareHosts = 3 }),
            store: null
        );
        try
        {
            var network = house.Topology.Network!;
            var address = await (isStoreOnCluster ? house.MakeStoreAsync() : house.MakeHostStoreAsync(network));
            for (var host = layout.SourceOf.Count; host < layout.SourceOf.Count + 3; host++)
            {
                house.Managers.Add(
                    new ManagerProcess(
                        Path.Combine(house._folder, $"{host}"),
                        network.AddressOf(host),
                        house.Settings(address),
                        ["ip", "netns", "exec", network.NamespaceOf(host)]
                    )
                );
            }
            await house.StartManagersAsync();
            return house;
        }
        catch
        {
            await house.DisposeAsync();
            throw;
        }
    }

    /// <summary>The number of a manager's host in the network.</summary>
    public int HostOf(ManagerProcess manager) => Topology.Servers.Count + Managers.IndexOf(manager);

    // Without init-rpl-role, a primary that is killed in mid-commit returns diverged and is rightly not rejoined.
    private static readonly TopologyOptions Servers = new()
    {
        Layout = TopologyLayout.ThreeNodes,
        ExtraSettings = Enumerable
            .Range(0, 3)
            .ToDictionary(server => server, IReadOnlyList<string> (_) => ["init-rpl-role=SLAVE"]),
    };

    private const int Shards = 6;

    private const string Account =
        "CREATE DATABASE ham4db; CREATE USER store@'%' IDENTIFIED BY 'secret'; GRANT ALL ON ham4db.* TO store@'%'";

    private async Task StartManagersAsync()
    {
        await Task.WhenAll(Managers.Select(manager => manager.StartAsync()));
        await UntilWellAsync();
        await UntilAsync("one of them leads", async () => await FindLeadAsync() is not null);
        await UntilAsync("the shards are shared out", () =>
        {
            var counts = Managers.Select(CountShards).ToList();
            var isEven = counts.Max() == counts.Min();
            return Task.FromResult(counts.Sum() == Shards && (isEven || Managers.Any(HasMissedProbes)));
        });
    }

    // On a busy machine, a manager can miss probes. It then leaves that shard to the others for ten minutes.
    private static bool HasMissedProbes(ManagerProcess manager) =>
        manager.ReadLog().Contains("handing it to another manager", StringComparison.Ordinal);

    private static int CountShards(ManagerProcess manager)
    {
        var log = manager.ReadLog().AsSpan();
        return log.Count("is probed by this process") - log.Count("is not probed by this process");
    }

    private async Task<string> MakeStoreAsync()
    {
        await Topology.Primary.ExecuteAsync(Account);
        return $"mysql://store:secret@{string.Join(',', Topology.Servers.Select(server => $"{server.Host}:{server.Port}"))}/ham4db";
    }

    private async Task<string> MakeHostStoreAsync(TopologyNetwork network)
    {
        _hostStore = await Topology.StartAsync(
            new TopologyOptions
            {
                Layout = new([-1]),
                SemiSync = false,
                ExtraSettings = new Dictionary<int, IReadOnlyList<string>>
                {
                    [0] = ["bind-address=" + network.HostAddress],
                },
            }
        );
        await _hostStore.Primary.ExecuteAsync(Account);
        return $"mysql://store:secret@{network.HostAddress}:{_hostStore.Primary.Port}/ham4db";
    }

    private Dictionary<string, object> Settings(string storage) =>
        new()
        {
            ["Storage"] = storage,
            ["MySQLTopologyUser"] = Topology.ManagerUser,
            ["MySQLTopologyPassword"] = Topology.ManagerPassword,
            ["MySQLReplicationUser"] = Topology.ReplicationUser,
            ["MySQLReplicationPassword"] = Topology.ReplicationPassword,
            ["DiscoverySeeds"] = new[] { $"{Topology.Primary.Host}:{Topology.Primary.Port}" },
            ["RecoverMasterClusterFilters"] = new[] { "*" },
            ["RecoveryPeriodBlockSeconds"] = 1,
            ["InstancePollSeconds"] = 1,
            ["HangToleranceMilliseconds"] = 1700,
            ["Webhooks"] = new[] { new { Name = "inbox", Url = Inbox.Address } },
        };

    /// <summary>The manager that says it leads; null while none or two do.</summary>
    public async Task<ManagerProcess?> FindLeadAsync()
    {
        var running = Managers.Where(manager => manager.IsRunning).ToList();
        var statuses = await Task.WhenAll(running.Select(manager => manager.StatusAsync("api/leader-check")));
        return running.Zip(statuses).Where(pair => pair.Second == 200).ToList() is [var (lead, _)] ? lead : null;
    }

    /// <summary>The manager that probes the cluster.</summary>
    public async Task<ManagerProcess> FindProberAsync()
    {
        var started = Stopwatch.GetTimestamp();
        ManagerProcess? found = null;
        await UntilAsync("somebody probes the cluster", async () =>
        {
            // An older heartbeat may name a manager that has handed the cluster to another since.
            var waited = Stopwatch.GetElapsedTime(started).TotalSeconds;
            var status = (await AnyAsync("api/v2/work"))?.GetProperty("probers");
            var name =
                status?.EnumerateArray().ToList() is [var prober] && IsNewer(prober, waited)
                    ? prober.GetProperty("process").GetString()
                    : null;
            if (name is null)
            {
                // It would match the missing response of an unreachable manager below.
                return false;
            }

            foreach (var manager in Managers.Where(manager => manager.IsRunning))
            {
                if ((await manager.TryGetAsync("api/v2/work"))?.GetProperty("process").GetString() == name)
                {
                    found = manager;
                }
            }

            return found is not null;
        });
        return found!;

        static bool IsNewer(JsonElement prober, double seconds) =>
            prober.TryGetProperty("oldestSeconds", out var age)
            && age.ValueKind == JsonValueKind.Number
            && age.GetDouble() < seconds;
    }

    /// <summary>What the first manager that answers says.</summary>
    public async Task<JsonElement?> AnyAsync(string path)
    {
        // One that hangs would take its time each time.
        var asked = Managers.Where(manager => manager.IsRunning).Select(manager => manager.TryGetAsync(path)).ToList();
        await foreach (var answer in Task.WhenEach(asked))
        {
            if (await answer is { } found)
            {
                return found;
            }
        }

        return null;
    }

    /// <summary>The address of the present primary, as the first manager has it that answers.</summary>
    public async ValueTask<(string Host, int Port)> FindPrimaryAsync(CancellationToken cancellationToken)
    {
        var clusters = await AnyAsync("api/v2/clusters") ?? throw new InvalidOperationException("No manager answers.");
        var primary = clusters[0].GetProperty("primary");
        return (primary.GetProperty("host").GetString()!, primary.GetProperty("port").GetInt32());
    }

    /// <summary>Recoveries, newest first, as a manager has them.</summary>
    public async Task<IReadOnlyList<JsonElement>> RecoveriesAsync() =>
        [.. (await AnyAsync("api/v2/recoveries"))?.EnumerateArray() ?? default];

    public async Task<DatabaseServer> PrimaryAsync()
    {
        var (host, port) = await FindPrimaryAsync(default);
        return Topology.Servers.Single(server => server.Port == port && server.Host == host);
    }

    /// <summary>Waits until every running manager shows all servers, and none with a problem.</summary>
    public Task UntilWellAsync() =>
        UntilAsync("every manager shows the cluster", async () =>
            (await Task.WhenAll(Managers.Where(manager => manager.IsRunning).Select(IsWellAsync))).All(isWell => isWell)
        );

    /// <summary>Waits until one server takes writes and all others replicate from it.</summary>
    public Task UntilWholeAsync() => UntilAsync("one takes writes and all others follow it", async () =>
        {
            var primary = await PrimaryAsync();
            foreach (var server in Topology.Servers)
            {
                if (!server.IsRunning)
                {
                    return false;
                }
                var isWritable = await server.QueryAsync<string>("SELECT @@global.read_only") is "0" or "OFF";
                var source = await server.QueryRowsAsync("SHOW SLAVE STATUS") is [var row, ..] ? row : null;
                if (
                    server == primary
                        ? !isWritable || source is not null
                        : isWritable
                            || source?["Slave_IO_Running"] != "Yes"
                            || source["Master_Port"] != $"{primary.Port}"
                            || source["Master_Host"] != primary.Host
                )
                {
                    return false;
                }
            }

            return true;
        });

    public async Task UntilAsync(string what, Func<Task<bool>> condition)
    {
        var start = RunClock.Now;
        while (true)
        {
            try
            {
                if (await condition())
                {
                    return;
                }
            }
            catch (Exception exception) when (exception is InvalidOperationException or System.Data.Common.DbException)
            {
                // A server or a manager is not there yet.
            }

            Assert.True(RunClock.Now - start < Patience, $"In vain: {what}\n{await DescribeAsync()}");
            await Task.Delay(50, TestContext.Current.CancellationToken);
        }
    }

    /// <summary>What the managers know and have logged.</summary>
    public async Task<string> DescribeAsync()
    {
        List<string> servers = [];
        foreach (var server in Topology.Servers.Where(server => server.IsRunning))
        {
            var source = await server.QueryRowsAsync("SHOW SLAVE STATUS") is [var row, ..]
                ? $"follows {row["Master_Port"]}, receiver {row["Slave_IO_Running"]}, applier {row["Slave_SQL_Running"]}: {row["Last_IO_Error"]}{row["Last_SQL_Error"]}"
                : "follows nobody";
            servers.Add(
                $"{server.Port}: read-only {await server.QueryAsync<string>("SELECT @@global.read_only")}, {source}"
            );
        }

        foreach (var recovery in await RecoveriesAsync())
        {
            var detail = await AnyAsync($"api/v2/recoveries/{recovery.GetProperty("uid").GetString()}");
            servers.AddRange(detail?.GetProperty("steps").EnumerateArray().Select(step => $"{step}") ?? []);
        }

        foreach (var happened in (await AnyAsync("api/v2/audit"))?.EnumerateArray().Take(20) ?? [])
        {
            servers.Add($"{happened}");
        }
        return $"{string.Join('\n', servers)}\n{await AnyAsync("api/v2/recoveries")}\n{await AnyAsync("api/v2/clusters")}\n{string.Join('\n', Managers)}";
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var manager in Managers)
        {
            await manager.DisposeAsync();
        }
        await _checker.DisposeAsync();
        await Topology.DisposeAsync();
        if (_store is not null)
        {
            await _store.DisposeAsync();
        }
        if (_hostStore is not null)
        {
            await _hostStore.DisposeAsync();
        }
        Inbox.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private async Task<bool> IsWellAsync(ManagerProcess manager) =>
        await manager.TryGetAsync("api/v2/clusters") is { } clusters
        && clusters.GetArrayLength() == 1
        && clusters[0].GetProperty("instances").GetInt32() == Topology.Servers.Count
        && clusters[0].GetProperty("instancesWithProblems").GetInt32() == 0;
}
