using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Tests.Support;
using Ham4Db.Topologies;
using Flavor = Ham4Db.Topologies.ServerFlavor;

namespace Ham4Db.Engines.MySql.Tests.Sessions;

/// <summary>Scheduled events when the role moves.</summary>
public sealed class EventTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Flavor.MariaDb, "EVENT, SET USER")]
    [InlineData(Flavor.MySql, "EVENT, SET_ANY_DEFINER, SYSTEM_USER")]
    [LongData(Flavor.MySql57, "EVENT")]
    [LongData(Flavor.MySql8033, "EVENT, SET_USER_ID, SYSTEM_USER")]
    public async Task Events_run_on_the_primary_alone_and_those_that_were_off_stay_off(Flavor flavor, string rights)
    {
        await using var lab = await StartAsync(flavor, rights);
        await lab.ProbeAsync(lab.Primary);
        await using var old = await lab.SessionAsync(lab.Primary);
        await using var next = await lab.SessionAsync(lab.Replica);

        await old.SetReadOnlyAsync(readOnly: true, Token);
        for (var i = 0; i < 2; i++)
        {
            await old.SetEventsAsync(enabled: false, Token);
        }
        var executed = (await old.ProbeAsync(Token)).ExecutedGtidSet;
        Assert.True(await next.WaitForGtidSetAsync(executed, Lab.Second * 10, Token));
        await next.ResetReplicationAsync(Token);
        await next.SetReadOnlyAsync(readOnly: false, Token);
        for (var i = 0; i < 2; i++)
        {
            await next.SetEventsAsync(enabled: true, Token);
        }

        Assert.Equal(
            ["off`_: DISABLED, root@localhost", "on_: ENABLED, boss@%"],
            (await EventsAsync(lab.Replica)).Select(e => e.Replace("REPLICA_SIDE_", "").Replace("SLAVESIDE_", ""))
        );
        await Lab.EventuallyAsync("it runs there", async () => await RunsAsync(lab.Replica, 2) > 1);
        Assert.Equal(executed, (await old.ProbeAsync(Token)).ExecutedGtidSet);
        await old.RepointAsync(
            Lab.Key(lab.Replica),
            new RepointOptions(new(lab.Topology.ReplicationUser, lab.Topology.ReplicationPassword), WasPrimary: true),
            Token
        );
        await old.StartReplicationAsync(Token);
        await Lab.EventuallyAsync("it is off on the old primary", async () =>
            (await EventsAsync(lab.Primary)).All(e => !e.Contains("ENABLED", StringComparison.Ordinal))
        );
        var before = await RunsAsync(lab.Primary, 1);
        await Task.Delay(Lab.Second * 2, Token);
        Assert.Equal(before, await RunsAsync(lab.Primary, 1));
        Assert.True((await lab.ProbeAsync(lab.Primary)).Replication!.IsRunning);
    }

    [Theory]
    [InlineData(Flavor.MariaDb)]
    [InlineData(Flavor.MySql)]
    public async Task Missing_rights_and_knowledge_are_told_and_change_no_event(Flavor flavor)
    {
        await using var lab = await StartAsync(flavor, "EVENT");
        await using var next = await lab.SessionAsync(lab.Replica);
        // The event writes every second, and a reset is refused while a received transaction is not applied.
        await next.StopReceiverAsync(Token);
        Assert.True(await next.WaitForRelayLogAppliedAsync(Lab.Second * 10, Token));
        await next.ResetReplicationAsync(Token);
        await next.SetReadOnlyAsync(readOnly: false, Token);
        var before = await EventsAsync(lab.Replica);

        Assert.Contains(
            "not seen on a primary",
            (
                await Assert.ThrowsAsync<InstanceOperationException>(() => next.SetEventsAsync(enabled: true, Token))
            ).Message
        );
        await lab.ProbeAsync(lab.Primary);
        Assert.Contains(
            flavor == Flavor.MariaDb ? "SET USER" : "SET_ANY_DEFINER",
            (
                await Assert.ThrowsAsync<InstanceOperationException>(() => next.SetEventsAsync(enabled: true, Token))
            ).Message
        );
        Assert.Equal(before, await EventsAsync(lab.Replica));
    }

    [Theory]
    [InlineData(Flavor.MariaDb)]
    [InlineData(Flavor.MySql)]
    public async Task Events_that_our_account_may_not_see_are_told_beforehand(Flavor flavor)
    {
        await using var lab = await StartAsync(flavor, "PROCESS");

        await Lab.EventuallyAsync("it is told", async () =>
        {
            using var engine = lab.NewEngine(lab.Options);
            return (await engine.ProbeAsync(Lab.Key(lab.Primary), Lab.Second * 5, Token)).Snapshot!.Risks.Any(risk =>
                risk.Setting == "event_scheduler"
            );
        });
        Assert.DoesNotContain((await lab.ProbeAsync(lab.Replica)).Risks, risk => risk.Setting == "event_scheduler");
    }

    [Theory]
    [InlineData(Flavor.MariaDb, "EVENT, SET USER", "master")]
    [InlineData(Flavor.MariaDb, "EVENT, SET USER", "master", false)]
    [InlineData(Flavor.MySql, "EVENT, SET_ANY_DEFINER, SYSTEM_USER", "source")]
    public async Task Enabling_events_does_not_wait_for_a_replica(
        Flavor flavor,
        string rights,
        string side,
        bool maySkipLog = true
    )
    {
        const string Version = "SELECT CONCAT(LAST_ALTERED) FROM information_schema.EVENTS WHERE EVENT_NAME = 'on_'";
        await using var lab = await StartAsync(flavor, rights, semiSync: true);
        if (!maySkipLog)
        {
            await lab.Replica.ExecuteAsync(
                $"SET STATEMENT sql_log_bin = 0 FOR REVOKE BINLOG ADMIN ON *.* FROM '{lab.Topology.ManagerUser}'@'%'",
                Token
            );
        }

        await lab.ProbeAsync(lab.Primary);
        await using var old = await lab.SessionAsync(lab.Primary);
        await using var next = await lab.SessionAsync(lab.Replica);
        await old.SetReadOnlyAsync(readOnly: true, Token);
        await old.SetEventsAsync(enabled: false, Token);

        // A running event ends, and the next change gets another second as its version.
        await Task.Delay(Lab.Second, Token);
        Assert.True(
            await next.WaitForGtidSetAsync((await old.ProbeAsync(Token)).ExecutedGtidSet, Lab.Second * 10, Token)
        );
        await next.ResetReplicationAsync(Token);
        await lab.Replica.ExecuteAsync($"SET GLOBAL rpl_semi_sync_{side}_timeout = 3600000", Token);
        await next.SetSemiSyncSourceAsync(enabled: true, Token);
        await next.SetReadOnlyAsync(readOnly: false, Token);

        await next.SetEventsAsync(enabled: true, Token);

        Assert.Equal(maySkipLog, (await EventsAsync(lab.Replica)).Contains("on_: ENABLED, boss@%"));
        await old.SetSemiSyncSourceAsync(enabled: false, Token);
        await old.SetSemiSyncReplicaAsync(enabled: true, Token);
        await old.RepointAsync(
            Lab.Key(lab.Replica),
            new RepointOptions(new(lab.Topology.ReplicationUser, lab.Topology.ReplicationPassword), WasPrimary: true),
            Token
        );
        await old.StartReplicationAsync(Token);
        await Lab.EventuallyAsync("it is enabled", async () =>
            (await EventsAsync(lab.Replica)).Contains("on_: ENABLED, boss@%")
        );
        await Lab.EventuallyAsync("both have the same version", async () =>
            await lab.Primary.QueryAsync<string>(Version, Token) == await lab.Replica.QueryAsync<string>(Version, Token)
        );
    }

    [Theory]
    [InlineData(Flavor.MariaDb, "EVENT, SET USER")]
    [LongData(Flavor.MySql, "EVENT, SET_ANY_DEFINER, SYSTEM_USER")]
    public async Task An_event_that_the_primary_enabled_without_logging_it_moves_with_the_role(
        Flavor flavor,
        string rights
    )
    {
        await using var lab = await StartAsync(flavor, rights);

        // Versions have a resolution of one second.
        await Task.Delay(Lab.Second, Token);
        await lab.Primary.ExecuteAsync(
            $"SET sql_log_bin = 0; ALTER DEFINER = boss@'%' EVENT {lab.Topology.DemoSchema}.on_ ENABLE; SET sql_log_bin = 1",
            Token
        );
        await lab.ProbeAsync(lab.Primary);
        await using var next = await lab.SessionAsync(lab.Replica);
        await next.StopReceiverAsync(Token);
        Assert.True(await next.WaitForRelayLogAppliedAsync(Lab.Second * 10, Token));
        await next.ResetReplicationAsync(Token);
        await next.SetReadOnlyAsync(readOnly: false, Token);

        await next.SetEventsAsync(enabled: true, Token);

        Assert.Contains("on_: ENABLED, boss@%", await EventsAsync(lab.Replica));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Another_manager_resumes_what_a_fence_has_paused_and_not_what_an_operator_has(bool isFence)
    {
        await using var lab = await StartAsync(Flavor.MariaDb, "EVENT, SET USER");
        var stored = (await lab.ProbeAsync(lab.Primary)).ScheduledEvents!;

        // Versions have a resolution of one second.
        await Task.Delay(Lab.Second, Token);
        await using var fencing = await lab.SessionAsync(lab.Primary);
        await (
            isFence
                ? fencing.SetEventsAsync(enabled: false, Token)
                : lab.Primary.ExecuteAsync(
                    $"ALTER DEFINER = boss@'%' EVENT {lab.Topology.DemoSchema}.on_ DISABLE ON SLAVE",
                    Token
                )
        );
        Assert.Contains("on_: SLAVESIDE_DISABLED, boss@%", await EventsAsync(lab.Primary));
        using var other = lab.NewEngine(lab.Options);
        await using var undoing = await other.OpenSessionAsync(Lab.Key(lab.Primary), Lab.Second * 5, Token);
        undoing.RecallEvents(stored);

        var refusal = await Record.ExceptionAsync(() => undoing.SetEventsAsync(enabled: true, Token));

        Assert.Equal(isFence, refusal is null);
        Assert.Equal(isFence, (await EventsAsync(lab.Primary)).Contains("on_: ENABLED, boss@%"));
    }

    [Fact]
    public async Task An_undo_does_not_enable_an_event_that_an_operator_paused_before_the_fence()
    {
        await using var lab = await StartAsync(Flavor.MariaDb, "EVENT, SET USER");
        var schema = lab.Topology.DemoSchema;
        await lab.Primary.ExecuteAsync($"CREATE EVENT {schema}.other ON SCHEDULE EVERY 1 HOUR DO DO 1", Token);
        await lab.ProbeAsync(lab.Primary);

        // Versions have a resolution of one second.
        await Task.Delay(Lab.Second, Token);
        await lab.Primary.ExecuteAsync($"ALTER EVENT {schema}.other DISABLE ON SLAVE", Token);
        await using var session = await lab.SessionAsync(lab.Primary);
        await session.SetEventsAsync(enabled: false, Token);

        await Assert.ThrowsAsync<InstanceOperationException>(() => session.SetEventsAsync(enabled: true, Token));

        Assert.Equal(
            ["on_: ENABLED, boss@%", "other: SLAVESIDE_DISABLED, root@localhost"],
            (await EventsAsync(lab.Primary)).Skip(1)
        );
    }

    [Fact]
    public async Task The_events_of_a_copy_that_an_operator_has_split_off_are_not_paused()
    {
        await using var lab = await StartAsync(Flavor.MariaDb, "EVENT, SET USER");
        await lab.ProbeAsync(lab.Primary);

        await lab.Replica.ExecuteAsync("STOP SLAVE; RESET SLAVE ALL; SET GLOBAL read_only = OFF", Token);

        var events = (await lab.ProbeAsync(lab.Replica)).ScheduledEvents!;
        Assert.Equal([false, false], events.Select(known => known.IsPaused));
    }

    private static async Task<Lab> StartAsync(Flavor flavor, string rights, bool semiSync = false)
    {
        var lab = await Lab.StartAsync(flavor, semiSync: semiSync, settings: ["event-scheduler=ON"]);
        var schema = lab.Topology.DemoSchema;
        const string Job =
            "ON SCHEDULE EVERY 1 SECOND {0} DO INSERT INTO {1}.writes (id, token) VALUES (@@global.server_id, UUID_SHORT())";
        await lab.Primary.ExecuteAsync(
            $"GRANT {rights} ON *.* TO '{lab.Topology.ManagerUser}'@'%'; CREATE USER boss@'%' IDENTIFIED BY 'x'; GRANT ALL ON *.* TO boss@'%'; "
                + $"CREATE DEFINER = boss@'%' EVENT {schema}.on_ {string.Format(Job, "", schema)}; CREATE EVENT {schema}.`off``_` {string.Format(Job, "DISABLE", schema)}",
            Token
        );
        await Lab.EventuallyAsync("both are known to the replica", async () =>
            (await EventsAsync(lab.Replica)).Count == 2
        );
        return lab;
    }

    private static async Task<IReadOnlyList<string>> EventsAsync(DatabaseServer server) =>
        [
            .. (
                await server.QueryRowsAsync(
                    "SELECT EVENT_NAME AS name, STATUS AS status, DEFINER AS definer FROM information_schema.EVENTS ORDER BY 1",
                    Token
                )
            ).Select(row => $"{row["name"]}: {row["status"]}, {row["definer"]}"),
        ];

    private static Task<long> RunsAsync(DatabaseServer server, int madeBy) =>
        server.QueryAsync<long>($"SELECT COUNT(*) FROM ham4db_demo.writes WHERE id = {madeBy}", Token)!;
}
