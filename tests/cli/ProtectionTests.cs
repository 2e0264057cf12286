using Ham4Db.Cli.Tests.Support;

namespace Ham4Db.Cli.Tests;

/// <summary>The commands show what a cluster lacks, and their exit codes ignore it.</summary>
public sealed class ProtectionTests
{
    private const string Protection = """
        {"isProtected":false,"lacks":[{"code":"no-agent","description":"No [agent].","remedy":"Install it.",
         "servers":[{"engine":"mysql","host":"db1","port":3306},{"engine":"mysql","host":"db2","port":3306}]}]}
        """;

    private const string Cluster = $$"""
        {"clusterId":"c1","alias":"shop","health":{"state":"healthy","reasons":[]},"protection":{{Protection}} }
        """;

    private const string Details =
        "Not protected:\n    no-agent (db1:3306, db2:3306): No [agent].\n        Fix: Install it.";

    [Theory]
    [InlineData("status", "all healthy.\n\nProtected: 0 of 1 cluster\n  shop: no-agent. Next: ham4db status shop")]
    [InlineData("status c1", $"shop: healthy\n  {Details}")]
    [InlineData("status c1 --json", "\"isProtected\":false")]
    [InlineData("check --strict", $"shop: pass\n  {Details}")]
    public async Task An_unprotected_cluster_can_be_healthy_and_pass(string line, string expected)
    {
        await using var api = await FakeApi.StartAsync("/api/v2/clusters", $"[{Cluster}]");
        api.Add("/api/v2/recoveries?unacknowledged=true&size=11", "[]");
        api.Add("/api/v2/clusters/c1", $$"""{"cluster":{{Cluster}},"members":[],"state":{} }""");
        api.Add(
            "/api/v2/clusters/c1/check",
            $$"""{"alias":"shop","status":"pass","lines":[],"protection":{{Protection}} }"""
        );

        var run = await CliRun.AskAsync(api.Address, line.Split(' '));

        Assert.Contains(expected, run.Output, StringComparison.Ordinal);
        Assert.Equal(ExitCodes.Ok, run.ExitCode);
    }

    [Theory, InlineData("status"), InlineData("status c1")]
    public async Task A_cluster_whose_primary_has_just_failed_gets_no_advice_for_its_setup(string line)
    {
        var cluster = Cluster.Replace("\"lacks\"", "\"isFailingOver\":true,\"lacks\"", StringComparison.Ordinal);
        await using var api = await FakeApi.StartAsync("/api/v2/clusters", $"[{cluster}]");
        api.Add("/api/v2/recoveries?unacknowledged=true&size=11", "[]");
        api.Add("/api/v2/clusters/c1", $$"""{"cluster":{{cluster}},"members":[],"state":{} }""");

        var run = await CliRun.AskAsync(api.Address, line.Split(' '));

        Assert.Contains("Protection is in use", run.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("no-agent", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cluster_in_a_recovery_is_described_in_words()
    {
        var cluster = Cluster.Replace("no-agent", "not-observed", StringComparison.Ordinal);
        await using var api = await FakeApi.StartAsync("/api/v2/clusters", $"[{cluster}]");
        api.Add("/api/v2/recoveries?unacknowledged=true&size=11", "[]");

        var run = await CliRun.AskAsync(api.Address, "status");

        Assert.Contains("shop: No [agent]. Next: ham4db status shop", run.Output, StringComparison.Ordinal);
    }
}
