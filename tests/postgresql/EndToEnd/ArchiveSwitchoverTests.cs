using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Engines.PostgreSql.Tests.EndToEnd;

/// <summary>A switchover without agents, whose old primary keeps archiving.</summary>
public sealed class ArchiveSwitchoverTests
{
    private const string Restore = "sleep 0.3; cp ../../1/s/%f %p 2>/dev/null";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task It_is_refused_until_the_archive_can_be_bypassed_and_leaves_restore_command_as_it_was()
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(
            new PostgreSqlTopologyOptions
            {
                Layout = TopologyLayout.ThreeNodes,
                SynchronousStandbyNames = "ANY 1 (*)",
                ExtraSettings =
                [
                    "archive_mode = on",
                    "archive_timeout = 1",
                    "archive_command = 'cp %p ../s/new && mv ../s/new ../../1/s/%f'",
                    $"restore_command = '{Restore}'",
                ],
            },
            options =>
                options with
                {
                    InstancePollSeconds = 1,
                    PostgreSQLTopologyUser = DocumentedRights.User,
                    PostgreSQLTopologyPassword = DocumentedRights.Password,
                },
            DocumentedRights.Statements
        );
        var (old, candidate, sibling) = (fleet.Topology.Primary, fleet.Topology.Nodes[1], fleet.Topology.Nodes[2]);
        await sibling.ExecuteAsync($"ALTER SYSTEM SET restore_command = '{Restore}'", Cancelled);
        await sibling.ExecuteAsync("SELECT pg_reload_conf()", Cancelled);
        var refused = await fleet.SwitchOverAsync(fleet.Key(1));
        Assert.Contains("short archive_timeout", Assert.Single(refused.Errors), StringComparison.Ordinal);

        await old.ExecuteAsync(
            $"GRANT ALTER SYSTEM ON PARAMETER restore_command TO {DocumentedRights.User}",
            Cancelled
        );
        await old.ExecuteAsync("CHECKPOINT; SELECT pg_switch_wal()", Cancelled);
        await fleet.WaitForAsync("WAL is archived", () =>
            old.QueryAsync<bool>("SELECT archived_count > 0 FROM pg_stat_archiver", Cancelled)
        );
        var outcome = await fleet.SwitchOverAsync(fleet.Key(1));

        Assert.True(outcome.IsSuccessful, await fleet.DescribeAsync());
        await candidate.ExecuteAsync("INSERT INTO writes VALUES (1, 'acknowledged')", Cancelled);
        await WaitForSettingAsync(candidate, isInAutoConf: false);
        await WaitForSettingAsync(sibling, isInAutoConf: true);

        Task WaitForSettingAsync(PostgreSqlNode node, bool isInAutoConf) =>
            fleet.WaitForAsync("restore_command is restored", () =>
                node.QueryAsync<bool>(
                    $"SELECT setting = '{Restore}' AND (sourcefile LIKE '%auto.conf') = {isInAutoConf} FROM pg_settings WHERE name = 'restore_command'",
                    Cancelled
                )
            );
    }
}
