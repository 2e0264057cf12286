using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;
using Ham4Db.Web.Tests.Support;
using Microsoft.Playwright;

namespace Ham4Db.Web.Tests;

public sealed class RebuildTests(Chromium chromium)
{
    [Fact]
    public async Task A_diverged_replica_is_inspected_rebuilt_stopped_and_started()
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
        await fleet.Topology.Servers[1].ExecuteAsync("SET gtid_domain_id = 7; CREATE DATABASE stray", token);
        await visit.Button("Show the transactions").ClickAsync();
        await Assertions.Expect(visit.Text("CREATE DATABASE stray")).ToBeVisibleAsync();
        await visit.PictureAsync("errant");
        await visit.Button("Rebuild …").ClickAsync();
        await visit.Button("Show the plan").ClickAsync();
        await visit.Page.GetByLabel("Replace the data on").CheckAsync();
        await visit.Page.GetByRole(AriaRole.Button, new() { Name = "Start", Exact = true }).ClickAsync();

        await Assertions
            .Expect(visit.Text("Rebuild a member · Succeeded"))
            .ToBeVisibleAsync(new() { Timeout = 120_000 });
        Assert.NotEqual(pid, fleet.Topology.Servers[1].Pid);
        Assert.Empty(await Accessibility.CheckAsync(visit.Page));

        foreach (var (action, next) in new[] { ("Stop", "Start"), ("Start", "Stop") })
        {
            await visit.OpenAsync($"clusters/{fleet.ClusterId}?instance={fleet.Key(1)}");
            await visit.Button($"{action} the server …").ClickAsync();
            await visit.Button($"{action} the server").ClickAsync();
            await Assertions.Expect(visit.Button($"{next} the server …")).ToBeEnabledAsync(new() { Timeout = 60_000 });
        }
    }
}
