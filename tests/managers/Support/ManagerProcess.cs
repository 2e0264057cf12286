using System.Diagnostics;
using System.Text.Json;
using Ham4Db.Topologies;

namespace Ham4Db.Managers.Tests.Support;

/// <summary>One manager: <c>ham4db up</c> with a configuration file and a data folder of its own.</summary>
internal sealed class ManagerProcess : IAsyncDisposable
{
    private static readonly string Program = ManagerProgram.Path;

    private readonly string _folder;
    private readonly string _configuration;
    private readonly IReadOnlyList<string> _prefix;
    private readonly HttpClient _http;
    private Process? _process;
    private int _starts;

    /// <param name="folder">Where its configuration, data and logs are.</param>
    /// <param name="host">Where it serves.</param>
    /// <param name="settings">Its configuration, but for the address and the folder.</param>
    /// <param name="prefix">Command that starts it elsewhere, such as in a network of its own.</param>
    public ManagerProcess(
        string folder,
        string host,
        IReadOnlyDictionary<string, object> settings,
        IReadOnlyList<string> prefix
    )
    {
        (_folder, _prefix) = (Directory.CreateDirectory(folder).FullName, prefix);
        Address = new Uri($"http://{host}:{FreePorts.Choose()}/");
        _http = new HttpClient { BaseAddress = Address, Timeout = TimeSpan.FromSeconds(70) };
        _configuration = Path.Combine(folder, "ham4db.conf.json");
        File.WriteAllText(
            _configuration,
            JsonSerializer.Serialize(
                new Dictionary<string, object>(settings)
                {
                    ["ListenAddress"] = Address.Authority,
                    ["DataFolder"] = Path.Combine(folder, "data"),
                }
            )
        );
    }

    public Uri Address { get; }

    public bool IsRunning => _process is { HasExited: false };

    /// <param name="program">Another build of <c>ham4db.dll</c>; null for this one.</param>
    public async Task StartAsync(string? program = null) =>
        _process = await CompanionProcess.StartAsync(
            [.. _prefix, "dotnet", program ?? Program, "up", "--config", _configuration],
            Path.Combine(_folder, $"{++_starts}.log")
        );

    public void Kill()
    {
        if (_process is null)
        {
            return;
        }
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
        _process = null;
    }

    /// <summary>SIGSTOP or SIGCONT.</summary>
    public void Signal(string name) => Process.Start("kill", ["-" + name, $"{_process!.Id}"]).WaitForExit();

    /// <summary>An orderly end.</summary>
    /// <returns>Its exit code.</returns>
    public async Task<int> StopAsync()
    {
        Signal("TERM");
        await _process!.WaitForExitAsync(TestContext.Current.CancellationToken);
        return _process.ExitCode;
    }

    /// <summary>What a path of its API answers; null where it does not answer, or says no.</summary>
    public async Task<JsonElement?> TryGetAsync(string path)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(3));
        try
        {
            return await _http.GetFromJsonAsync<JsonElement>(path, limit.Token);
        }
        catch (Exception exception)
            when (exception is HttpRequestException or OperationCanceledException or JsonException)
        {
            return null;
        }
    }

    public async Task<int> StatusAsync(string path)
    {
        try
        {
            using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(3));
            using var answer = await _http.GetAsync(path, limit.Token);
            return (int)answer.StatusCode;
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException)
        {
            return 0;
        }
    }

    public async Task<string> PostAsync(string path, object body)
    {
        using var answer = await _http.PostAsJsonAsync(path, body, TestContext.Current.CancellationToken);
        return $"{(int)answer.StatusCode} {await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken)}";
    }

    /// <summary>Runs a command against this manager, and returns its output. Throws if it fails.</summary>
    public async Task<string> RunAsync(params string[] arguments)
    {
        try
        {
            return await Shell.RunAsync(
                "dotnet",
                [Program, .. arguments, "--api", Address.AbsoluteUri],
                TestContext.Current.CancellationToken
            );
        }
        catch (TopologyException exception)
            when (exception.Message.Contains("Internal error", StringComparison.Ordinal))
        {
            // Only the log has the cause.
            var failure = ReadLog()
                .Split('\n')
                .SkipWhile(line => !line.Contains("A request failed", StringComparison.Ordinal));
            throw new InvalidOperationException(string.Join('\n', failure.Take(20)), exception);
        }
    }

    public async ValueTask DisposeAsync()
    {
        Kill();
        _http.Dispose();
        await ValueTask.CompletedTask;
    }

    /// <summary>What it has logged since its last start.</summary>
    public string ReadLog() => File.ReadAllText(Path.Combine(_folder, $"{_starts}.log"));

    public override string ToString() =>
        $"--- {Address}\n"
        + string.Join(
            '\n',
            Enumerable.Range(1, _starts).SelectMany(n => File.ReadLines(Path.Combine(_folder, $"{n}.log")).TakeLast(60))
        );
}
