using Ham4Db.Engines.MySql.Tests.Support;
using Flavor = Ham4Db.Topologies.ServerFlavor;

namespace Ham4Db.Engines.MySql.Tests.Probing;

public sealed class ReplicationClientTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Flavor.MariaDb, "REPLICATION MASTER ADMIN")]
    [InlineData(Flavor.MySql, "REPLICATION SLAVE")]
    public async Task Replicas_are_listed_by_server_id_and_the_list_is_unknown_without_the_privilege(
        Flavor flavor,
        string privilege
    )
    {
        await using var lab = await Lab.StartAsync(
            flavor,
            semiSync: false,
            configure: options => options with { DiscoverByShowSlaveHosts = false },
            settings: ["report-host="]
        );

        var client = Assert.Single((await lab.ProbeAsync(lab.Primary)).ReplicationClients!);
        Assert.Equal(lab.Replica.ServerNumber, client.ServerNumber);
        Assert.Empty((await lab.ProbeAsync(lab.Replica)).ReplicationClients!);

        await lab.Primary.ExecuteAsync($"REVOKE {privilege} ON *.* FROM 'ham4db'@'%'", Token);
        await lab.Engine.ForgetAsync(Lab.Key(lab.Primary));
        Assert.Null((await lab.ProbeAsync(lab.Primary)).ReplicationClients);
    }
}
