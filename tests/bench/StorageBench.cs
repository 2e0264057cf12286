using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Records;
using Ham4Db.Storage;
using Ham4Db.Topologies;

namespace Ham4Db.Bench;

/// <summary>How long the store's main operations take, one after another, on every store: 200 clusters of five in it; and how much it does when many ask at once.</summary>
internal static class StorageBench
{
    private const int Clusters = 200;
    private const int ClusterSize = 5;
    private const int AtOnce = 64;

    public static async Task<int> RunAsync(string[] args)
    {
        var rounds = int.Parse(BenchArguments.Find(args, "--rounds") ?? "200", CultureInfo.InvariantCulture);
        var folder = Directory.CreateTempSubdirectory("ham4db-bench-storage-").FullName;
        try
        {
            await using (var sqlite = new SqliteTableStore(Path.Combine(folder, "fleet.db")))
            {
                await MeasureAsync("sqlite", sqlite, rounds);
            }
            await StoreServers.OnMySqlAsync(ServerFlavor.MariaDb, store => MeasureAsync("mariadb", store, rounds));
            await StoreServers.OnMySqlAsync(ServerFlavor.MySql, store => MeasureAsync("mysql", store, rounds));
            await StoreServers.OnPostgreSqlAsync(store => MeasureAsync("postgresql", store, rounds));
            await using var emulator = await CountedTables.StartAsync();
            await MeasureAsync("tables on the emulator", TableStoreFactory.Open(emulator.ConnectionString), rounds);
            return 0;
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static async Task MeasureAsync(string name, ITableStore tables, int rounds)
    {
        var store = new FleetStore(tables);
        var members = Enumerable
            .Range(0, Clusters)
            .Select(cluster => BenchFleet.Cluster($"c{cluster}", ClusterSize, intermediates: 1))
            .ToList();
        for (var i = 0; i < Clusters; i++)
        {
            await store.Members.SaveAsync($"c{i}", members[i], default);
            foreach (var member in members[i])
            {
                await store.Directory.SaveAsync(
                    new DirectoryEntry(member.Key, $"c{i}", member.Snapshot.ServerId, BenchFleet.Now),
                    default
                );
            }
            if (!await store.States.TrySaveAsync($"c{i}", new ClusterState(), version: null, default))
            {
                throw new InvalidOperationException("The store is not empty.");
            }
        }

        await PrintAsync(name, "find an address", rounds, i => store.Clusters.FindAsync($"c{i % Clusters}", default));
        await PrintAsync(name, "read a cluster's instances", rounds, i =>
            store.Members.ListAsync($"c{i % Clusters}", default)
        );
        await PrintAsync(name, "read all addresses", Math.Max(1, rounds / 10), _ => store.Directory.GetAsync(default));
        await PrintAsync(name, "read a cluster's decisions", rounds, i =>
            store.States.GetAsync($"c{i % Clusters}", default)
        );
        await PrintAsync(name, "write a heartbeat", rounds, i =>
            store.Heartbeats.UpsertAsync(
                $"c{i % Clusters}",
                new Heartbeat(BenchFleet.Now.AddSeconds(i), "bench"),
                default
            )
        );
        await PrintAsync(name, "write a cluster's instances", rounds, i =>
            store.Members.SaveAsync($"c{i % Clusters}", members[i % Clusters], default)
        );
        await PrintAsync(name, "write a decision unless somebody else did", rounds, async i =>
        {
            var (state, version) = await store.States.GetVersionedAsync($"c{i % Clusters}", default);
            if (!await store.States.TrySaveAsync($"c{i % Clusters}", state with { Epoch = i }, version, default))
            {
                throw new InvalidOperationException("Nobody else writes.");
            }
        });
        if (tables is IChangeFeed { IsImmediate: true } feed)
        {
            await PrintAsync(name, "ask whether anything has changed", rounds, async _ =>
                await feed.GetPositionAsync(default)
            );
        }
        await PrintRateAsync(name, "look-ups of an address", rounds, i =>
            store.Clusters.FindAsync($"c{i % Clusters}", default)
        );
        await PrintRateAsync(name, "heartbeats", rounds, i =>
            store.Heartbeats.UpsertAsync(
                $"c{i % Clusters}",
                new Heartbeat(BenchFleet.Now.AddSeconds(i), "bench"),
                default
            )
        );
    }

    private static async Task PrintRateAsync(string name, string what, int rounds, Func<int, Task> run)
    {
        var started = Stopwatch.GetTimestamp();
        await Task.WhenAll(
            Enumerable
                .Range(0, AtOnce)
                .Select(asker =>
                    Task.Run(async () =>
                    {
                        for (var i = 0; i < rounds; i++)
                        {
                            await run((asker * rounds) + i);
                        }
                    })
                )
        );
        var rate = AtOnce * rounds / Stopwatch.GetElapsedTime(started).TotalSeconds;
        Console.WriteLine(
            JsonSerializer.Serialize(
                new
                {
                    Store = name,
                    Operation = $"{what}, {AtOnce} at once",
                    PerSecond = Math.Round(rate),
                    Load = await LoadAsync(),
                }
            )
        );
    }

    private static async Task PrintAsync(string name, string what, int rounds, Func<int, Task> run)
    {
        await run(0);
        List<double> times = [];
        for (var i = 0; i < rounds; i++)
        {
            var started = Stopwatch.GetTimestamp();
            await run(i);
            times.Add(Stopwatch.GetElapsedTime(started).TotalMilliseconds);
        }

        Console.WriteLine(
            JsonSerializer.Serialize(
                new
                {
                    Store = name,
                    Operation = what,
                    Milliseconds = Statistics.Of(times),
                    Load = await LoadAsync(),
                }
            )
        );
    }

    private static async Task<string> LoadAsync() => (await File.ReadAllTextAsync("/proc/loadavg")).Split(' ')[0];
}
