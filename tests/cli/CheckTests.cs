using Ham4Db.Cli.Tests.Support;

namespace Ham4Db.Cli.Tests;

public sealed class CheckTests
{
    [Theory]
    [InlineData("pass", true, ExitCodes.Ok)]
    [InlineData("warn", false, ExitCodes.Ok)]
    [InlineData("warn", true, ExitCodes.Failed)]
    [InlineData("fail", false, ExitCodes.Failed)]
    public async Task The_exit_code_follows_the_worst_line(string status, bool isStrict, int expected)
    {
        await using var api = await FakeApi.StartAsync("/api/v2/clusters", """[{"clusterId":"c1"}]""");
        api.Add(
            "/api/v2/clusters/c1/check",
            $$"""{"alias":"shop","status":"{{status}}","lines":[{"topic":"settings","status":"{{status}}","description":"db1 has [x].","fix":"sync_binlog=1"}]}"""
        );

        var run = await CliRun.AskAsync(api.Address, isStrict ? ["check", "--strict"] : ["check"]);

        Assert.Equal(expected, run.ExitCode);
        Assert.Contains($"{status}  db1 has [x].\n        Fix: sync_binlog=1", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cluster_that_a_manager_has_just_taken_over_is_checked_after_its_inspection()
    {
        const string Check = "/api/v2/clusters/c1/check";
        await using var api = await FakeApi.StartAsync(
            Check,
            """{"alias":"shop","status":"fail","lines":[],"protection":{"isProtected":false,"lacks":[{"code":"not-observed","description":"Unknown.","remedy":"Wait.","servers":[]}]}}"""
        );

        var checking = CliRun.AskAsync(api.Address, "check", "c1");
        while (api.Asked.Count(path => path == Check) < 2 && !checking.IsCompleted)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(20), TestContext.Current.CancellationToken);
        }

        api.Add(Check, """{"alias":"shop","status":"pass","lines":[],"protection":{"isProtected":true,"lacks":[]}}""");
        var run = await checking;

        Assert.Equal(ExitCodes.Ok, run.ExitCode);
        Assert.Contains("Protected.", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_manager_that_knows_no_cluster_does_not_pass()
    {
        await using var api = await FakeApi.StartAsync("/api/v2/clusters", "[]");

        Assert.Equal(ExitCodes.NotFound, (await CliRun.AskAsync(api.Address, "check")).ExitCode);
    }
}
