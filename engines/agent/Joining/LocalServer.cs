using System.Globalization;
using Ham4Db.Agent.Instances;
using Ham4Db.Engines.Shared.Joining;

namespace Ham4Db.Agent.Joining;

/// <summary>A database server that runs on this host.</summary>
/// <param name="Product">mariadb, mysql, postgresql or opengauss.</param>
/// <param name="Pid">Its first process.</param>
/// <param name="Port">Its TCP port.</param>
/// <param name="DataFolder">Its data directory.</param>
internal sealed record LocalServer(string Product, int Pid, int Port, string DataFolder)
{
    private static readonly string[] ServerNames = ["mariadbd", "mysqld", "postgres", "postmaster", "gaussdb"];

    /// <summary>The Unix socket of MySQL or MariaDB.</summary>
    public string Socket { get; init; } = "";

    public bool IsMySql => Product is "mariadb" or "mysql";

    public string BinFolder => Path.GetDirectoryName(LinkOf($"/proc/{Pid}/exe")) ?? "";

    /// <summary>The systemd service whose process it is; empty for none.</summary>
    public string Unit { get; init; } = "";

    /// <summary>Finds the servers by their processes, which work in their data directories.</summary>
    /// <exception cref="JoinException">No server can be asked.</exception>
    public static async Task<List<LocalServer>> FindAllAsync()
    {
        List<LocalServer> found = [];
        List<int> strays = [];
        foreach (
            var pid in Directory
                .EnumerateDirectories("/proc")
                .Select(Path.GetFileName)
                .Where(name => name!.All(char.IsAsciiDigit))
        )
        {
            // A server in a container is not this host's.
            var name = TryRead($"/proc/{pid}/comm").Trim();
            if (!ServerNames.Contains(name) || LinkOf($"/proc/{pid}/ns/pid") != LinkOf("/proc/self/ns/pid"))
            {
                continue;
            }

            var process = int.Parse(pid!, CultureInfo.InvariantCulture);
            var unit = SystemUnit.Of(process);
            if (name is not ("mariadbd" or "mysqld"))
            {
                found.AddRange(DescribePostmaster(process, name, unit));
            }
            else if (await SystemUnit.IsOfMySqlAsync(unit))
            {
                found.Add(await DescribeMySqlAsync(process, unit));
            }
            else
            {
                strays.Add(process);
            }
        }

        return (found, strays) is ([], [var stray, ..])
            ? throw new JoinException(
                $"The server with process {stray} runs in no systemd unit of MySQL or MariaDB, so the agent could not restart it. Start it through a unit that runs its program, or that is named mysql or mariadb."
            )
            : found;
    }

    /// <summary>The user and the group of its process.</summary>
    public async Task<string[]> ReadAccountAsync()
    {
        var user = File.ReadLines($"/proc/{Pid}/status")
            .First(line => line.StartsWith("Uid:", StringComparison.Ordinal))
            .Split('\t')[1];
        return [await SystemSetup.RunAsync("id", "-un", user), await SystemSetup.RunAsync("id", "-gn", user)];
    }

    public string[] ReadProcessFile(string name) =>
        TryRead($"/proc/{Pid}/{name}").Split('\0', StringSplitOptions.RemoveEmptyEntries);

    public override string ToString() => $"{Product} on port {Port} in {DataFolder}";

    // The server's other processes have the same name, and yield nothing.
    private static LocalServer[] DescribePostmaster(int pid, string name, string unit)
    {
        var folder = LinkOf($"/proc/{pid}/cwd");
        using var impersonation = new Impersonation();
        impersonation.BecomeOwnerOf($"/proc/{pid}");
        ForeignFiles.EnsurePlain(Path.Combine(folder, "postmaster.pid"));
        var postmaster = Postmaster.Read(folder);
        return postmaster is { Port: { } port } && postmaster.Process.Pid == pid
            ? [new(name == "gaussdb" ? "opengauss" : "postgresql", pid, port, folder) { Unit = unit }]
            : [];
    }

    private static async Task<LocalServer> DescribeMySqlAsync(int pid, string unit)
    {
        var folder = LinkOf($"/proc/{pid}/cwd");
        var socket = FindSocket(pid)
            ?? throw new JoinException(
                $"The server with process {pid} has no Unix socket yet. Try again when it has started."
            );
        var variables = await new MySqlHost("", unit, socket, "").ReadVariablesAsync();
        var product = variables["version"].Contains("MariaDB", StringComparison.Ordinal) ? "mariadb" : "mysql";
        return new(product, pid, int.Parse(variables["port"], CultureInfo.InvariantCulture), folder)
        {
            Socket = socket,
            Unit = unit,
        };
    }

    // The last two columns of /proc/net/unix are a socket's inode and its path.
    private static string? FindSocket(int pid)
    {
        var open = Directory.EnumerateFileSystemEntries($"/proc/{pid}/fd").Select(LinkOf).ToHashSet();
        return File.ReadLines($"/proc/{pid}/net/unix")
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(columns =>
                columns is [.., var inode, ['/', ..] path]
                && open.Contains($"socket:[{inode}]")
                && !path.Contains("mysqlx", StringComparison.Ordinal)
            )
            .Select(columns => columns[^1])
            .FirstOrDefault();
    }

    private static string LinkOf(string path) => new FileInfo(path).LinkTarget ?? "";

    private static string TryRead(string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
