using System.Diagnostics;
using System.Text.Json.Nodes;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Topologies;

/// <summary>
/// The agent beside a MySQL or MariaDB server. This process acts as the service manager, so the server stays its child and
/// ends with it.
/// </summary>
public sealed class MySqlAgent : IAsyncDisposable
{
    public const string User = "ham4db_agent";
    public const string Password = "agent-password";

    // The request is a file, which is deleted when it has been carried out.
    private const string Request =
        """rm -f "$0.failed"; : >"$0"; while [ -e "$0" ]; do sleep 0.1; done; [ ! -e "$0.failed" ]""";

    private readonly DatabaseServer _server;
    private readonly PeriodicTimer _timer = new(TimeSpan.FromMilliseconds(50));
    private readonly Task _service;
    private Process? _process;

    private MySqlAgent(DatabaseServer server)
    {
        _server = server;
        _service = ServeAsync();
    }

    /// <summary>The gRPC port. Callers need <see cref="NodeAgent.Token"/>.</summary>
    public int AgentPort { get; } = FreePorts.Choose(inARow: 2);

    public int Pid => _process!.Id;

    public string LogPath => PathOf("agent.log");

    /// <summary>Starts an agent that registers with the managers, and returns before it answers.</summary>
    public static Task<MySqlAgent> StartAsync(DatabaseServer server, params Uri[] managers) =>
        StartWithTokenAsync(server, managers, token: "");

    /// <summary>The same, for managers that require a token.</summary>
    public static async Task<MySqlAgent> StartWithTokenAsync(DatabaseServer server, Uri[] managers, string token)
    {
        await CreateAccountAsync(server, PrivilegesOn(server.Flavor));
        return await StartAsync(server, managers, settings => settings["Server"]!["Token"] = token);
    }

    /// <summary>Starts an agent whose account exists, with a changed configuration.</summary>
    public static async Task<MySqlAgent> StartAsync(DatabaseServer server, Uri[] managers, Action<JsonObject> change)
    {
        await InstallProgramsAsync(server);
        var agent = new MySqlAgent(server);
        var settings = agent.Configure(managers);
        change(settings);
        await File.WriteAllTextAsync(agent.PathOf("agent.password"), Password);
        await File.WriteAllTextAsync(agent.PathOf("agent.json"), settings.ToJsonString());
        await agent.RestartAsync();
        return agent;
    }

    /// <summary>Downloads the tools that the agent runs, unless they are cached, and returns the root directory of each.</summary>
    public static async Task<IReadOnlyDictionary<string, string>> UnpackProgramsAsync(ServerFlavor flavor)
    {
        (string Program, string Package)[] tools = flavor.IsMariaDb
            ? [("mariadb-backup", "mariadb-backup"), ("mbstream", "mariadb-backup"), ("mysqlbinlog", "mariadb-server")]
            : [("mysqlbinlog", "mysql-server-core")];
        Dictionary<string, string> roots = [];
        foreach (var (program, package) in tools)
        {
            var (name, suite) = flavor.IsMariaDb ? (package, null) : ("mysql", "sid");
            roots[program] = await ServiceProgram.UnpackAsync(name, package, suite, CancellationToken.None);
        }

        return roots;
    }

    /// <summary>Sends SIGKILL to the agent.</summary>
    public void Kill()
    {
        _process?.Kill();
        _process?.WaitForExit();
        _process?.Dispose();
        _process = null;
    }

    /// <summary>Kills the agent if it runs, and starts it.</summary>
    public async Task RestartAsync()
    {
        Kill();
        _process = await AgentExecutable.StartWithUsAsync(PathOf("agent.json"), LogPath, _server.NetworkHost);
    }

    public async ValueTask DisposeAsync()
    {
        _process?.Kill(entireProcessTree: true);
        Kill();
        _timer.Dispose();
        await _service;
    }

    // These are the privileges that docs/replicas.md lists.
    private static string PrivilegesOn(ServerFlavor flavor) =>
        flavor.IsMariaDb
            ? "RELOAD, PROCESS, LOCK TABLES, BINLOG MONITOR, REPLICA MONITOR, READ_ONLY ADMIN, REPLICATION SLAVE ADMIN, CONNECTION ADMIN"
            : "RELOAD, REPLICATION CLIENT, BACKUP_ADMIN, SYSTEM_VARIABLES_ADMIN, REPLICATION_SLAVE_ADMIN";

    internal static async Task CreateAccountAsync(DatabaseServer server, string privileges, string option = "")
    {
        var create =
            $"SET sql_log_bin = 0; CREATE USER IF NOT EXISTS {User} IDENTIFIED BY '{Password}'; GRANT {privileges} ON *.* TO {User}{option}";
        await server.ExecuteAsync(
            server.Flavor.IsMariaDb
                ? create
                : $"SET @was = @@super_read_only; SET GLOBAL super_read_only = 0; {create}; SET GLOBAL super_read_only = @was"
        );
    }

    // The directory "bin" gets a script for each tool, which runs it with the libraries that it was unpacked with.
    private static async Task InstallProgramsAsync(DatabaseServer server)
    {
        var bin = Directory.CreateDirectory(Path.Combine(server.Folder, "bin")).FullName;
        foreach (var (program, root) in await UnpackProgramsAsync(server.Flavor))
        {
            var libraries = new[] { $"{root}/usr/lib", $"{root}/lib" }
                .Where(Directory.Exists)
                .SelectMany(folder => Directory.GetDirectories(folder, "*-linux-gnu*"))
                .ToList();
            var loader = libraries.SelectMany(folder => Directory.GetFiles(folder, "ld-linux*")).First();
            await WriteScriptAsync(
                program,
                [loader, "--library-path", string.Join(':', libraries), $"{root}/usr/bin/{program}"]
            );
        }
        if (server.Flavor.IsMariaDb)
        {
            await WriteScriptAsync("mariadbd", server.Program);
        }

        async Task WriteScriptAsync(string program, IEnumerable<string> command)
        {
            var script = Path.Combine(bin, program);
            await File.WriteAllTextAsync(script, $"#!/bin/sh\nexec '{string.Join("' '", command)}' \"$@\"\n");
            File.SetUnixFileMode(script, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }
    }

    private string PathOf(string name) => Path.Combine(_server.Folder, name);

    private JsonObject Configure(Uri[] managers) =>
        new()
        {
            ["ListenAddress"] = _server.Host,
            ["Port"] = AgentPort,
            ["StateFolder"] = PathOf("agent"),
            ["Access"] = new JsonObject
            {
                ["Token"] = NodeAgent.Token,
                ["AllowPlaintext"] = _server.NetworkHost is not null,
            },
            ["Server"] = new JsonObject
            {
                ["Addresses"] = string.Join(',', managers.Select(manager => manager.AbsoluteUri)),
                ["IntervalSeconds"] = 0.5,
            },
            ["Database"] = new JsonObject
            {
                ["Engine"] = _server.Flavor.IsMariaDb ? "mariadb" : "mysql",
                ["DataFolder"] = PathOf("data"),
                ["Port"] = _server.Port,
                ["Socket"] = _server.SocketPath,
                ["ManagerUser"] = User,
                ["PasswordFile"] = PathOf("agent.password"),
                ["BinFolder"] = PathOf("bin"),
                ["QueryTimeoutSeconds"] = 20,
                ["StartCommand"] = new JsonArray("/bin/sh", "-c", Request, PathOf("start")),
                ["StopCommand"] = new JsonArray("/bin/sh", "-c", Request, PathOf("stop")),
            },
        };

    private async Task ServeAsync()
    {
        while (await _timer.WaitForNextTickAsync())
        {
            await ServeAsync("stop", () => _server.StopAsync());
            await ServeAsync("start", () => _server.IsRunning ? Task.CompletedTask : _server.RestartAsync());
        }
    }

    private async Task ServeAsync(string request, Func<Task> run)
    {
        if (!File.Exists(PathOf(request)))
        {
            return;
        }
        try
        {
            await run();
        }
        catch (TopologyException e)
        {
            await File.WriteAllTextAsync(PathOf(request + ".failed"), e.Message);
        }
        File.Delete(PathOf(request));
    }
}
