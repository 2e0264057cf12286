using Ham4Db.Core.Model;
using Ham4Db.Engines.PostgreSql.Tests.Support;

namespace Ham4Db.Engines.PostgreSql.Tests.Probing;

public sealed class ReplicationClientTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_standby_is_gone_only_when_the_primary_says_so()
    {
        await using var lab = await EngineLab.StartAsync(new() { Layout = new([-1, 0, 0]) });
        ClusterMember[] standbys =
        [
            new() { Snapshot = await lab.ProbeAsync(1) },
            new() { Snapshot = await lab.ProbeAsync(2) },
        ];
        Assert.DoesNotContain(standbys, (await ReportAsync()).IsGone);

        await lab.Topology.Nodes[2].StopAsync(Token);
        await EngineLab.EventuallyAsync("it is reported gone", async () => (await ReportAsync()).IsGone(standbys[1]));
        Assert.False((await ReportAsync()).IsGone(standbys[0]));

        async Task<ReportedClients> ReportAsync() => new(await lab.ProbeAsync(0), standbys);
    }

    [Fact]
    public async Task The_list_is_unknown_without_the_privilege()
    {
        await using var lab = await EngineLab.StartAsync(new() { Layout = new([-1, 0]) });
        Assert.SkipWhen(lab.Topology.Primary.MajorVersion < 15, "The manager is a superuser.");

        await lab.Topology.Primary.ExecuteAsync(
            $"REVOKE pg_monitor FROM {DocumentedRights.User}; GRANT pg_read_all_settings TO {DocumentedRights.User}",
            Token
        );

        Assert.Null((await lab.ProbeAsync(0)).ReplicationClients);
    }
}
