using Ham4Db.Cli.Tests.Support;

namespace Ham4Db.Cli.Tests;

/// <summary>How a command follows work that continues without it.</summary>
public sealed class ProgressTests
{
    private const string Jobs = "/api/v2/clusters/c1/jobs";

    [Fact]
    public async Task A_command_keeps_waiting_while_the_store_is_unavailable()
    {
        await using var api = await StartAsync(status: 503);
        var drill = CliRun.AskAsync(api.Address, "drill", "shop", "--confirm");
        while (!drill.IsCompleted && api.Asked.Count(path => path == Jobs) < 2)
        {
            await Task.Delay(20, TestContext.Current.CancellationToken);
        }

        api.Add(Jobs, $"[{Job("succeeded")}]");

        Assert.Equal(0, (await drill).ExitCode);
    }

    [Fact]
    public async Task A_rejected_login_is_not_repeated()
    {
        await using var api = await StartAsync(status: 401);

        var run = await CliRun.AskAsync(api.Address, "drill", "shop", "--confirm");

        Assert.Equal(ExitCodes.Unauthorized, run.ExitCode);
        Assert.Single(api.Asked, path => path == Jobs);
    }

    private static async Task<FakeApi> StartAsync(int status)
    {
        var api = await FakeApi.StartAsync("/api/v2/clusters/shop/jobs", Job("running"));
        return api.Add(Jobs, """{"detail":"Not now."}""", status);
    }

    private static string Job(string state) =>
        $$"""{"uid":"j1","clusterId":"c1","kind":"drill","at":"2026-01-01T00:00:00Z","state":"{{state}}","message":""}""";
}
