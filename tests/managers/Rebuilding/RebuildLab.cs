using System.Data.Common;
using System.Diagnostics;
using System.Text.Json;
using Ham4Db.Managers.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Managers.Tests.Rebuilding;

/// <summary>A manager, and four servers with agents: a primary, two replicas, and one without data.</summary>
internal abstract class RebuildLab : IAsyncDisposable
{
    public const int Spare = 3;

    private readonly string _folder = Directory.CreateTempSubdirectory("ham4db-rebuild-").FullName;
    private ManagerProcess? _manager;
    private int _rows;

    public ManagerProcess Manager => _manager!;

    public int Primary { get; private set; }

    public abstract IReadOnlyList<IDatabaseServer> Servers { get; }

    protected bool IsPair { get; private set; }

    protected TopologyLayout Layout => new(IsPair ? [-1, 0] : [-1, 0, 0, 0]);

    protected static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Rebuilds => $"api/v2/clusters/{Address(Primary)}/rebuilds";

    /// <summary>A pair has only a primary and a replica, and fails over automatically.</summary>
    public static async Task<RebuildLab> StartAsync(string engine, bool isAutomatic = false, bool isPair = false)
    {
        RebuildLab lab =
            engine == "postgresql"
                ? new PostgreSqlLab()
                : new MySqlLab(Enum.Parse<ServerFlavor>(engine, ignoreCase: true));
        try
        {
            lab.IsPair = isPair;
            var settings = await lab.StartServersAsync();
            if (isPair)
            {
                settings["RecoverMasterClusterFilters"] = new[] { "*" };
                settings["DiscoverySeeds"] = new[] { (lab is PostgreSqlLab ? "postgresql:" : "") + lab.Address(0) };
            }
            settings["AgentToken"] = NodeAgent.Token;
            settings["InstancePollSeconds"] = 1;
            settings["SwitchoverBudgetMilliseconds"] = 20_000;
            settings["AutoRebuildClusterFilters"] = isAutomatic ? ["*"] : Array.Empty<string>();
            await lab.QueryAsync(0, "CREATE SCHEMA shop; CREATE TABLE shop.orders (id int PRIMARY KEY, item text)");
            await lab.WriteAsync("shared");
            lab._manager = new(lab._folder, "127.0.0.1", settings, []);
            await lab.Manager.StartAsync();
            await lab.StartAgentsAsync();
            await lab.WaitAsync("the agents register", async () =>
                (await lab.Manager.TryGetAsync("api/v2/agents"))?.GetArrayLength() == lab.Servers.Count
            );
            await lab.WaitForMembersAsync(isPair ? 2 : 3);
            return lab;
        }
        catch
        {
            await lab.DisposeAsync();
            throw;
        }
    }

    public abstract string Address(int server);

    public abstract string Folder(int server);

    public abstract Task RestartAgentAsync(int server);

    public abstract void KillAgent(int server);

    /// <summary>The export as text in which the values of rows can be found.</summary>
    public abstract Task<string> ReadExportAsync(string[] files);

    public Task WriteAsync(string item) =>
        QueryAsync(Primary, $"INSERT INTO shop.orders VALUES ({Interlocked.Increment(ref _rows)}, '{item}')");

    public Task<string> RowsAsync(int server) =>
        QueryAsync(server, "SELECT concat(id, item) FROM shop.orders ORDER BY id");

    public async Task<string> QueryAsync(int server, string sql)
    {
        await using var connection = await Servers[server].ConnectAsync(Token);
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        await using var reader = await command.ExecuteReaderAsync(Token);
        return string.Join(',', reader.Cast<DbDataRecord>().Select(row => row[0]));
    }

    /// <summary>Kills the primary with two rows that no replica has, and fails over.</summary>
    public async Task DivergeAsync(Func<Task>? beforeKill = null)
    {
        await CutOffAsync(async () =>
        {
            await WriteAsync("lost-one");
            await WriteAsync("lost-two");
            await (beforeKill?.Invoke() ?? Task.CompletedTask);
            Servers[0].Kill();
        });
        await FailOverAsync();
        await ReturnOldPrimaryAsync();
        await WaitForClusterAsync("former-primary-diverged");
    }

    /// <summary>Waits until the description of the cluster contains a text.</summary>
    public Task WaitForClusterAsync(string text) =>
        WaitAsync(text, async () =>
            $"{await Manager.TryGetAsync($"api/v2/clusters/{Address(Primary)}")}".Contains(
                text,
                StringComparison.Ordinal
            )
        );

    /// <summary>Waits until the latest recovery contains a text.</summary>
    public Task WaitForRecoveryAsync(string text) => WaitAsync(text, async () =>
        {
            var all = await Manager.TryGetAsync("api/v2/recoveries");
            var uid = all?.GetArrayLength() > 0 ? $"{all.Value[0].GetProperty("uid")}" : "none";
            return $"{await Manager.TryGetAsync($"api/v2/recoveries/{uid}")}".Contains(text, StringComparison.Ordinal);
        });

    /// <summary>Deletes the store of the manager, which must not be running.</summary>
    public void DeleteStore() => Directory.Delete(Path.Combine(_folder, "data"), recursive: true);

    public async Task FailOverAsync()
    {
        var answer = await Manager.PostAsync($"api/force-master-failover/{Address(0).Replace(':', '/')}", new { });
        Assert.True(answer.StartsWith("200", StringComparison.Ordinal), answer);
        await using var connection = await Servers[1].ConnectAsync(Token);
        Primary = await Servers[1].IsWritableAsync(connection) ? 1 : 2;
        await WriteAsync("later");
    }

    /// <summary>Follows a switchover.</summary>
    public async Task FindPrimaryAsync()
    {
        foreach (var (index, server) in Servers.Index())
        {
            await using var connection = await server.ConnectAsync(Token);
            if (await server.IsWritableAsync(connection))
            {
                Primary = index;
                return;
            }
        }
    }

    /// <summary>Runs a command that must fail for a reason.</summary>
    public async Task AssertFailsAsync(string reason, params string[] command)
    {
        var failure = await Assert.ThrowsAsync<TopologyException>(() => Manager.RunAsync(command));
        Assert.True(failure.Message.Contains(reason, StringComparison.Ordinal), failure.Message);
    }

    /// <summary>Waits until the dry run of a rolling restart contains a text.</summary>
    public async Task WaitForRestartPlanAsync(string text = "\"planned\"")
    {
        var watch = Stopwatch.StartNew();
        await WaitAsync(text, async () =>
        {
            await Task.Delay(500, Token);
            var answer = await Manager.PostAsync(
                $"api/v2/clusters/{Address(Primary)}/rolling-restart?dryRun=true",
                new { }
            );
            Assert.True(watch.Elapsed < TimeSpan.FromMinutes(1), answer);
            return answer.Contains(text, StringComparison.Ordinal);
        });
    }

    public async Task<string> BeginAsync(int server, string mode = "rebuild")
    {
        var answer = await Manager.PostAsync(
            Rebuilds,
            new
            {
                instance = Address(server),
                mode,
                confirm = true,
            }
        );
        Assert.True(answer.StartsWith("200", StringComparison.Ordinal), answer);
        return JsonElement.Parse(answer[4..]).GetProperty("rebuild").GetProperty("uid").GetString()!;
    }

    /// <summary>Waits until the latest rebuild has reached a phase, and returns it.</summary>
    public async Task<JsonElement> ReachAsync(string phase)
    {
        List<string> phases = ["copy", "export", "install", "attach", "cleanup", "ended"];
        JsonElement latest = default;
        await WaitAsync($"the phase {phase}", async () =>
        {
            latest = (await Manager.TryGetAsync(Rebuilds))?.EnumerateArray().FirstOrDefault() ?? default;
            return latest.ValueKind == JsonValueKind.Object
                && phases.IndexOf($"{latest.GetProperty("phase")}") >= phases.IndexOf(phase);
        });
        return latest;
    }

    /// <summary>Whether the copy or the installation has created its directory, or is over.</summary>
    public async Task<bool> HasBegunAsync(string phase)
    {
        var current = $"{(await ReachAsync(phase)).GetProperty("phase")}";
        var folders = new[] { 0, Spare }.SelectMany(server =>
            new[] { Folder(server), Path.Combine(Folder(server), "agent") }
        );
        return current != phase
            || folders.Any(folder =>
                Directory.GetDirectories(folder, phase == "copy" ? "*ham4db-*" : "*ham4db-old*").Length > 0
            );
    }

    public async Task<string> ErrorAsync() => $"{(await ReachAsync("ended")).GetProperty("error")}";

    public Task WaitForMembersAsync(int count) =>
        WaitAsync($"{count} members and their primary", async () =>
            await Manager.TryGetAsync($"api/v2/clusters/{Address(Primary)}") is { } detail
            && detail.GetProperty("members").GetArrayLength() == count
            && detail.GetProperty("cluster").TryGetProperty("primary", out var primary)
            && primary.ValueKind == JsonValueKind.Object
        );

    public async Task AssertFollowAsync(params int[] servers)
    {
        await WriteAsync("last");
        var rows = await RowsAsync(Primary);
        foreach (var server in servers)
        {
            await WaitAsync($"server {server} has the primary's rows", async () => await RowsAsync(server) == rows);
        }
    }

    /// <summary>The copies and old data on a server's host.</summary>
    public string[] Leftovers(int server) =>
        Directory.GetDirectories(Folder(server), "*ham4db-*", SearchOption.AllDirectories);

    public async Task WaitAsync(string what, Func<Task<bool>> condition)
    {
        var watch = Stopwatch.StartNew();
        while (!await condition())
        {
            if (watch.Elapsed > TimeSpan.FromMinutes(2))
            {
                Assert.Fail($"Timed out waiting for: {what}\n{await Manager.TryGetAsync(Rebuilds)}\n{Manager}");
            }
            await Task.Delay(50, Token);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_manager is not null)
        {
            await _manager.DisposeAsync();
        }
        await StopAsync();
        Directory.Delete(_folder, recursive: true);
    }

    /// <summary>Returns the manager's settings for them.</summary>
    protected abstract Task<Dictionary<string, object>> StartServersAsync();

    protected abstract Task StartAgentsAsync();

    protected abstract Task CutOffAsync(Func<Task> meanwhile);

    protected virtual Task ReturnOldPrimaryAsync() => Task.CompletedTask;

    protected abstract Task StopAsync();
}
