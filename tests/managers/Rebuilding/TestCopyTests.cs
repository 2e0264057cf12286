using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Managers.Tests.Rebuilding;

/// <summary>An operator promotes a standby as a test copy, and forgets it.</summary>
public sealed class TestCopyTests
{
    [Fact]
    public async Task The_copy_does_not_join_its_former_cluster_while_the_primary_is_down()
    {
        await using var lab = await RebuildLab.StartAsync("postgresql");
        lab.KillAgent(2);
        await ((PostgreSqlNode)lab.Servers[2]).ExecuteAsync(
            "SELECT pg_promote()",
            TestContext.Current.CancellationToken
        );
        await lab.AssertFollowAsync(1);
        var written = DateTimeOffset.UtcNow;
        await lab.WaitAsync("a later probe of the primary", async () =>
            (await lab.Manager.TryGetAsync($"api/v2/instances/{lab.Address(0)}"))
                ?.GetProperty("snapshot")
                .GetProperty("seenAt")
                .GetDateTimeOffset() > written
        );
        await lab.Manager.RunAsync("forget", lab.Address(2));
        lab.Servers[0].Kill();

        Assert.NotNull(await lab.Manager.TryGetAsync($"api/postgresql/discover/{lab.Address(2).Replace(':', '/')}"));

        await lab.WaitAsync("a cluster of its own", async () =>
            (await lab.Manager.TryGetAsync($"api/v2/clusters/{lab.Address(2)}"))
                ?.GetProperty("members")
                .GetArrayLength() == 1
        );
    }
}
