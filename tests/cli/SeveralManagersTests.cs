using Ham4Db.Cli.Tests.Support;

namespace Ham4Db.Cli.Tests;

/// <summary>Which of several managers responds to a command that only reads.</summary>
public sealed class SeveralManagersTests
{
    private const string Path = "/api/v2/clusters";

    [Fact]
    public async Task A_slow_manager_is_awaited_if_the_next_one_is_gone()
    {
        await using var slow = await FakeApi.StartAsync(Path, """["slow"]""");
        slow.Delay = TimeSpan.FromSeconds(4);
        var gone = await FakeApi.StartAsync(Path, "[]");
        var addresses = $"{slow.Address} {gone.Address}";
        await gone.DisposeAsync();

        var run = await CliRun.OfAsync(["clusters", "--json", "--api", addresses]);

        Assert.Equal((ExitCodes.Ok, "[\"slow\"]\n"), (run.ExitCode, run.Output));
    }

    [Fact]
    public async Task A_manager_that_hangs_is_passed_with_the_same_credentials()
    {
        await using var hung = await FakeApi.StartAsync(Path, "[]");
        hung.Delay = TimeSpan.FromMinutes(1);
        await using var next = await FakeApi.StartAsync(Path, """["next"]""");

        var run = await CliRun.OfAsync(
            ["clusters", "--json", "--api", $"{hung.Address} {next.Address}"],
            variables: new Dictionary<string, string> { ["HAM4DB_TOKEN"] = "secret" }
        );

        Assert.Equal((ExitCodes.Ok, "[\"next\"]\n"), (run.ExitCode, run.Output));
        Assert.Equal(["Bearer secret"], next.Credentials);
    }
}
