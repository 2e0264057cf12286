using Ham4Db.Bench.Rivals;
using Ham4Db.Topologies;

namespace Ham4Db.Bench.Soak;

/// <summary>Reads what a soak watches. A figure of a process is the larger one of the two that never restart.</summary>
internal sealed class SoakSampler(BenchServers servers, Contender managers, HttpClient http)
{
    private const string Connections =
        "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE USER NOT IN ('root', 'system user')";

    private IReadOnlyList<DatabaseServer> Servers => ((Topology)servers.Owner).Servers;

    public async Task<Dictionary<string, double>> SampleAsync()
    {
        Dictionary<string, double> figures = [];
        AddProcesses(figures, "manager", [.. managers.ProcessIds.Take(2)]);
        AddProcesses(figures, "agent", [.. servers.Agents.ProcessIds.Take(2)]);
        var running = Servers.Where(server => server.IsRunning).ToList();
        var connections = await Task.WhenAll(running.Select(server => server.QueryAsync<int>(Connections)));
        figures["connections to the servers"] = connections.Sum();
        var metrics = await http.GetStringAsync(new Uri(new Uri(managers.Apis[0]), "/metrics"));
        figures["metric series"] = metrics.Split('\n').Count(line => line is [not '#', ..]);
        figures["rows in the store"] = await running[0].QueryAsync<int>("SELECT COUNT(*) FROM ham4db.ham4db_row");
        AddFiles(figures, "manager", [Path.Combine(managers.Folder, "0", "data")]);
        AddFiles(figures, "agents", Servers.Select(server => Path.Combine(server.Folder, "agent")));
        return figures;
    }

    private static void AddProcesses(Dictionary<string, double> figures, string name, int[] ids)
    {
        figures[$"{name}: resident, MB"] = ids.Max(ProcessFigures.ResidentMegabytes);
        figures[$"{name}: private, MB"] = ids.Max(ProcessFigures.PrivateMegabytes);
        figures[$"{name}: descriptors"] = ids.Max(ProcessFigures.Descriptors);
        figures[$"{name}: threads"] = ids.Max(ProcessFigures.Threads);
    }

    private static void AddFiles(Dictionary<string, double> figures, string name, IEnumerable<string> folders)
    {
        var files = folders
            .SelectMany(folder => new DirectoryInfo(folder).EnumerateFiles("*", SearchOption.AllDirectories))
            .Where(file => file.Exists)
            .ToList();
        figures[$"{name}: files"] = files.Count;
        figures[$"{name}: files, KB"] = files.Sum(file => file.Length) / 1024.0;
    }
}
