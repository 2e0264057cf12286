using Ham4Db.Cli.Tests.Support;

namespace Ham4Db.Cli.Tests;

/// <summary>Abbreviated IDs in commands, and aliases in suggested commands.</summary>
public sealed class NamingTests
{
    private const string Uid = "abcd1000000000000000000000000000";

    [Theory]
    [InlineData("recoveries abcd1", "recoveries", "/api/v2/recoveries/" + Uid, ExitCodes.Ok)]
    [InlineData("operations ABCD1", "operations", "/api/v2/operations/" + Uid, ExitCodes.Ok)]
    [InlineData("ack abcd1 --comment x", "recoveries", "/api/ack-recovery/uid/" + Uid + "?comment=x", ExitCodes.Ok)]
    [InlineData(
        "rebuilds c --cancel abcd1",
        "clusters/c/rebuilds",
        "/api/v2/clusters/c/rebuilds/" + Uid + "/cancel",
        ExitCodes.Ok
    )]
    [InlineData("recoveries abcd2", "recoveries", "/api/v2/recoveries?cluster=abcd2", ExitCodes.Ok)]
    [InlineData("ack abcd --comment x", "recoveries", "/unused", ExitCodes.Usage)]
    [InlineData("ack ffff --comment x", "recoveries", "/unused", ExitCodes.NotFound)]
    public async Task A_prefix_must_be_unique_across_pages_and_yields_to_a_cluster(
        string line,
        string list,
        string path,
        int code
    )
    {
        var rows = Enumerable
            .Range(0, 199)
            .Select(n => $"{n:x32}")
            .Append("abcd2")
            .Select(id => $$"""{"uid":"{{id}}"}""");
        await using var api = await FakeApi.StartAsync(path, "[]");
        api.Add("/api/v2/clusters/abcd2", "{}");
        var pages = list == "recoveries" ? "/api/v2/recoveries?attempts=true&" : $"/api/v2/{list}?";
        api.Add($"{pages}page=0&size=200", $"[{string.Join(',', rows)}]");
        api.Add($"{pages}page=1&size=200", $$"""[{"uid":"{{Uid}}"}]""");

        var run = await CliRun.AskAsync(api.Address, [.. line.Split(' '), "--json"]);

        Assert.Equal(code, run.ExitCode);
        Assert.Equal(code == ExitCodes.Ok ? path : $"{pages}page=1&size=200", api.Asked.Last());
    }

    [Theory, InlineData("twin"), InlineData("my shop"), InlineData("disable"), InlineData("db1:3306")]
    public async Task Status_suggests_the_ID_if_the_alias_would_not_work(string alias)
    {
        await using var api = await FakeApi.StartAsync(
            "/api/v2/clusters",
            $$"""
            [{"clusterId":"c1","alias":"twin"},
             {"clusterId":"c2","alias":"{{alias}}","health":{"state":"down","reasons":[{"description":"Down.","command":"ham4db recoveries c2"}]} }]
            """
        );

        Assert.Contains(
            "ham4db recoveries c2",
            (await CliRun.AskAsync(api.Address, "status")).Output,
            StringComparison.Ordinal
        );
    }
}
