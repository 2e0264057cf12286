using System.Net;
using Ham4Db.Functions.Tests.Api.Fixtures;

namespace Ham4Db.Functions.Tests.Api.V2;

/// <summary>The routes for placement, sites and jobs.</summary>
public sealed class SiteAndJobTests
{
    private const string Cluster = "/api/v2/clusters/shop";

    [Theory]
    [InlineData("placement", "{}", 400, "Give acrossZones")]
    [InlineData("placement", """{"zone":"a"}""", 400, "Give acrossZones")]
    [InlineData("placement", """{"instances":["db1"],"site":""}""", 400, "1 to 63 letters")]
    [InlineData("placement", """{"instances":["db1"],"zone":"a b"}""", 400, "1 to 63 letters")]
    [InlineData("placement", """{"acrossZones":true}""", 422, "--acknowledgers 1")]
    [InlineData("switch-site", """{"site":"dr"}""", 404, "Its sites are: main")]
    [InlineData("promote-site", """{"site":"main","confirm":true}""", 422, "already")]
    [InlineData("jobs", "{}", 400, "kind must be")]
    [InlineData("jobs", """{"kind":"switchover","at":"2001-01-01T00:00:00Z"}""", 400, "in the past")]
    [InlineData("jobs", """{"kind":"switchover","fault":"kill"}""", 400, "only to a drill")]
    [InlineData("jobs", """{"kind":"drill","confirm":true}""", 422, "healthy, protected cluster")]
    [InlineData("jobs/unknown/cancel", "{}", 404, "no job")]
    public async Task Bad_input_names_its_cause_and_changes_nothing(string route, string body, int status, string cause)
    {
        await using var host = await ApiHost.StartAsync();
        await host.AddClusterAsync("db", alias: "shop");
        var before = (await host.GetAsync($"{Cluster}/sites")).Text;

        var reply = await host.PostAsync($"{Cluster}/{route}", body);

        Assert.Contains(cause, reply.Problem((HttpStatusCode)status), StringComparison.Ordinal);
        Assert.Equal(before, (await host.GetAsync($"{Cluster}/sites")).Text);
        Assert.Equal(0, (await host.GetAsync($"{Cluster}/jobs")).Raw.GetArrayLength());
    }

    [Fact]
    public async Task Never_promote_takes_precedence_over_the_priority()
    {
        await using var host = await ApiHost.StartAsync();
        var keys = await host.AddClusterAsync("db", alias: "shop");

        await PlaceAsync("\"priority\":5");
        Assert.Contains(keys[2].Host, await FindCandidateAsync(), StringComparison.Ordinal);

        await PlaceAsync("\"neverPromote\":true");
        Assert.Contains(keys[1].Host, await FindCandidateAsync(), StringComparison.Ordinal);

        Task PlaceAsync(string rule) =>
            host.PostAsync($"{Cluster}/placement", $$"""{"instances":["{{keys[2]}}"],{{rule}}}""");

        async Task<string> FindCandidateAsync() =>
            $"{(await host.PostAsync($"{Cluster}/force-failover?dryRun=true", "{}")).Raw.GetProperty("candidate")}";
    }

    [Fact]
    public async Task A_scheduled_job_is_listed_and_can_be_canceled_twice()
    {
        await using var host = await ApiHost.StartAsync();
        await host.AddClusterAsync("db", alias: "shop");
        var at = TimeProvider.System.GetUtcNow().AddDays(1);

        var job = (await host.PostAsync($"{Cluster}/jobs", $$"""{"kind":"switchover","at":"{{at:O}}"}""")).Raw;
        Assert.Equal("scheduled", await ReadStateAsync());

        var cancel = $"{Cluster}/jobs/{job.GetProperty("uid")}/cancel";
        Assert.Equal((await host.PostAsync(cancel, "{}")).Raw.GetRawText(), (await host.PostAsync(cancel, "{}")).Text);
        Assert.Equal("canceled", await ReadStateAsync());

        async Task<string?> ReadStateAsync() =>
            (await host.GetAsync($"{Cluster}/jobs")).Raw[0].GetProperty("state").GetString();
    }
}
