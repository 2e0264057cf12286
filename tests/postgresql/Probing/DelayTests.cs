using Ham4Db.Engines.PostgreSql.Tests.Support;

namespace Ham4Db.Engines.PostgreSql.Tests.Probing;

public sealed class DelayTests
{
    [Fact]
    public async Task A_delay_is_read_in_whatever_unit_the_server_shows_it()
    {
        await using var lab = await EngineLab.StartAsync(new() { Layout = new([-1, 0]) });
        foreach (
            var (setting, seconds) in new[]
            {
                ("2500ms", 2),
                ("45s", 45),
                ("90min", 5400),
                ("3h", 10_800),
                ("2d", 172_800),
                ("0", 0),
            }
        )
        {
            await lab
                .Topology.Nodes[1]
                .ExecuteAsync(
                    $"ALTER SYSTEM SET recovery_min_apply_delay = '{setting}'",
                    TestContext.Current.CancellationToken
                );
            await lab.Topology.Nodes[1].ExecuteAsync("SELECT pg_reload_conf()", TestContext.Current.CancellationToken);
            await EngineLab.EventuallyAsync($"{setting} is seen", async () =>
                (await lab.ProbeAsync(1)).Replication?.DelaySeconds == seconds
            );
        }
    }
}
