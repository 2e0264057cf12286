using System.Diagnostics;
using System.Text.Json;
using Ham4Db.Runtime.CrashHost;
using Ham4Db.Runtime.Tests.Fixtures;

namespace Ham4Db.Runtime.Tests.Crash;

public sealed class CrashTests
{
    private const int Kills = 30;
    private const int Seed = 1;
    private const int MostSteps = 12;

    private static readonly TimeSpan Idling = TimeSpan.FromMilliseconds(100);

    // A killed process loses nothing that it has written, so waiting for a busy disk would prove nothing.
    private static readonly string Parent = Directory.Exists("/dev/shm") ? "/dev/shm" : Path.GetTempPath();

    [Fact]
    public async Task Nothing_is_lost_or_doubled_however_often_the_process_is_killed()
    {
        var folder = Path.Combine(Parent, $"ham4db-crash-{Guid.NewGuid():N}");
        var random = new Random(Seed);
        for (var i = 0; i < Kills; i++)
        {
            using var victim = Start(folder, "work");
            try
            {
                // One in five while it starts, the others while it works.
                var works = random.Next(5) > 0;
                if (works)
                {
                    await AwaitWorkAsync(victim, steps: random.Next(1, MostSteps));
                }
                await Task.Delay(random.Next(works ? 30 : 250), TestContext.Current.CancellationToken);
                Assert.False(victim.HasExited, "it ended by itself");
            }
            finally
            {
                victim.Kill();
                await victim.WaitForExitAsync().WaitAsync(Wait.Limit);
            }
        }

        var report = await FinishAsync(folder);
        var rounds = report.Outputs.Count;
        Assert.True(rounds > 1, "the kills have not spanned a whole round");
        Assert.All(report.Outputs, output => Assert.Equal($"{Rounds.Length}", output));
        Assert.Equal(rounds * Rounds.Length, report.States["calls"]);
        Assert.Equal(rounds * (Rounds.Length / 10) * 2, report.States["children"]);
        Assert.Equal(-rounds * (Rounds.Length / 13), report.States["a"]);
        Assert.Equal(rounds * (Rounds.Length / 13), report.States["b"]);
        Directory.Delete(folder, recursive: true);
    }

    private static async Task<CrashReport> FinishAsync(string folder)
    {
        using var last = Start(folder, "finish");
        try
        {
            Assert.Equal("ready", await SkipStepsAsync(last));
            var report = await SkipStepsAsync(last);
            await last.WaitForExitAsync().WaitAsync(Wait.Limit);
            Assert.Equal(0, last.ExitCode);
            return JsonSerializer.Deserialize<CrashReport>(report!)!;
        }
        finally
        {
            if (!last.HasExited)
            {
                last.Kill();
            }
        }
    }

    // Counting steps instead of milliseconds gives every process work to lose, however busy the machine is.
    private static async Task AwaitWorkAsync(Process host, int steps)
    {
        Assert.Equal("ready", await SkipStepsAsync(host));
        for (var step = 0; step < steps; step++)
        {
            Assert.Equal(Rounds.Step, await ReadLineAsync(host));
        }
    }

    /// <returns>The next line that is not a step.</returns>
    private static async Task<string?> SkipStepsAsync(Process host)
    {
        var line = await ReadLineAsync(host);
        while (line == Rounds.Step)
        {
            line = await ReadLineAsync(host);
        }

        return line;
    }

    // A start compiles for seconds of processor time, which a busy machine stretches beyond any limit on the clock.
    // A host has failed if it idles or spins without printing.
    private static async Task<string?> ReadLineAsync(Process host)
    {
        var reading = host.StandardOutput.ReadLineAsync();
        var before = TimeSpan.Zero;
        while (await Task.WhenAny(reading, Task.Delay(Wait.Limit, TestContext.Current.CancellationToken)) != reading)
        {
            host.Refresh();
            var used = host.TotalProcessorTime;
            Assert.True(used - before > Idling, "the host has stalled");
            Assert.True(used < Wait.Limit, "the host spins");
            before = used;
        }

        return await reading;
    }

    private static Process Start(string folder, string mode) =>
        Process.Start(
            new ProcessStartInfo
            {
                FileName = Path.Combine(AppContext.BaseDirectory, "Ham4Db.Runtime.CrashHost"),
                ArgumentList = { folder, mode },
                RedirectStandardOutput = true,
                UseShellExecute = false,
            }
        )!;
}
