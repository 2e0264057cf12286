namespace Ham4Db.Production.Tests;

/// <summary>A host that has the cluster's data becomes a replica under a new name, without a copy.</summary>
public sealed class AttachTests(Supplies supplies)
{
    [Theory, LongData("mariadb"), LongData("postgresql"), LongData("mysql")]
    public async Task A_clone_and_a_renamed_host_keep_their_data(string engine)
    {
        if (engine == "mysql")
        {
            await supplies.AddMySqlAsync();
        }

        await using var lab = new Lab(supplies, engine);
        using var shop = new Shop(lab) { WaitsForever = true };
        await lab.AddAsync(["m1", "lb1", .. shop.Servers]);
        await shop.FollowManualAsync(skips: "ham4db storage share shop");
        await shop.StartWritingAsync();

        await shop.SurviveAsync("clone", async () =>
        {
            var directory = await IdentifyDirectoryAsync(lab, "db2");
            await lab.CloneAsync("db2", "db4");
            await AttachAsync(lab, shop, host: "db4", name: "db4");
            Assert.Equal(directory, await IdentifyDirectoryAsync(lab, "db2"));
            shop.Servers.Add("db4");
        });

        // The removal replaces the passwords, so this server returns without the present accounts.
        await shop.SurviveAsync("new name", async () =>
        {
            await shop.RunAsync("m1", "ham4db hosts remove db3");
            await AttachAsync(lab, shop, host: "db3", name: "10.0.0.13");
        });
        await shop.SurviveAsync("power failure", () => ProductionTests.FailPrimaryAsync(lab, shop, "off", "on"));
    }

    [LongFact]
    public async Task A_diverged_host_is_refused_at_once_and_can_get_a_copy()
    {
        await using var lab = new Lab(supplies, "mariadb");
        using var shop = new Shop(lab);
        await lab.AddAsync(["m1", "lb1", .. shop.Servers]);
        await shop.FollowManualAsync(skips: "ham4db storage share shop");

        // The agent misses its removal, and the end of the elections among the two servers that are left.
        await lab.RunAsync("db3", "systemctl stop ham4db-agent");
        await shop.RunAsync("m1", "ham4db hosts remove db3; ham4db token");
        await lab.QueryAsync("db3", "CREATE TABLE own (id INT PRIMARY KEY)");
        await shop.RunAsync("db3", "ham4db-agent join m1:3000 --token TOKEN");

        var refusal = await lab.RefusedAsync("m1", "timeout 60 ham4db replica add db3 --cluster shop --attach");

        Assert.Contains("run the command again", refusal, StringComparison.Ordinal);
        Assert.Contains("needs a new copy", refusal, StringComparison.Ordinal);
        await shop.RunAsync("m1", "ham4db replica add db3 --cluster shop --confirm");
    }

    // A copy would be another directory.
    private static Task<string> IdentifyDirectoryAsync(Lab lab, string host) =>
        lab.RunAsync(host, $"stat -c %i {(lab.IsPostgreSql ? "/var/lib/postgresql/*/main" : "/var/lib/mysql")}");

    private static async Task AttachAsync(Lab lab, Shop shop, string host, string name)
    {
        var directory = await IdentifyDirectoryAsync(lab, host);
        await shop.FollowAsync("lost-hosts.md", ["clone"], text =>
            text == "db4" ? host : text.Replace("db4", name, StringComparison.Ordinal)
        );
        Assert.Equal(directory, await IdentifyDirectoryAsync(lab, host));
    }
}
