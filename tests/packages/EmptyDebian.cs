using System.Diagnostics;
using Ham4Db.Topologies;

namespace Ham4Db.Packages.Tests;

/// <summary>A root without .NET, Node or sources, on this machine's network. The packages lie in /new and /older.</summary>
internal sealed class EmptyDebian : IDisposable
{
    private readonly TemporaryFolder _work = new();
    private Process? _service;

    public string Root => Path.Combine(_work.Path, "root");

    private string Log => Path.Combine(_work.Path, "service.log");

    // Its mounts and processes end with the command.
    private string[] Enter =>
        [
            "unshare",
            "--mount",
            "--pid",
            "--kill-child",
            $"--mount-proc={Root}/proc",
            "chroot",
            Root,
            "env",
            "-i",
            "PATH=/usr/sbin:/usr/bin:/sbin:/bin",
        ];

    public Task UnpackAsync(BuiltPackages packages) =>
        Bash.RunAsync(
            $"mkdir {Root}; tar -xf {packages.Debian} -C {Root}; cp -r {packages.Folder} {Root}/new; cp -r {packages.Older} {Root}/older"
        );

    public Task<string> RunAsync(string script) => Bash.RunAsync(script, Enter);

    /// <summary>Runs commands again and again until they succeed.</summary>
    public async Task UntilAsync(string script)
    {
        var said = await RunAsync(
            $"until said=$({{ {script}; }} 2>&1); do [ $SECONDS -lt 120 ] || {{ echo \"In vain: $said\"; break; }}; sleep 0.5; done"
        );
        Assert.True(
            said.Length == 0,
            $"{script}\n{said}\n{await File.ReadAllTextAsync(Log, TestContext.Current.CancellationToken)}"
        );
    }

    /// <summary>Starts the service anew as its unit says: account, environment and command.</summary>
    public async Task StartServiceAsync()
    {
        StopService();
        const string Start = """
            unit() { sed -n "s/^$1=-\?//p" /usr/lib/systemd/system/ham4db.service; }
            set -a; . "$(unit EnvironmentFile)"; cd "$(unit WorkingDirectory)"
            exec setpriv --reuid "$(unit User)" --regid "$(unit Group)" --clear-groups --pdeathsig keep $(unit ExecStart)
            """;
        _service = await CompanionProcess.StartAsync([.. Enter, "bash", "-ec", Start], Log);
    }

    public void StopService()
    {
        _service?.Kill(entireProcessTree: true);
        _service?.WaitForExit();
        _service?.Dispose();
        _service = null;
    }

    public void Dispose()
    {
        StopService();
        _work.Dispose();
    }
}
