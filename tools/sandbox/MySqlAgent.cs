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
    public int Port { get; } = FreePorts.Choose(inARow: 2);

    public string LogPath => PathOf("agent.log");

    /// <summary>Starts an agent that registers with the managers, and returns before it answers.</summary>
    public static async Task<MySqlAgent> StartAsync(DatabaseServer server, params Uri[] managers)
    {
        var agent = new MySqlAgent(server);
        await File.WriteAllTextAsync(agent.PathOf("agent.json"), agent.Configure(managers).ToJsonString());
        await agent.RestartAsync();
        return agent;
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
        _process = await AgentExecutable.StartWithUsAsync(PathOf("agent.json"), LogPath);
    }

    public async ValueTask DisposeAsync()
    {
        _process?.Kill(entireProcessTree: true);
        Kill();
        _timer.Dispose();
        await _service;
    }

    private string PathOf(string name) => Path.Combine(_server.Folder, name);

    private JsonObject Configure(Uri[] managers) =>
        new()
        {
            ["ListenAddress"] = _server.Host,
            ["Port"] = Port,
            ["StateFolder"] = PathOf("agent"),
            ["Access"] = new JsonObject { ["Token"] = NodeAgent.Token },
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
                ["ManagerUser"] = "root",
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
