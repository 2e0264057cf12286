using System.Text;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.PostgreSql;
using Ham4Db.Agent.Rebuilding;

namespace Ham4Db.Agent.MySql;

/// <summary>Where the server keeps its files. The agent stores this, so that it can rebuild a server that no longer starts.</summary>
internal sealed class FileLayout(AgentOptions options)
{
    private static readonly string[] Logs = ["log_bin_basename", "relay_log_basename"];
    private static readonly string[] Indexes = ["log_bin_index", "relay_log_index"];
    private static readonly string[] EngineFolders =
    [
        "innodb_data_home_dir",
        "innodb_log_group_home_dir",
        "innodb_undo_directory",
        "aria_log_dir_path",
    ];

    private readonly Lock _lock = new();
    private readonly string _file = Path.Combine(options.StateFolder, "layout");

    public static string[] Variables => ["datadir", .. Logs, .. Indexes, .. EngineFolders];

    /// <summary>The directories outside the data directory that hold binary or relay logs.</summary>
    public IEnumerable<string> OuterLogFolders =>
        Paths([.. Logs, .. Indexes])
            .Select(path => Path.GetDirectoryName(path)!)
            .Where(folder => !Paths("datadir").Contains(folder))
            .Distinct();

    /// <summary>The directories of the logs and of the storage engines.</summary>
    public IEnumerable<string> StorageFolders => OuterLogFolders.Union(Paths(EngineFolders));

    /// <summary>Oldest first.</summary>
    public IEnumerable<string> BinaryLogs =>
        Paths("log_bin_basename")
            .SelectMany(Series)
            .OrderBy(path => path.Length)
            .ThenBy(path => path, StringComparer.Ordinal);

    public static bool IsNumbered(string path) =>
        Path.GetExtension(path) is { Length: > 6 } number && number[1..].All(char.IsAsciiDigit);

    /// <summary>The logs in a directory, with their indexes and MariaDB's GTID state.</summary>
    public IEnumerable<string> LogFilesIn(string folder) =>
        Paths(Logs)
            .SelectMany(name => Series(name).SelectMany(log => new[] { log, log + ".idx" }).Append(name + ".state"))
            .Concat(Paths(Indexes))
            .Where(path => Path.GetDirectoryName(path) == folder && File.Exists(path));

    public void Remember(Dictionary<string, string> variables)
    {
        var lines = Variables
            .Where(name => variables.GetValueOrDefault(name, "").Length > 0)
            .Select(name => $"{name}={Path.GetFullPath(variables[name], variables["datadir"]).TrimEnd('/')}")
            .ToList();
        lock (_lock)
        {
            if (!Read().SequenceEqual(lines))
            {
                DurableFile.Write(_file, Encoding.UTF8.GetBytes(string.Join('\n', lines)));
            }
        }
    }

    public void EnsureSupported()
    {
        var data = Paths("datadir").FirstOrDefault()
            ?? throw new ActionFailedException(
                "The agent has never logged in to this server, so it does not know where the logs are. Start the server, and check the agent's account."
            );
        if (Resolve(data) != Resolve(options.Database.DataFolder))
        {
            throw new ActionFailedException($"The server's datadir is {data}, which is not Database:DataFolder.");
        }
        var unsupported = Paths(EngineFolders)
            .Where(folder => folder != data)
            .Concat(OuterLogFolders.Where(folder => folder.StartsWith(data + "/", StringComparison.Ordinal)));
        if (unsupported.FirstOrDefault() is { } other)
        {
            throw new ActionFailedException(
                $"The server keeps files in {other}. A rebuild does not support this layout: restore a backup and attach the server."
            );
        }
    }

    private static string Resolve(string folder) =>
        Directory.ResolveLinkTarget(folder, returnFinalTarget: true)?.FullName.TrimEnd('/') ?? folder;

    private static IEnumerable<string> Series(string name) =>
        Folders
            .Entries(Path.GetDirectoryName(name)!)
            .Where(path => IsNumbered(path) && Path.ChangeExtension(path, null) == name);

    private string[] Read() => File.Exists(_file) ? File.ReadAllLines(_file) : [];

    private IEnumerable<string> Paths(params string[] names) =>
        Read().Select(line => line.Split('=', 2)).Where(pair => names.Contains(pair[0])).Select(pair => pair[1]);
}
