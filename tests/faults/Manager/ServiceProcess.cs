using System.Diagnostics;
using System.Reflection;
using System.Text.Json;
using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Manager;

/// <summary>The product as a user runs it: <c>ham4db up</c> with a configuration file, in a process of its own.</summary>
internal sealed class ServiceProcess : IAsyncDisposable
{
    /// <summary>The file that is started; another one where another build of the product is to be judged.</summary>
    public static string Program { get; set; } =
        typeof(ServiceProcess)
            .Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
            .Single(m => m.Key == "Service")
            .Value!;

    private readonly string _folder = Directory.CreateTempSubdirectory("ham4db-faults-").FullName;
    private readonly ScratchFolder _scratch;
    private readonly string _configuration;
    private readonly List<string> _logs = [];
    private Process? _process;

    /// <param name="round">The keys that it draws.</param>
    /// <param name="options">The keys that its servers need.</param>
    public ServiceProcess(Round round, IReadOnlyDictionary<string, object> options)
    {
        _scratch = new ScratchFolder(_folder);
        Address = new Uri($"http://127.0.0.1:{FreePorts.Choose()}/");
        _configuration = Path.Combine(_folder, "ham4db.conf.json");
        var settings = round.Settings;
        File.WriteAllText(
            _configuration,
            JsonSerializer.Serialize(
                new Dictionary<string, object>(options)
                {
                    ["ListenAddress"] = Address.Authority,
                    ["DataFolder"] = Path.Combine(_folder, "data"),
                    ["RecoverMasterClusterFilters"] = new[] { "*" },
                    ["RecoverIntermediateMasterClusterFilters"] = new[] { "*" },
                    ["DataLossPolicy"] = settings.LossPolicy,
                    ["RecoveryPeriodBlockSeconds"] = settings.BlockSeconds,
                    ["RecoverNonWriteableMaster"] = settings.MakesPrimaryWritable,
                    ["InstancePollSeconds"] = settings.PollSeconds,
                }
            )
        );
    }

    /// <summary>Where it serves; the same after each start.</summary>
    public Uri Address { get; }

    /// <summary>Starts it, unless it runs, and returns at once.</summary>
    public async Task StartAsync()
    {
        if (_process is { HasExited: false })
        {
            return;
        }
        _logs.Add(Path.Combine(_folder, $"{_logs.Count + 1}.log"));
        _process = await CompanionProcess.StartAsync(["dotnet", Program, "up", "--config", _configuration], _logs[^1]);
    }

    /// <summary>SIGKILL.</summary>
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

    public void Hang() => ServerLauncher.Signal(_process!, ServerLauncher.SignalStop);

    public void Resume() => ServerLauncher.Signal(_process!, ServerLauncher.SignalContinue);

    /// <summary>What it logged, over all its starts.</summary>
    public string ReadLog() =>
        string.Join("\n--- killed and started again ---\n", _logs.Where(File.Exists).Select(File.ReadAllText));

    public ValueTask DisposeAsync()
    {
        Kill();
        return _scratch.DisposeAsync();
    }
}
