namespace Ham4Db.Production.Tests;

/// <summary>A cluster's agents hold elections for as long as it meets the conditions of protection.</summary>
public sealed class ElectionTests(Supplies supplies)
{
    private const string Elects = "ham4db status shop | grep 'The agents elect the primary'";
    private const string HasCeased = "journalctl -u ham4db-agent | grep 'ceases to take part'";

    [Theory, LongData("mariadb"), LongData("mysql"), LongData("postgresql")]
    public async Task Cluster_holds_elections_and_ends_them(string engine)
    {
        await (engine == "mysql" ? supplies.AddMySqlAsync() : Task.CompletedTask);
        await HoldAndEndAsync(engine);
    }

    [LongFact]
    public async Task MySQL_confirms_no_waiting_commit_when_it_is_stopped()
    {
        await supplies.AddMySqlAsync();
        await using var lab = new Lab(supplies, "mysql");
        using var shop = new Shop(lab);
        await lab.AddAsync(["m1", .. shop.Servers]);
        await shop.FollowManualAsync(skips: "ham4db storage share shop");
        await shop.StartWritingAsync("10.0.0.11", "10.0.0.12", "10.0.0.13");
        await shop.SurviveAsync("stop of the guard alone", () =>
            lab.RunAsync("db1", "systemctl restart ham4db-agent-stop")
        );

        await shop.SurviveAsync("restart", () =>
            lab.RunAsync("db1", "systemctl restart mysql; ! journalctl -u mysql | grep 9/KILL")
        );

        var primary = await shop.FindPrimaryAsync();
        await Task.WhenAll(shop.Servers.Except([primary]).Select(replica => lab.ControlAsync("cut", replica)));
        var insert =
            $"{lab.MySqlClient} -h 10.0.0.{Lab.Numbers[primary]} -u shop -p{shop.Password} shop -e 'INSERT INTO orders VALUES (1)'";
        var client = lab.ControlAsync("client", $"{insert} 2>&1 && echo confirmed || true");
        await lab.UntilAsync(primary, "mysql -e 'SHOW PROCESSLIST' | grep 'Query.*VALUES (1)'");
        await lab.RunAsync(primary, "systemctl stop mysql");

        Assert.DoesNotContain("confirmed", await client, StringComparison.Ordinal);
    }

    [Theory, LongData("mariadb"), LongData("postgresql")]
    public async Task A_host_that_was_down_at_the_end_of_the_elections_leaves_them_and_replicates(string engine)
    {
        await using var lab = new Lab(supplies, engine);
        using var shop = new Shop(lab);
        await lab.AddAsync(["m1", "lb1", .. shop.Servers]);
        await shop.FollowManualAsync(skips: "ham4db storage share shop");
        await shop.StartWritingAsync();
        await lab.RunAsync("m1", Elects);

        await shop.SurviveAsync("end of the elections without db3", async () =>
        {
            await lab.ControlAsync("off", "db3");
            await lab.RunAsync("m1", "ham4db desired shop --when-too-few degrade");
            await lab.UntilAsync("m1", $"! {Elects}");
            await lab.ControlAsync("on", "db3");
            await lab.UntilAsync("db3", HasCeased);
            await lab.RunAsync("m1", "ham4db desired shop --when-too-few block");
        });
        await lab.RunAsync("m1", Elects);
    }

    private async Task HoldAndEndAsync(string engine)
    {
        await using var lab = new Lab(supplies, engine);
        using var shop = new Shop(lab);
        await lab.AddAsync(["m1", "lb1", .. shop.Servers]);
        await shop.FollowManualAsync(skips: "ham4db storage share shop");
        await shop.StartWritingAsync();

        await lab.RunAsync("m1", Elects);
        await shop.SurviveAsync("switchover", () => shop.RunAsync("m1", $"ham4db switchover shop --to db2:{lab.Port}"));
        await shop.SurviveAsync("power failure", () => ProductionTests.FailPrimaryAsync(lab, shop, "off", "on"));
        await lab.RunAsync(await shop.FindPrimaryAsync(), "journalctl -u ham4db-agent | grep 'duty is Lead'");
        await shop.SurviveAsync("power failure of both replicas", () => ProductionTests.FailReplicasAsync(lab, shop));

        await shop.SurviveAsync("power failure without elections", async () =>
        {
            await lab.RunAsync("m1", "ham4db desired shop --when-too-few degrade");
            await Task.WhenAll(shop.Servers.Select(server => lab.UntilAsync(server, HasCeased)));

            // This policy gives no protection, so only the writes show the failover.
            var primary = await shop.FindPrimaryAsync();
            await lab.ControlAsync("off", primary);
            await shop.UntilWrittenAsync(DateTimeOffset.UtcNow);
            await lab.ControlAsync("on", primary);
            await lab.RunAsync("m1", "ham4db desired shop --when-too-few block");
        });
        await lab.RunAsync("m1", Elects);
    }
}
