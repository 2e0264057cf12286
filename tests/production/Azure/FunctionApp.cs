using System.Diagnostics;
using Ham4Db.Storage.Tests;
using Ham4Db.Topologies;

namespace Ham4Db.Production.Tests;

/// <summary>
/// The function app at m1's address, with Azurite, and with separate instances for the API, the timers and the
/// orchestrations. HAM4DB_FUNCTIONS_HOST names a program that runs an app's directory at a URL under a real Functions
/// host. Without it, the instances are those of the scale-out tests, which have the real durable client.
/// </summary>
internal sealed class FunctionApp(Lab lab) : IAsyncDisposable
{
    public const string FirstApi = "api1";
    public const string SecondApi = "api2";

    private const string Durable = "durable";
    private const string Storage = "UseDevelopmentStorage=true";

    private static readonly string? RealHost = Environment.GetEnvironmentVariable("HAM4DB_FUNCTIONS_HOST");
    private static readonly string AppFolder = Repository.Path("functions", "azure", "bin", "Release", "net11.0");

    // The group is what Flex Consumption tells the host, and the role is the same for the stand-in.
    private static readonly Dictionary<string, (int Port, string Group, string Role)> Instances = new()
    {
        [FirstApi] = (7071, "http", "--api"),
        [SecondApi] = (7072, "http", "--api"),
        ["probe"] = (7073, "function:Probe", "--timer"),
        ["upkeep"] = (7074, "function:Upkeep", "--upkeep"),
        [Durable] = (7075, "durable", "--worker"),
    };

    private readonly TemporaryFolder _work = new();
    private readonly FrontEnd _frontEnd = new();
    private readonly Dictionary<string, Process> _running = [];
    private readonly List<string> _logs = [];

    public static bool HasRealHost => RealHost is not null;

    /// <summary>Each instance of the API is a whole manager, and there are no others.</summary>
    public bool IsEmbedded { get; init; }

    /// <summary>Settings that the next instances get, besides those of the templates.</summary>
    public Dictionary<string, string> Settings { get; } = [];

    private string PublicAuthorityFile => Path.Combine(_work.Path, "public.pem");

    public static async Task<string> NewKeysAsync()
    {
        var run = await ProgramRun.OfAsync(Repository.Path("infra", "keys.sh"), ["new"]);
        Assert.True(run.Code == 0, run.Errors);
        return run.Output.Trim();
    }

    public async Task DeployAsync()
    {
        Settings["Ham4Db__AuthorityKeys"] = await NewKeysAsync();
        await File.WriteAllTextAsync(PublicAuthorityFile, _frontEnd.PublicAuthority);
        await _frontEnd.StartAsync(lab, [Instances[FirstApi].Port, Instances[SecondApi].Port]);
        await AzuriteInstall.EnsureAsync(TestContext.Current.CancellationToken);
        string[] azurite = ["node", AzuriteInstall.AllServers];
        await LaunchAsync(
            "azurite",
            [.. azurite, "--inMemoryPersistence", "--skipApiVersionCheck", "--disableTelemetry", "--silent"]
        );
        await UntilLoggedAsync(_logs[^1], "Table service is successfully listening");
        await StartAsync();
    }

    /// <summary>Starts these instances, or all of them, at the same time and each with an empty disk.</summary>
    public async Task StartAsync(params string[] names)
    {
        string[] all = IsEmbedded ? [FirstApi, SecondApi] : [.. Instances.Keys];
        names = names.Length == 0 ? all : names;
        foreach (var name in names)
        {
            await LaunchAsync(name, CommandOf(name));
        }

        foreach (var log in _logs.TakeLast(names.Length))
        {
            await UntilLoggedAsync(log, HasRealHost ? "Application started" : "ready ");
        }

        await lab.UntilAsync("m1", "ham4db hosts");
    }

    /// <summary>Drains these instances, or all of them, as a deployment or scaling in does.</summary>
    public Task StopAsync(params string[] names) => EndAsync("TERM", names.Length == 0 ? Instances.Keys : names);

    /// <summary>Ends these instances, or all of them, without notice.</summary>
    public Task KillAsync(params string[] names) => EndAsync("KILL", names.Length == 0 ? Instances.Keys : names);

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _running.Values)
        {
            process.Kill(entireProcessTree: true);
            await process.WaitForExitAsync(CancellationToken.None);
            process.Dispose();
        }

        foreach (var log in _logs.TakeLast(Instances.Count))
        {
            var lines = await File.ReadAllLinesAsync(log, CancellationToken.None);
            var last = string.Join(
                '\n',
                lines
                    .Where(line => !line.Contains("   at ", StringComparison.Ordinal))
                    .TakeLast(20)
                    .Select(line => line[..Math.Min(line.Length, 400)])
            );
            TestContext.Current.TestOutputHelper!.WriteLine($"--- {Path.GetFileName(log)}\n{last}");
        }

        _frontEnd.Dispose();
        _work.Dispose();
    }

    private static async Task UntilLoggedAsync(string log, string text)
    {
        var (waited, cancellationToken) = (Stopwatch.StartNew(), TestContext.Current.CancellationToken);
        while (!(await File.ReadAllTextAsync(log, cancellationToken)).Contains(text, StringComparison.Ordinal))
        {
            Assert.True(waited.Elapsed < TimeSpan.FromMinutes(3), $"{Path.GetFileName(log)} never said: {text}");
            await Task.Delay(TimeSpan.FromMilliseconds(250), cancellationToken);
        }
    }

    private string[] CommandOf(string name)
    {
        var (port, group, role) = Instances[name];
        var url = $"http://127.0.0.1:{port}";
        string[] settings =
        [
            "env",
            $"SSL_CERT_FILE={PublicAuthorityFile}",
            $"AzureWebJobsStorage={Storage}",
            "AzureFunctionsJobHost__extensions__durableTask__storageProvider__maxQueuePollingInterval=00:00:00.2",
            $"HAM4DB_EMBEDDED_MANAGER={IsEmbedded}",
            $"Ham4Db__Storage={Storage}",
            $"Ham4Db__DataFolder={Path.Combine(_work.Path, $"disk{_logs.Count}")}",
            $"Ham4Db__HTTPAdvertise={FrontEnd.Url}",
            "Ham4Db__AuthenticationMethod=oidc",
            $"Ham4Db__OidcAuthority={FrontEnd.Issuer}",
            $"Ham4Db__OidcAudiences={FrontEnd.Audience}",
            "Ham4Db__RecoverMasterClusterFilters=*",
            $"Ham4Db__PrecompileRecoveries={name == Durable}",
            .. Settings.Select(setting => $"{setting.Key}={setting.Value}"),
        ];
        var standIn = Repository.Path("tests", "scaleout", "bin", "Release", "net11.0", "Ham4Db.ScaleOut.Tests");
        return RealHost is null
            ? [.. settings, standIn, "--instance", role, url]
            : [.. settings, $"FUNCTIONS_TARGET_GROUP={group}", RealHost, AppFolder, url];
    }

    // Each instance is a container with a name of its own, so a host's worker ends with it.
    private async Task LaunchAsync(string name, string[] command)
    {
        var machine = $"{name}-{_logs.Count}";
        _logs.Add(Path.Combine(_work.Path, $"{machine}.log"));
        string[] named =
        [
            "unshare",
            "--uts",
            "--pid",
            "--mount-proc",
            "--kill-child",
            "sh",
            "-c",
            "hostname $0 && exec \"$@\"",
            machine,
            .. command,
        ];
        await File.WriteAllTextAsync(_logs[^1], "", TestContext.Current.CancellationToken);
        _running[name] = await CompanionProcess.StartAsync([.. lab.Command, "within", "m1", .. named], _logs[^1]);
    }

    private Task EndAsync(string signal, IEnumerable<string> names) =>
        Task.WhenAll(names.Where(_running.ContainsKey).ToList().Select(name => EndAsync(signal, name)));

    private async Task EndAsync(string signal, string name)
    {
        _running.Remove(name, out var process);
        using (process)
        {
            if (signal == "TERM")
            {
                await ProgramRun.OfAsync(
                    "bash",
                    ["-c", $"kill -TERM $(</proc/{process!.Id}/task/{process.Id}/children)"]
                );
                await process
                    .WaitForExitAsync()
                    .WaitAsync(TimeSpan.FromSeconds(20))
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            process!.Kill(entireProcessTree: true);
            await process.WaitForExitAsync();
        }
    }
}
