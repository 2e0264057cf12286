using System.Diagnostics;
using Ham4Db.Simulator.Scenarios;
using Xunit;

namespace Ham4Db.Simulator.Tests;

public sealed class CommandTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    [Fact]
    public async Task Replay_tells_a_failover_and_keeps_its_scenario()
    {
        new Scenario(Seed: 1, new Setup(SimEngine.PostgreSql), [At(FaultKind.KillServer, after: 0, lasts: 3000)]).Write(
            _file
        );
        var written = await File.ReadAllTextAsync(_file, TestContext.Current.CancellationToken);

        var (exitCode, output) = await RunAsync("replay", _file, "--keep", _file);

        Assert.Equal(0, exitCode);
        Assert.Matches("(?s)FAULT kill -9 db1.*leads term.*db[23] ACCEPTS WRITES.*db1 replicates from db[23]", output);
        Assert.Equal(written, await File.ReadAllTextAsync(_file, TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData("simulate --rounds 0", "--rounds must be a number from 1")]
    [InlineData("simulate --engine oracle", "oracle")]
    [InlineData("replay missing.json", "Could not find file")]
    [InlineData("simulate --vary missing.json", "Could not find file")]
    public async Task Bad_arguments_are_named(string arguments, string expected)
    {
        var (exitCode, output) = await RunAsync(arguments.Split(' '));

        Assert.Equal(2, exitCode);
        Assert.Contains(expected, output);
    }

    [Fact]
    public async Task A_fault_that_does_not_fit_the_setup_is_named()
    {
        new Scenario(Seed: 1, new Setup(SimEngine.MySql), [At(FaultKind.RestartRouter, after: 0, lasts: 1)]).Write(
            _file
        );

        var (exitCode, output) = await RunAsync("replay", _file);

        Assert.Equal(2, exitCode);
        Assert.Contains("RestartRouter does not fit the setup", output);
    }

    public void Dispose() => File.Delete(_file);

    private static Fault At(FaultKind kind, int after, int lasts) =>
        new(kind, FaultTarget.Primary, FaultTrigger.Milliseconds, after, lasts);

    private static async Task<(int ExitCode, string Output)> RunAsync(params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", [typeof(CommandTests).Assembly.Location, .. arguments])
        {
            RedirectStandardOutput = true,
            UseShellExecute = false,
            RedirectStandardError = true,
        };
        using var process = Process.Start(start)!;
        var output = await Task.WhenAll(
            process.StandardOutput.ReadToEndAsync(),
            process.StandardError.ReadToEndAsync()
        );
        await process.WaitForExitAsync();
        return (process.ExitCode, string.Concat(output));
    }
}
