namespace Ham4Db.Production.Tests;

/// <summary>The manual's recipes for leaving another manager and going back to it, under writes.</summary>
public sealed class MigrationTests(Supplies supplies)
{
    private const string Page = "migrating.md";

    [Theory, LongData(false), LongData(true)]
    public async Task A_cluster_moves_from_Patroni_and_back(bool isSynchronous)
    {
        await using var lab = new Lab(supplies, "postgresql");
        using var shop = new Shop(lab) { Password = ByHand.Password };
        await lab.AddAsync(["m1", "lb1", .. shop.Servers]);
        var patroni = new Patroni(lab, shop.Servers);
        await patroni.StartAsync(isSynchronous);
        await shop.StartWritingAsync();

        await shop.SurviveAsync("move", async () =>
        {
            await shop.FollowAsync(Page, ["join"]);
            var refusal = await lab.RefusedAsync("m1", "ham4db protect shop db1 db2 db3");
            Assert.Contains("Patroni is running", refusal, StringComparison.Ordinal);
            await patroni.RouteToAsync("db1:5432");
            await shop.FollowAsync(Page, ["patroni"]);
            if (isSynchronous)
            {
                refusal = await lab.RefusedAsync("m1", "ham4db protect shop db1 db2 db3 --dry-run");
                Assert.Contains("lists only one standby", refusal, StringComparison.Ordinal);
                await shop.FollowAsync(Page, ["patroni synchronous"]);
            }

            await shop.FollowAsync(Page, ["patroni router"]);
            Assert.Equal("db1", await shop.FindPrimaryAsync());
            await patroni.RouteToAsync("127.0.0.1:6000");
            await shop.FollowAsync(Page, ["patroni protected"]);
        });
        foreach (var server in shop.Servers)
        {
            await lab.RunAsync(server, "systemctl is-active postgresql@17-main");
            Assert.Empty(
                await lab.QueryAsync(
                    server,
                    "SELECT slot_name FROM pg_replication_slots WHERE slot_name ~ '^db' AND NOT active"
                )
            );
        }

        await shop.SurviveAsync("power failure", () => ProductionTests.FailPrimaryAsync(lab, shop, "off", "on"));

        var began = DateTimeOffset.UtcNow;
        var primary = await shop.FindPrimaryAsync();
        await patroni.RouteToAsync($"{primary}:5432");
        await shop.FollowAsync(Page, ["stop"]);
        await shop.FollowAsync(Page, ["patroni back"]);
        await patroni.ResumeAsync(primary);
        await shop.UntilWrittenAsync(DateTimeOffset.UtcNow);
        await shop.AssertCompleteAsync("back", began);
        await patroni.SwitchOverAsync(primary);
        await shop.UntilWrittenAsync(DateTimeOffset.UtcNow);
        await shop.AssertCompleteAsync("Patroni's switchover", began);
    }

    [LongFact]
    public async Task A_cluster_moves_from_orchestrator_and_back()
    {
        await supplies.AddOrchestratorAsync();
        await using var lab = new Lab(supplies, "mariadb");
        using var shop = new Shop(lab) { Password = ByHand.Password };
        await lab.AddAsync(["m1", "lb1", .. shop.Servers]);
        var orchestrator = new Orchestrator(lab, shop.Servers);
        await orchestrator.ReplicateAsync();
        await orchestrator.StartAsync("db1");
        await shop.StartWritingAsync("10.0.0.11", "10.0.0.12", "10.0.0.13");

        await shop.SurviveAsync("move", async () =>
        {
            await shop.FollowAsync(Page, ["join"]);
            var refusal = await lab.RefusedAsync("m1", "ham4db protect shop db1 db2 db3");
            Assert.Contains("'orchestrator'", refusal, StringComparison.Ordinal);
            await shop.FollowAsync(Page, ["orchestrator", "orchestrator protected"], text =>
                text == "orc" ? Orchestrator.Host : text
            );
        });
        await shop.SurviveAsync("power failure", () => ProductionTests.FailPrimaryAsync(lab, shop, "off", "on"));

        var began = DateTimeOffset.UtcNow;
        var primary = await shop.FindPrimaryAsync();
        await shop.FollowAsync(Page, ["stop"]);
        await orchestrator.StartAsync(primary);
        await shop.UntilWrittenAsync(DateTimeOffset.UtcNow);
        await shop.AssertCompleteAsync("back", began);
        await lab.ControlAsync("off", primary);
        shop.Servers.Remove(primary);
        await shop.UntilWrittenAsync(DateTimeOffset.UtcNow);
        await shop.AssertCompleteAsync("orchestrator's failover", began);
    }
}
