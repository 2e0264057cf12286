using System.Diagnostics;
using System.Runtime.Versioning;
using Ham4Db.Cli.Tests.Support;

namespace Ham4Db.Cli.Tests;

/// <summary>The service as a process of its own, started in the background by a script.</summary>
[SupportedOSPlatform("linux")]
public sealed class SignalTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly string _folder = Directory.CreateTempSubdirectory("ham4db-signal-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task HUP_reads_the_configuration_again_and_TERM_ends_it_though_it_ignores_INT()
    {
        var cancellation = TestContext.Current.CancellationToken;
        var file = Path.Combine(_folder, "ham4db.conf.json");
        await File.WriteAllTextAsync(file, """{ "InstancePollSeconds": 5 }""", cancellation);
        string[] up =
        [
            Path.Combine(AppContext.BaseDirectory, "ham4db.dll"),
            "up",
            "--config",
            file,
            "--data",
            Path.Combine(_folder, "data"),
            "--listen",
            "127.0.0.1:0",
        ];
        var start = new ProcessStartInfo("sh", ["-c", "dotnet \"$@\" 2>/dev/null & echo $!; wait $!", "sh", .. up])
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
        };
        using var shell = Process.Start(start)!;
        var id = (await shell.StandardOutput.ReadLineAsync(cancellation))!;
        try
        {
            var line = (
                await shell.StandardOutput.ReadLineAsync(cancellation).AsTask().WaitAsync(Patience, cancellation)
            )!;
            var address = new Uri(line.Split(' ').Single(word => word.StartsWith("http", StringComparison.Ordinal)));

            // It takes a signal: no folder is watched.
            Assert.DoesNotContain(new DirectoryInfo($"/proc/{id}/fd").GetFileSystemInfos(), open =>
                open.LinkTarget == "anon_inode:inotify"
            );
            await SendAsync("-INT", id);
            await File.WriteAllTextAsync(file, """{ "InstancePollSeconds": 7 }""", cancellation);
            await SendAsync("-HUP", id);
            var began = Stopwatch.StartNew();
            while (
                !(await CliRun.AskAsync(address, "configuration")).Output.Contains(
                    "InstancePollSeconds = 7\n",
                    StringComparison.Ordinal
                )
            )
            {
                Assert.True(began.Elapsed < Patience, "The configuration was not read again.");
                await Task.Delay(100, cancellation);
            }

            await SendAsync("-TERM", id);
            await shell.WaitForExitAsync(cancellation).WaitAsync(Patience, cancellation);
            Assert.Equal(0, shell.ExitCode);
        }
        finally
        {
            if (!shell.HasExited)
            {
                await SendAsync("-KILL", id);
            }
        }
    }

    private static async Task SendAsync(string signal, string id)
    {
        using var kill = Process.Start("kill", [signal, id]);
        await kill.WaitForExitAsync(CancellationToken.None);
    }
}
