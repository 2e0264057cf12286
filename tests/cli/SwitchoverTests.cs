using Ham4Db.Cli.Tests.Support;

namespace Ham4Db.Cli.Tests;

public sealed class SwitchoverTests
{
    [Theory, InlineData("openGauss", true), InlineData("mariaDb", false)]
    public async Task The_address_of_a_standby_names_an_operation_only_on_openGauss(string flavor, bool isOperation)
    {
        var member =
            $$"""{"key":{"host":"db3","port":5432},"snapshot":{"flavor":"{{flavor}}"},"freshness":{"isLastCheckValid":true,"isRecentlyChecked":true},"clusterId":"c1"}""";
        await using var api = await FakeApi.StartAsync(
            "/api/v2/clusters/db3%3A5432",
            $$"""{"cluster":{"clusterId":"c1"},"state":{},"members":[{{member}}]}"""
        );

        var run = await CliRun.AskAsync(api.Address, "switchover", "db3:5432");

        Assert.Equal(!isOperation, run.Error.Contains("is not the primary", StringComparison.Ordinal));
        Assert.Equal(isOperation, api.Bodies.Any(body => body.Contains("\"switchover\"", StringComparison.Ordinal)));
        Assert.DoesNotContain(api.Asked, path => path.Contains("takeover", StringComparison.Ordinal));
    }

    [Theory, InlineData(true, 11), InlineData(false, 1)]
    public async Task A_site_promotion_of_several_clusters_fails_only_if_one_was_not_promoted(
        bool promotesBoth,
        int code
    )
    {
        const string Sites = """{"acrossZones":false,"sites":[]}""";
        const string Degraded =
            """{"recovery":{"uid":"r","failed":{"host":"db1","port":1},"successor":{"host":"dr1","port":1},"result":"degraded"},"durationMilliseconds":1,"steps":[]}""";
        await using var api = await FakeApi.StartAsync("/api/v2/clusters/shop/sites", Sites);
        api.Add("/api/v2/clusters/billing/sites", Sites);
        api.Add("/api/v2/clusters/billing/promote-site", Degraded);
        api.Add("/api/v2/clusters/shop/promote-site", promotesBoth ? Degraded : "{}", promotesBoth ? 200 : 422);

        var run = await CliRun.AskAsync(api.Address, "site", "promote", "dr", "shop", "billing", "--confirm");

        Assert.Equal(code, run.ExitCode);
        Assert.Contains("billing: The cluster is degraded.", run.Error, StringComparison.Ordinal);
    }
}
