using System.Diagnostics;
using System.Text.Json;
using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Manager;

/// <summary>The product as a user runs it: <c>ham4db up</c> with a configuration file, in a process of its own.</summary>
internal sealed class ServiceProcess : IAsyncDisposable
{
    /// <summary>The file that is started; another one where another build of the product is to be judged.</summary>
    public static string Program { get; set; } = ManagerProgram.Path;

    private readonly string _folder = Directory.CreateTempSubdirectory("ham4db-faults-").FullName;
    private readonly ScratchFolder _scratch;
    private readonly string _configuration;
    private readonly List<string> _logs = [];
    private readonly NetworkHost _host;
    private Process? _process;

    /// <param name="round">The keys that it draws.</param>
    /// <param name="host">Where it runs.</param>
    /// <param name="options">The keys that its servers need.</param>
    public ServiceProcess(Round round, NetworkHost host, IReadOnlyDictionary<string, object> options)
    {
        _scratch = new ScratchFolder(_folder);
        _host = host;
        _configuration = Path.Combine(_folder, "ham4db.conf.json");
        Address = new Uri($"http://{host.Address}:3000/");
        Api = new ManagerApi(Address);
        Clock = round.Has(FaultKind.ClockStep) ? new FakeClock(_folder) : null;
        var keys = new Dictionary<string, object>(options)
        {
            ["ListenAddress"] = Address.Authority,
            ["HTTPAdvertise"] = $"http://{Address.Authority}",
            ["DataFolder"] = DataFolder,
            // The lab's network has no name service, and all hosts have the same name.
            ["HostnameResolveMethod"] = "none",
            ["MySQLHostnameResolveMethod"] = "none",
            ["RecoverMasterClusterFilters"] = new[] { "*" },
            ["RecoverIntermediateMasterClusterFilters"] = new[] { "*" },
        };
        var settings = round.Settings;
        if (!settings.UsesDefaults)
        {
            keys["HangToleranceMilliseconds"] = settings.ToleranceMilliseconds;
            keys["DataLossPolicy"] = settings.LossPolicy;
            keys["RecoveryPeriodBlockSeconds"] = settings.BlockSeconds;
            keys["RecoverNonWriteableMaster"] = settings.MakesPrimaryWritable;
            keys["InstancePollSeconds"] = settings.PollSeconds;
        }
        if (round.IsProtected)
        {
            // These are the settings that "ham4db protect" leaves.
            keys["DataLossPolicy"] = settings.LossPolicy;
            keys.Remove("RecoveryPeriodBlockSeconds");
        }
        File.WriteAllText(_configuration, JsonSerializer.Serialize(keys));
    }

    public string Host => _host.Address;

    /// <summary>Where it serves; the same after each start.</summary>
    public Uri Address { get; }

    public ManagerApi Api { get; }

    /// <summary>Its wall clock; null in a round without a clock step.</summary>
    public FakeClock? Clock { get; }

    public string DataFolder => Path.Combine(_folder, "data");

    /// <summary>Starts it, unless it runs, and returns at once.</summary>
    public async Task StartAsync()
    {
        if (_process is { HasExited: false })
        {
            return;
        }
        _logs.Add(Path.Combine(_folder, $"{_logs.Count + 1}.log"));
        _process = await CompanionProcess.StartAsync(
            [.. _host.Enter, .. Clock?.Prefix ?? [], "dotnet", Program, "up", "--config", _configuration],
            _logs[^1]
        );
    }

    /// <summary>Starts it and returns when it answers.</summary>
    public async Task RestartAsync()
    {
        await StartAsync();
        if (!await Waits.ForAsync(async () => await Api.GetAsync("clusters") is not null, TimeSpan.FromSeconds(90)))
        {
            throw new InvalidOperationException($"The manager {Host} does not answer after its start.");
        }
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
        if (Clock is not null)
        {
            FakeClock.CleanUpAfter(_process.Id);
        }

        _process.Dispose();
        _process = null;
    }

    /// <summary>An orderly shutdown.</summary>
    public async Task StopAsync()
    {
        ServerLauncher.Signal(_process!, ServerLauncher.SignalTerminate);
        await _process!.WaitForExitAsync();
    }

    public void Hang() => ServerLauncher.Signal(_process!, ServerLauncher.SignalStop);

    public void Resume() => ServerLauncher.Signal(_process!, ServerLauncher.SignalContinue);

    /// <summary>What it logged, over all its starts.</summary>
    public string ReadLog() =>
        string.Join("\n--- killed and started again ---\n", _logs.Where(File.Exists).Select(File.ReadAllText));

    public ValueTask DisposeAsync()
    {
        Kill();
        Api.Dispose();
        return _scratch.DisposeAsync();
    }
}
