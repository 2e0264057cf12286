using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Functions.Records;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Engines.PostgreSql.Tests.EndToEnd;

public sealed class GrantTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    // The documentation's list, word for word: what it says must suffice.
    [Fact]
    public async Task The_documented_rights_suffice_for_a_failover_a_move_and_a_takeover()
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(
            new PostgreSqlTopologyOptions { SynchronousStandbyNames = "ANY 1 (n2, n3)", UseSlots = true },
            options =>
                options with
                {
                    PostgreSQLTopologyUser = DocumentedRights.User,
                    PostgreSQLTopologyPassword = DocumentedRights.Password,
                },
            DocumentedRights.Statements
        );
        Assert.False(
            await fleet.Topology.Primary.QueryAsync<bool>(
                "SELECT rolsuper FROM pg_roles WHERE rolname = 'manager'",
                Cancelled
            )
        );
        await using var writer = fleet.StartWriter();
        await writer.WaitForAsync(w => w.Id > 20, Cancelled);

        fleet.Topology.Primary.Kill();
        var recovery = await fleet.WaitForRecoveryAsync();
        Assert.True(recovery.Status == RecoveryStatus.Succeeded, await fleet.DescribeAsync());
        Assert.Empty(recovery.Errors);
        var others = Enumerable.Range(1, 3).Where(n => fleet.Key(n) != recovery.Successor).ToArray();
        await fleet.WaitForFollowersAsync(recovery.Successor!.Value, others);
        await fleet.Topology.Primary.StartAsync(Cancelled);
        await fleet.WaitForAsync("the old primary is fenced", async () =>
            await fleet.Topology.Primary.QueryAsync<string>("SHOW default_transaction_read_only", Cancelled) == "on"
        );
        // They were for standbys that follow another now.
        await fleet.WaitForAsync(
            "the old primary keeps no log for those that have left it",
            async () =>
                await fleet.Topology.Primary.QueryAsync<long>("SELECT count(*) FROM pg_replication_slots", Cancelled)
                == 0,
            TimeSpan.FromMinutes(1)
        );

        var direct = (await fleet.MembersAsync()).First(m => m.Snapshot.Replication?.Source == recovery.Successor).Key;
        // Only a superuser could end this session, and the manager is none: it keeps nothing from happening.
        await using var administrator = await fleet.Node(recovery.Successor!.Value).OpenAsync(Cancelled);
        var outcome = await fleet.SwitchOverAsync(direct);
        Assert.True(outcome.Successor == direct, await fleet.DescribeAsync());
        await writer.WaitForAsync(w => w.Port == direct.Port, Cancelled);
        await writer.StopAsync();
        Assert.Empty(await writer.VerifyNoneLostAsync(fleet.Node(direct), Cancelled));
    }
}
