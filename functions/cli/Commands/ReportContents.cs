using System.Reflection;
using System.Runtime.InteropServices;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Commands.Setup;
using Ham4Db.Functions.Api;

namespace Ham4Db.Cli.Commands;

/// <summary>Collects the files of a bug report. Something is broken when one is needed, so a failed request only leaves a gap.</summary>
internal sealed class ReportContents(CommandRun run)
{
    private const int MostRecoveries = 20;

    private static readonly string[] Lists =
    [
        "managers",
        "hosts",
        "instances",
        "analysis",
        "audit",
        "operations",
        "work",
    ];
    private static readonly string[] ClusterParts = ["check", "desired", "routers", "rebuilds", "sites"];

    public SortedDictionary<string, string> Files { get; } = new(StringComparer.Ordinal);

    /// <summary>What is missing, and why.</summary>
    public List<string> Gaps { get; } = [];

    /// <exception cref="CliException">No manager responds, or it refuses the caller.</exception>
    public async Task CollectAsync(CancellationToken cancellationToken)
    {
        await run.Api.GetAsync(ApiClient.Path("v2", "me"), cancellationToken);
        var version = typeof(ReportContents).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>();
        Files["version.txt"] = $"ham4db {version?.InformationalVersion} on {RuntimeInformation.OSDescription}\n";
        foreach (var list in Lists)
        {
            await AddAsync(run.Api, $"{list}.json", ApiClient.Path("v2", list), cancellationToken);
        }

        await AddClustersAsync(cancellationToken);
        foreach (var uid in (await ListAsync("recoveries", "uid", cancellationToken)).Take(MostRecoveries))
        {
            await AddAsync(
                run.Api,
                $"recoveries/{Plain(uid)}.json",
                ApiClient.Path("v2", "recoveries", uid),
                cancellationToken
            );
        }

        foreach (var agent in await ListAsync("agents", "id", cancellationToken))
        {
            await AddAsync(
                run.Api,
                $"agents/{Plain(agent)}.log",
                ApiClient.Path("v2", "logs", "agents", agent),
                cancellationToken
            );
        }

        await AddManagersAsync(cancellationToken);
        Files["missing.txt"] = string.Concat(Gaps.Select(gap => $"{gap}\n"));
    }

    private static string Plain(string name) =>
        string.Concat(name.Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : '-'));

    private async Task AddClustersAsync(CancellationToken cancellationToken)
    {
        foreach (var id in await ListAsync("clusters", "clusterId", cancellationToken))
        {
            var path = ApiClient.Path("v2", "clusters", id);
            await AddAsync(run.Api, $"clusters/{Plain(id)}/status.json", path, cancellationToken);
            foreach (var part in ClusterParts)
            {
                await AddAsync(run.Api, $"clusters/{Plain(id)}/{part}.json", $"{path}/{part}", cancellationToken);
            }
        }
    }

    // The caller's token goes to another manager only if that one can prove itself with the managers' CA.
    private async Task AddManagersAsync(CancellationToken cancellationToken)
    {
        var hosts = run.Api.HasAuthority ? await HostCommands.TryListAsync(run, cancellationToken) : [];
        var managers = hosts.Where(host => host is { Kind: "manager", IsRemoved: false }).ToList();
        if (managers.Count < 2)
        {
            await AddManagerAsync(run.Api, "manager", cancellationToken);
            return;
        }

        foreach (var manager in managers)
        {
            using var api = run.Api.At(new UriBuilder(Uri.UriSchemeHttps, manager.Name, manager.Port).Uri);
            await AddManagerAsync(api, $"managers/{Plain(manager.Name)}", cancellationToken);
        }
    }

    private async Task AddManagerAsync(ApiClient api, string name, CancellationToken cancellationToken)
    {
        await AddAsync(api, $"{name}-configuration.json", ApiClient.Path("v2", "configuration"), cancellationToken);
        await AddAsync(api, $"{name}.log", ApiClient.Path("v2", "logs", "manager"), cancellationToken);
    }

    private async Task<List<string>> ListAsync(string list, string key, CancellationToken cancellationToken)
    {
        var answer = await AddAsync(run.Api, $"{list}.json", ApiClient.Path("v2", list), cancellationToken);
        return answer is null ? [] : [.. answer.Json.EnumerateArray().Select(item => $"{item.GetProperty(key)}")];
    }

    private async Task<ApiAnswer?> AddAsync(
        ApiClient api,
        string name,
        string path,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var answer = await api.GetAsync(path, cancellationToken);
            Files[name] = name.EndsWith(".log", StringComparison.Ordinal) ? answer.Read<LogView>().Text : answer.Text;
            return answer;
        }
        catch (CliException exception)
        {
            Gaps.Add($"{name} is missing: {exception.Message}");
            return null;
        }
    }
}
