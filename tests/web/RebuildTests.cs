using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;
using Ham4Db.Web.Tests.Support;
using Microsoft.Playwright;

namespace Ham4Db.Web.Tests;

public sealed class RebuildTests(Chromium chromium)
{
    [Fact]
    public async Task A_replica_is_rebuilt_after_its_plan_is_confirmed()
    {
        Assert.SkipUnless(
            Environment.GetEnvironmentVariable("HAM4DB_ALL_TESTS") == "1",
            "Set HAM4DB_ALL_TESTS=1 to run it."
        );
        var token = TestContext.Current.CancellationToken;
        await using var fleet = await Fleet.StartAsync(
            new() { Layout = new([-1, 0]), SemiSync = false },
            options => options with { AgentToken = NodeAgent.Token },
            token
        );
        var address = $"http://{fleet.Options.ListenAddress}";
        await using var donor = await MySqlAgent.StartAsync(fleet.Topology.Servers[0], new Uri(address));
        await using var agent = await MySqlAgent.StartAsync(fleet.Topology.Servers[1], new Uri(address));
        await fleet.WaitForAsync("the agents register", async () =>
            (await fleet.Store.Agents.ListAsync(token)).Count == 2
        );
        var pid = fleet.Topology.Servers[1].Pid;
        await using var visit = await chromium.VisitAsync(address);

        await visit.OpenAsync($"clusters/{fleet.ClusterId}?instance={fleet.Key(1)}");
        await visit.Button("Rebuild …").ClickAsync();
        await visit.Button("Show the plan").ClickAsync();
        await visit.Page.GetByLabel("Replace the data on").CheckAsync();
        await visit.Page.GetByRole(AriaRole.Button, new() { Name = "Start", Exact = true }).ClickAsync();

        await Assertions
            .Expect(visit.Text("Rebuild a member · Succeeded"))
            .ToBeVisibleAsync(new() { Timeout = 120_000 });
        Assert.NotEqual(pid, fleet.Topology.Servers[1].Pid);
        Assert.Empty(await Accessibility.CheckAsync(visit.Page));
    }
}
