using System.Diagnostics;
using System.Net.Sockets;
using System.Text;

namespace Ham4Db.Topologies.Routing;

/// <summary>A real HAProxy or PgBouncer on loopback. It is unpacked from Debian, not installed, and ends with this process.</summary>
public sealed class RouterProgram : IAsyncDisposable
{
    public const string Host = "127.0.0.1";

    private readonly string _recipe;
    private readonly ScratchFolder _scratch;
    private readonly Dictionary<string, string> _values;
    private readonly int _adminPort = FreePorts.Choose();
    private string[] _command = [];
    private Process? _process;

    /// <param name="recipe"><c>haproxy</c>, <c>haproxy-agent</c> or <c>pgbouncer</c>.</param>
    /// <param name="filter">Chooses the cluster.</param>
    public RouterProgram(string recipe, string filter = "*")
    {
        _recipe = recipe;
        _scratch = new ScratchFolder(Folder);
        _values = new()
        {
            ["10.0.0.8"] = Host,
            ["10.0.0.9"] = Host,
            ["5000"] = $"{Port}",
            ["6432"] = $"{Port}",
            ["5001"] = $"{ReadPort}",
            ["9999"] = $"{_adminPort}",
            ["3001"] = $"{_adminPort}",
            ["/etc/haproxy"] = Folder,
            ["/etc/pgbouncer"] = Folder,
            ["alias=shop"] = filter,
        };
    }

    public string Folder { get; } = Directory.CreateTempSubdirectory("ham4db-router-").FullName;

    public int Port { get; } = FreePorts.Choose();

    public int ReadPort { get; } = FreePorts.Choose();

    public bool IsPgBouncer => _recipe == "pgbouncer";

    /// <summary>The manager's settings for this router, as a JSON object.</summary>
    public string Settings => Recipe.Read(_recipe + ".json", _values);

    private string LogFile => Path.Combine(Folder, "log");

    public async Task StartAsync(
        IReadOnlyList<IDatabaseServer> servers,
        IProgress<string>? progress,
        CancellationToken cancellationToken
    )
    {
        var program = await FindProgramAsync(IsPgBouncer ? "PgBouncer" : "HAProxy", progress, cancellationToken);
        if (IsPgBouncer)
        {
            _values["application-secret"] = await ReadSecretAsync(servers[0], cancellationToken);
        }

        string[] arguments = IsPgBouncer ? [WritePgBouncer(servers)] : ["-db", "-f", WriteHAProxy(servers)];

        // PgBouncer refuses to run as root, and a change of user clears the parent-death signal.
        string[] user =
            IsPgBouncer && Environment.IsPrivilegedProcess
                ? ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "--pdeathsig", "KILL"]
                : [];
        await Shell.RunAsync("chmod", ["-R", "a+rX", Folder], cancellationToken);
        _command = [.. user, "env", $"LD_LIBRARY_PATH={Folder}", program, .. arguments];
        await RestartAsync(cancellationToken);
    }

    public async Task RestartAsync(CancellationToken cancellationToken)
    {
        await StopAsync();
        _process = await CompanionProcess.StartAsync(_command, LogFile);
        var watch = Stopwatch.StartNew();
        while (!_process.HasExited && watch.Elapsed < TimeSpan.FromMinutes(1))
        {
            try
            {
                using var client = new TcpClient();
                await client.ConnectAsync(Host, Port, cancellationToken);
                return;
            }
            catch (SocketException)
            {
                await Task.Delay(20, cancellationToken);
            }
        }

        throw new TopologyException($"{_recipe} did not start.\n{this}");
    }

    public void Signal(int signal) => ServerLauncher.Signal(_process!, signal);

    /// <summary>Runs a command of HAProxy's runtime API or of PgBouncer's console.</summary>
    public async Task<string> AskAsync(string command, CancellationToken cancellationToken)
    {
        if (IsPgBouncer)
        {
            return await Psql.RunAsync(
                $"postgresql://ham4db@{Host}:{Port}/pgbouncer",
                "console-password",
                command,
                cancellationToken
            );
        }

        using var client = new TcpClient();
        await client.ConnectAsync(Host, _adminPort, cancellationToken);
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(command + "\n"), cancellationToken);
        using var reader = new StreamReader(client.GetStream());
        return await reader.ReadToEndAsync(cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        await _scratch.DisposeAsync();
    }

    public override string ToString() => string.Join('\n', File.ReadLines(LogFile).TakeLast(15));

    private async Task StopAsync()
    {
        if (_process is not null)
        {
            _process.Kill();
            await _process.WaitForExitAsync();
            _process.Dispose();
            _process = null;
        }
    }

    private static async Task<string> ReadSecretAsync(IDatabaseServer server, CancellationToken cancellationToken)
    {
        await using var connection = await server.ConnectAsync(cancellationToken);
        await using var command = connection.CreateCommand();
        command.CommandText = "SELECT rolpassword FROM pg_authid WHERE rolname = 'application'";
        return (string)(await command.ExecuteScalarAsync(cancellationToken))!;
    }

    private string WriteHAProxy(IReadOnlyList<IDatabaseServer> servers)
    {
        Write("wait.lua", Recipe.Read("wait.lua", _values));
        var lines = Recipe
            .Read(_recipe + ".cfg", _values)
            .Split('\n')
            .SelectMany(line =>
                line.TrimStart().Split(' ') switch
                {
                    ["server", "db1", ..] => [Place(line, "db1", 0)],
                    ["server", "db2", ..] => [Place(line, "db2", 1)],
                    ["server", "db3", ..] => Enumerable
                        .Range(2, servers.Count - 2)
                        .Select(index => Place(line, "db3", index)),
                    _ => [line],
                }
            );
        return Write("haproxy.cfg", string.Join('\n', lines));

        string Place(string line, string name, int index) =>
            line.Replace($"{name}:3306", $"{servers[index].Host}:{servers[index].Port}", StringComparison.Ordinal)
                .Replace(name, $"db{index + 1}", StringComparison.Ordinal);
    }

    private string WritePgBouncer(IReadOnlyList<IDatabaseServer> servers)
    {
        foreach (var server in servers)
        {
            Dictionary<string, string> values = new(_values) { ["db1"] = server.Host, ["5432"] = $"{server.Port}" };
            Write($"{server.Host}-{server.Port}.ini", Recipe.Read("member.ini", values));
        }

        Write("common.ini", Recipe.Read("common.ini", _values));
        Write("userlist.txt", Recipe.Read("userlist.txt", _values));
        return Write("pgbouncer.ini", Recipe.Read("pgbouncer.ini", _values));
    }

    private string Write(string name, string text)
    {
        var path = Path.Combine(Folder, name);
        File.WriteAllText(path, text);
        return path;
    }

    private async Task<string> FindProgramAsync(
        string name,
        IProgress<string>? progress,
        CancellationToken cancellationToken
    )
    {
        var package = name.ToLowerInvariant();
        if (File.Exists("/usr/sbin/" + package))
        {
            return "/usr/sbin/" + package;
        }

        var root = Path.Combine(ServerBinaries.CacheFolder, package);
        Directory.CreateDirectory(ServerBinaries.CacheFolder);
        using (await FileLock.TakeAsync(root + ".lock", cancellationToken))
        {
            if (!Directory.Exists(root))
            {
                await DebianArchive.UnpackAsync(name, package, suite: null, root, progress, cancellationToken);
            }
        }

        // Another user cannot read the cache, so the program and the libraries that this machine lacks are copied.
        var libraries = Directory
            .EnumerateDirectories(Path.Combine(root, "usr/lib"), "*-linux-gnu*")
            .SelectMany(folder => Directory.EnumerateFiles(folder, "*.so.*"))
            .Where(file => !File.Exists("/" + Path.GetRelativePath(root, file)));
        foreach (var file in libraries.Append(Path.Combine(root, "usr/sbin", package)))
        {
            File.Copy(file, Path.Combine(Folder, Path.GetFileName(file)));
        }

        return Path.Combine(Folder, package);
    }
}
