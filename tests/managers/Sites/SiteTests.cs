using Ham4Db.Topologies;

namespace Ham4Db.Managers.Tests.Sites;

/// <summary>Zones and a standby site on real servers, under writes.</summary>
public sealed class SiteTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory, LongData("mariadb"), LongData("postgresql")]
    public async Task Losing_the_zone_of_the_primary_loses_no_row(string engine)
    {
        await using var lab = await SiteLab.StartAsync(engine, far: 3);
        await lab.AwaitLeaderAsync(SiteLab.StandbySite, primary: 0);
        await lab.Manager.RunAsync("place", lab.Address(2), "--promote", "never");
        await lab.Cluster.WaitAsync("the warning about zone a", async () =>
            $"{await lab.GetAsync("check?login=false")}".Contains(
                "too few agents would be left",
                StringComparison.Ordinal
            )
        );

        // The other zones fall behind, which would cost rows if the primary's neighbor could acknowledge.
        await lab.Network.CutFromManagerAsync(0, Token);
        await lab.Network.CutAsync(0, 2, Token);
        await lab.Network.CutAsync(0, 3, Token);
        await Task.Delay(TimeSpan.FromSeconds(2), TimeProvider.System, Token);
        await lab.PowerOffAsync(0, 1);

        // The zone had half of the votes, so the runbook's command is needed.
        await lab.Cluster.WaitAsync("a failover that is held", async () =>
            $"{await lab.Cluster.FindAsync()}".Contains("Too few agents respond", StringComparison.Ordinal)
        );
        var degraded = await Assert.ThrowsAsync<TopologyException>(() =>
            lab.Manager.RunAsync("failover", lab.Address(0))
        );
        Assert.Contains($"{lab.Address(1)} was left behind", degraded.Message, StringComparison.Ordinal);
        var primary = await lab.AwaitWritesAsync();
        Assert.Equal(3, primary);
        await lab.Manager.RunAsync("ack", lab.Name, "--comment", "seen");
        await lab.PowerOnAsync(0, 1);
        await lab.AwaitAcknowledgersAsync(primary, 0, 1, 2);
        await lab.AwaitLeaderAsync(SiteLab.StandbySite, primary);
        await lab.AwaitHealthAsync();
        await lab.Manager.RunAsync("place", lab.Address(2), "--acknowledge", "never");
        await lab.AwaitAcknowledgersAsync(primary, 0, 1);
        await lab.Writer.StopAsync();
        Assert.Empty(await lab.Writer.VerifyNoneLostAsync(lab.Servers[primary], Token));
    }

    [Theory, LongData("mariadb"), LongData("postgresql")]
    public async Task A_site_switch_loses_no_row_and_a_lost_leader_is_replaced(string engine)
    {
        await using var lab = await SiteLab.StartAsync(engine, far: 3);
        var leader = await lab.AwaitLeaderAsync(SiteLab.StandbySite, primary: 0);

        lab.Kill(leader);
        await lab.AwaitLeaderAsync([.. SiteLab.StandbySite.Except([leader])], primary: 0);
        await lab.PowerOnAsync(leader);
        await lab.AwaitLeaderAsync(SiteLab.StandbySite, primary: 0);
        await lab.AwaitHealthAsync();
        await lab.AwaitAcknowledgersAsync(0, 2, 3);

        await lab.Manager.RunAsync("site", "switch", "dr", "--all");
        var primary = await lab.AwaitWritesAsync();
        Assert.Contains(primary, SiteLab.StandbySite);

        await lab.AwaitAcknowledgersAsync(primary, [.. SiteLab.StandbySite.Except([primary])]);
        await lab.AwaitLeaderAsync(SiteLab.MainSite, primary);
        await lab.AwaitHealthAsync();
        await lab.Writer.StopAsync();
        Assert.Empty(await lab.Writer.VerifyNoneLostAsync(lab.Servers[primary], Token));
    }

    [Theory, LongData("mariadb"), LongData("postgresql")]
    public async Task A_disaster_promotion_states_its_loss_and_exports_exactly_those_rows(string engine)
    {
        await using var lab = await SiteLab.StartAsync(engine, far: 3);
        var leader = await lab.AwaitLeaderAsync(SiteLab.StandbySite, primary: 0);
        await lab.AwaitHealthAsync();
        await lab.Network.CutAsync(0, leader, Token);
        await lab.AwaitWritesAsync();
        await lab.Writer.StopAsync();
        await Task.Delay(TimeSpan.FromSeconds(3), TimeProvider.System, Token);
        await lab.PowerOffAsync(SiteLab.MainSite);

        var refusal = await Assert.ThrowsAsync<TopologyException>(() =>
            lab.Manager.RunAsync("site", "promote", "dr", lab.Name)
        );
        Assert.Contains("exit code 5", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(
            0,
            (await lab.Manager.TryGetAsync("api/v2/recoveries"))!.Value.EnumerateArray().Count(HasSucceeded)
        );

        // The result is degraded, because the old site cannot be reached.
        var result = await Assert.ThrowsAsync<TopologyException>(() =>
            lab.Manager.RunAsync("site", "promote", "dr", lab.Name, "--confirm")
        );
        Assert.Contains("exit code 11", result.Message, StringComparison.Ordinal);
        var primary = SiteLab.StandbySite.Single(server =>
            result.Message.Contains($"{lab.Address(server)} is the new primary", StringComparison.Ordinal)
        );
        var lost = await lab.Writer.VerifyNoneLostAsync(lab.Servers[primary], Token);
        Assert.InRange(lost.Count, 19, int.MaxValue);
        Assert.Matches(engine == "mariadb" ? $" {lost.Count} transactions" : "bytes of WAL", result.Message);

        var promotion = (await lab.Manager.TryGetAsync("api/v2/recoveries"))!
            .Value.EnumerateArray()
            .Single(HasSucceeded);
        await lab.Manager.RunAsync("ack", $"{promotion.GetProperty("uid")}", "--comment", "seen");
        await lab.PowerOnAsync(SiteLab.MainSite);
        await lab.AwaitLeaderAsync(SiteLab.MainSite, primary);
        await lab.AwaitHealthAsync();
        Assert.Equal(lost.Count, await lab.CountExportedRowsAsync(0, primary));
        Assert.Contains(
            $"{lost.Count} transactions lost: found on",
            $"{await lab.Manager.TryGetAsync("api/v2/recoveries")}",
            StringComparison.Ordinal
        );
    }

    [Theory, LongData("mariadb"), LongData("postgresql")]
    public async Task A_disaster_under_writes_is_counted_exactly_when_the_site_returns(string engine)
    {
        await using var lab = await SiteLab.StartAsync(engine, far: 3);
        var leader = await lab.AwaitLeaderAsync(SiteLab.StandbySite, primary: 0);
        await lab.AwaitHealthAsync();
        await lab.Network.CutAsync(0, leader, Token);
        await lab.AwaitWritesAsync();
        await lab.PowerOffAsync(SiteLab.MainSite);

        await Assert.ThrowsAsync<TopologyException>(() =>
            lab.Manager.RunAsync("site", "promote", "dr", lab.Name, "--confirm")
        );
        var primary = await lab.AwaitWritesAsync();
        var promotion = (await lab.Manager.TryGetAsync("api/v2/recoveries"))!
            .Value.EnumerateArray()
            .Single(HasSucceeded);
        await lab.Manager.RunAsync("ack", $"{promotion.GetProperty("uid")}", "--comment", "seen");
        await lab.PowerOnAsync(SiteLab.MainSite);
        await lab.AwaitLeaderAsync(SiteLab.MainSite, primary);
        await lab.AwaitHealthAsync();
        await lab.Writer.StopAsync();

        var lost = await lab.Writer.VerifyNoneLostAsync(lab.Servers[primary], Token);
        var exported = await lab.CountExportedRowsAsync(0, primary);
        Assert.InRange(lost.Count, 19, int.MaxValue);

        // The writer may have been waiting for one more commit when the power failed.
        Assert.InRange(exported, lost.Count, lost.Count + 1);
        var report = await lab.Manager.TryGetAsync($"api/v2/recoveries/{promotion.GetProperty("uid")}");
        var loss = report!.Value.GetProperty("recovery").GetProperty("plan").GetProperty("loss");
        Assert.Equal($"{exported} transactions", loss.GetProperty("correction").GetString());
    }

    [Theory, LongData("mariadb")]
    public async Task A_delayed_replica_of_a_lost_site_follows_a_server_that_has_its_logs(string engine)
    {
        const int Delayed = 3;
        await using var lab = await SiteLab.StartAsync(engine, far: 3);
        var leader = await lab.AwaitLeaderAsync(SiteLab.StandbySite, primary: 0);
        await using var connection = await lab.Servers[Delayed].ConnectAsync(Token);
        await using var command = connection.CreateCommand();
        command.CommandText = "STOP SLAVE; CHANGE MASTER TO MASTER_DELAY = 3600; START SLAVE";
        await command.ExecuteNonQueryAsync(Token);
        await lab.AwaitWritesAsync();

        // The other servers of its site get rows that are lost, so each of them is rebuilt.
        await lab.Network.CutAsync(0, Delayed, Token);
        await lab.AwaitWritesAsync();
        await lab.Network.CutAsync(0, leader, Token);
        await lab.AwaitWritesAsync();
        await lab.PowerOffAsync(SiteLab.MainSite);
        await Assert.ThrowsAsync<TopologyException>(() =>
            lab.Manager.RunAsync("site", "promote", "dr", lab.Name, "--confirm")
        );
        var primary = await lab.AwaitWritesAsync();
        await lab.PowerOnAsync(SiteLab.MainSite);
        await lab.AwaitLeaderAsync([0, 1, 2], primary);

        // The manager reads the beginning of a server's logs again after a minute.
        for (var second = 0; second < 75; second++)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System, Token);
            Assert.True(
                await lab.ReadSourceAsync(Delayed) == primary,
                $"{await lab.Cluster.FindAsync()}\n{lab.Manager}"
            );
        }
    }

    private static bool HasSucceeded(System.Text.Json.JsonElement recovery) =>
        recovery.GetProperty("status").GetString() == "succeeded";
}
