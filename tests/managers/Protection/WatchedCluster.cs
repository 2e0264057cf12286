using System.Text.Json;
using Ham4Db.Managers.Tests.Support;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Managers.Tests.Protection;

/// <summary>A manager with the settings of a protected cluster, and what it says of that cluster.</summary>
internal sealed class WatchedCluster : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly string _folder = Directory.CreateTempSubdirectory("ham4db-protection-").FullName;
    private readonly string _primary;

    public WatchedCluster(string primary, Dictionary<string, object> settings, string managerHost = "127.0.0.1")
    {
        _primary = primary;
        settings["RecoverMasterClusterFilters"] = new[] { "*" };
        settings["DataLossPolicy"] = "require";
        settings["AdministratorAccounts"] = new[] { "dba" };
        settings["AgentToken"] = NodeAgent.Token;
        settings["InstancePollSeconds"] = 1;
        settings["SwitchoverBudgetMilliseconds"] = 20_000;
        Manager = new(_folder, managerHost, settings, []);
    }

    public ManagerProcess Manager { get; }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Waits until the check finds exactly these lacks, and returns their descriptions.</summary>
    public Task<string> CheckUntilAsync(params string[] codes) =>
        UntilAsync($"api/v2/clusters/{_primary}/check?login=false", answer => answer, codes);

    /// <summary>Waits until the monitor has stored exactly these lacks.</summary>
    public Task<string> WatchUntilAsync(params string[] codes) =>
        UntilAsync($"api/v2/clusters/{_primary}", answer => answer.GetProperty("cluster"), codes);

    /// <summary>The cluster in the list of clusters; null until the manager responds with it.</summary>
    public async Task<JsonElement?> FindAsync() =>
        await Manager.TryGetAsync("api/v2/clusters") is { } all && all.GetArrayLength() == 1 ? all[0] : null;

    /// <summary>Kills the manager, and starts it without any of its data.</summary>
    public Task LoseStoreAsync()
    {
        Manager.Kill();
        Directory.Delete(Path.Combine(_folder, "data"), recursive: true);
        return Manager.StartAsync();
    }

    public async Task WaitAsync(string what, Func<Task<bool>> condition)
    {
        var time = TimeProvider.System;
        var started = time.GetTimestamp();
        while (!await condition())
        {
            if (time.GetElapsedTime(started) > Patience)
            {
                var members = await Manager.TryGetAsync($"api/v2/clusters/{_primary}");
                Assert.Fail($"Timed out waiting for: {what}\n{await FindAsync()}\n{Manager}\n{members}");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(200), time, Token);
        }
    }

    /// <summary>The sample of <c>ham4db_cluster_protected</c>.</summary>
    public async Task<string> ReadGaugeAsync()
    {
        using var http = new HttpClient { BaseAddress = Manager.Address };
        var lines = (await http.GetStringAsync("metrics", Token)).Split('\n');
        return lines.Single(line => line.StartsWith("ham4db_cluster_protected{", StringComparison.Ordinal)).Split(' ')[
            ^1
        ];
    }

    public async ValueTask DisposeAsync()
    {
        await Manager.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    private async Task<string> UntilAsync(string path, Func<JsonElement, JsonElement> find, string[] codes)
    {
        var time = TimeProvider.System;
        var started = time.GetTimestamp();
        var last = "no answer";
        while (time.GetElapsedTime(started) < Patience)
        {
            if (await Manager.TryGetAsync(path) is { } answer)
            {
                var lacks = find(answer).GetProperty("protection").GetProperty("lacks");
                last = lacks.GetRawText();
                if (lacks.EnumerateArray().Select(lack => $"{lack.GetProperty("code")}").ToHashSet().SetEquals(codes))
                {
                    return string.Join('\n', lacks.EnumerateArray().Select(lack => lack.GetProperty("description")));
                }
            }

            await Task.Delay(TimeSpan.FromMilliseconds(500), time, Token);
        }

        throw new TimeoutException($"Expected the lacks [{string.Join(", ", codes)}], and found {last}\n{Manager}");
    }
}
