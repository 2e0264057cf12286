using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;
using Ham4Db.Topologies.Routing;

namespace Ham4Db.Managers.Tests.Manual;

/// <summary>The reader's shell. It translates between the manual's addresses and paths and those of the test.</summary>
internal sealed class ManagerHost(IReadOnlyList<IDatabaseServer> servers) : IAsyncDisposable
{
    private static readonly string Program = ManagerProgram.Path;

    private readonly string _api = $"127.0.0.1:{FreePorts.Choose()}";
    private readonly JsonObject _settings = [];
    private Process? _manager;

    public RouterProgram Router { get; } = new("haproxy", "alias=shop");

    public Uri Address => new($"http://{_api}");

    /// <summary>Shell definitions that precede each command.</summary>
    public List<string> Profile { get; } = [];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private int DefaultPort => servers[0] is PostgreSqlNode ? 5432 : 3306;

    private string ConfigFile => Path.Combine(Router.Folder, "ham4db.conf.json");

    private IEnumerable<(string Manual, string Local)> Names =>
        [
            ("MASTER_PORT=3306", $"MASTER_PORT={servers[0].Port}"),
            ("SOURCE_PORT=3306", $"SOURCE_PORT={servers[0].Port}"),
            .. servers.Select((server, index) => ($"db{index + 1}:{DefaultPort}", $"{server.Host}:{server.Port}")),
            .. servers.Select((server, index) => ($"db{index + 1}", server.Host)),
            ("10.0.0.8:3000", _api),
            ("10.0.0.8:5000", $"{RouterProgram.Host}:{Router.Port}"),
            ("10.0.0.8", RouterProgram.Host),
            ("-P 5000", $"-P {Router.Port}"),
            ("/etc/ham4db", Router.Folder),
        ];

    public string Localize(string text) =>
        Names.Aggregate(text, (result, name) => result.Replace(name.Manual, name.Local, StringComparison.Ordinal));

    public Task AddSettingsAsync(string json)
    {
        var options = new JsonDocumentOptions { AllowTrailingCommas = true };
        foreach (var (name, value) in JsonNode.Parse(Localize(json), documentOptions: options)!.AsObject())
        {
            _settings[name] = value!.DeepClone();
        }

        _settings["ListenAddress"] = _api;
        _settings["DataFolder"] = Path.Combine(Router.Folder, "data");
        return File.WriteAllTextAsync(ConfigFile, _settings.ToJsonString(), Cancellation);
    }

    /// <summary>Starts or restarts the service, and waits until it has discovered every server, or that many.</summary>
    public async Task StartAsync(string environment, int? instances = null)
    {
        await StopAsync();
        var script = $"set -a\n{environment}\nexec dotnet '{Program}' up --config '{ConfigFile}'";
        _manager = await CompanionProcess.StartAsync(["bash", "-c", script], Path.Combine(Router.Folder, "ham4db.log"));
        await UntilAsync("ham4db status", $"1 cluster, {instances ?? servers.Count} instance…");
    }

    /// <summary>Runs commands that must succeed, and returns their standard output.</summary>
    public async Task<string> RunAsync(string commands)
    {
        var script = $$"""
            export HAM4DB_API=http://{{_api}}
            ham4db() { dotnet '{{Program}}' "$@"; }
            {{string.Join('\n', Profile)}}
            {{Localize(commands)}}
            """;
        var output = await Shell.RunAsync("bash", ["-ec", script], Cancellation);
        return Names.Aggregate(output, (result, name) =>
            result.Replace(name.Local, name.Manual, StringComparison.Ordinal)
        );
    }

    /// <summary>Runs commands once, and checks their output.</summary>
    public async Task ExpectAsync(string commands, string expected)
    {
        var actual = await RunAsync(commands);
        Assert.True(Transcript.Matches(expected, actual), $"Expected:\n{expected}\nActual:\n{actual}");
    }

    /// <summary>Runs commands, and repeats the last, which only reads, until the whole output is as expected.</summary>
    public async Task UntilAsync(string commands, string expected)
    {
        var lines = commands.Split('\n');
        var before = await RunAsync(string.Join('\n', lines[..^1]));
        var watch = Stopwatch.StartNew();
        while (true)
        {
            var actual = before + await RunAsync($"{lines[^1]} 2>&1 || true");
            if (Transcript.Matches(expected, actual))
            {
                return;
            }

            Assert.True(watch.Elapsed < TimeSpan.FromMinutes(1), $"Expected:\n{expected}\nActual:\n{actual}");
            await Task.Delay(TimeSpan.FromSeconds(2), Cancellation);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        await Router.DisposeAsync();
    }

    private async Task StopAsync()
    {
        if (_manager is not null)
        {
            _manager.Kill();
            await _manager.WaitForExitAsync(CancellationToken.None);
            _manager.Dispose();
            _manager = null;
        }
    }
}
