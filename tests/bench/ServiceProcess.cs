using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using System.Text.RegularExpressions;
using Ham4Db.Bench.Rivals;
using Ham4Db.Topologies;
using Microsoft.Data.Sqlite;

namespace Ham4Db.Bench;

/// <summary>The service as users start it, in a process of its own.</summary>
internal sealed partial class ServiceProcess : IAsyncDisposable
{
    private static readonly TimeSpan StartedWithin = TimeSpan.FromSeconds(60);

    private readonly string _folder = Directory.CreateTempSubdirectory("ham4db-scale-").FullName;
    private readonly TaskCompletionSource<Uri> _listens = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Process _process;
    private readonly HttpClient _http = new();
    private readonly ConcurrentQueue<string> _log = new();

    private ServiceProcess(Product product, Dictionary<string, object> options)
    {
        options["ListenAddress"] = "127.0.0.1:0";
        options["DataFolder"] = Path.Combine(_folder, "data");
        var file = Path.Combine(_folder, "ham4db.conf.json");
        File.WriteAllText(file, JsonSerializer.Serialize(options));
        string[] arguments = [.. product.Service[1..], "up", "--config", file];
        _process = new Process
        {
            StartInfo = new ProcessStartInfo(product.Service[0], arguments)
            {
                UseShellExecute = false,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            },
        };
        _process.OutputDataReceived += (_, said) => Read(said.Data);
        _process.ErrorDataReceived += (_, said) => Read(said.Data);
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public int Id => _process.Id;

    public Uri Address => _http.BaseAddress!;

    public TimeSpan ProcessorTime
    {
        get
        {
            _process.Refresh();
            return _process.TotalProcessorTime;
        }
    }

    public long ResidentBytes
    {
        get
        {
            _process.Refresh();
            return _process.WorkingSet64;
        }
    }

    public static async Task<ServiceProcess> StartAsync(Product product, Dictionary<string, object> options)
    {
        var service = new ServiceProcess(product, options);
        service._http.BaseAddress = await service._listens.Task.WaitAsync(StartedWithin);
        return service;
    }

    public async Task<MetricsPage> ReadMetricsAsync() => new(await _http.GetStringAsync("/metrics"));

    public int CountLogLines(string text) => _log.Count(line => line.Contains(text, StringComparison.Ordinal));

    /// <summary>Lets it run for only a quarter of the time, until it is canceled.</summary>
    public async Task StarveAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            ServerLauncher.Signal(_process, ServerLauncher.SignalStop);
            await Task.Delay(1200, CancellationToken.None);
            ServerLauncher.Signal(_process, ServerLauncher.SignalContinue);
            await Task.Delay(400, CancellationToken.None);
        }
    }

    /// <summary>Turns of orchestrations and entities that it has kept.</summary>
    public long CountDurableOperations() =>
        Count("runtime.db", "SELECT (SELECT count(*) FROM history) + (SELECT count(*) FROM entities)");

    /// <summary>Rows of a table of its store. Its API would read the whole fleet for that, at the cost of what is measured.</summary>
    public long CountRows(string table) =>
        Count("fleet.db", $"SELECT count(*) FROM store_row WHERE table_name = lower('{table}')");

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
        _http.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private long Count(string file, string sql)
    {
        using var connection = new SqliteConnection(
            $"Data Source={Path.Combine(_folder, "data", file)};Mode=ReadOnly;Pooling=False"
        );
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        return (long)command.ExecuteScalar()!;
    }

    private void Read(string? line)
    {
        _log.Enqueue(line ?? "");
        if (line is not null && AddressPattern().Match(line) is { Success: true } address)
        {
            _listens.TrySetResult(new Uri(address.Value));
        }
    }

    [GeneratedRegex(@"http://127\.0\.0\.1:\d+", RegexOptions.CultureInvariant, 1000)]
    private static partial Regex AddressPattern();
}
