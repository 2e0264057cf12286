using System.Data.Common;
using Ham4Db.ElectionServers.PostgreSql;
using Ham4Db.Topologies;
using static Ham4Db.Election.Tests.Real.Eventually;
using static Ham4Db.Election.Tests.Real.Servers;

namespace Ham4Db.Election.Tests.Real;

/// <summary>The contracts that only some engines need, or can keep.</summary>
public sealed class EngineContractTests
{
    [Theory, Engines("MySql", "PostgreSql")]
    public async Task A_commit_can_wait_for_two_followers(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 3);
        var (primary, first, second) = (servers["db1"], servers["db2"], servers["db3"]);
        var record = servers.Record(term: 1, primary) with { Rules = servers.Rules with { Acknowledgments = 2 } };
        await LookAsync(primary);
        await primary.Adapter.LeadAsync(record);
        await FollowAsync(first, record);
        await UntilAsync(async () => (await LogOfAsync(first)).Term == 1);
        Assert.False(await primary.Adapter.IsReplicatedAsync(record));
        await FollowAsync(second, record);
        await UntilReplicatedAsync(primary, record);
        await primary.Adapter.OpenAsync(record);
        await primary.InsertAsync();

        await second.Adapter.SealAsync();

        await AssertUnconfirmedAsync(primary.TryInsertAsync());
    }

    [Theory, Engines("PostgreSql")]
    public async Task A_sealed_standby_keeps_showing_its_log_while_it_searches_the_archive(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 2);
        var (primary, follower) = (servers["db1"], (PostgreSqlHost)servers["db2"]);
        await servers.OpenAsync(term: 1, primary, follower);
        await follower.Node.ExecuteAsync("ALTER SYSTEM SET restore_command = 'sleep 0.3; false'", Token);
        await follower.Node.ExecuteAsync("ALTER SYSTEM SET wal_retrieve_retry_interval = '5s'", Token);
        await follower.CrashAndStartAsync();
        var log = await LogOfAsync(follower);

        await follower.Adapter.SealAsync();

        Assert.Equal(log, (await follower.Adapter.LookAsync(Enrolled(acted: 1))).Log);
    }

    [Theory, Engines("PostgreSql")]
    public async Task The_history_file_of_a_stray_promotion_does_not_shorten_a_log(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 2);
        var (primary, follower) = (servers["db1"], (PostgreSqlHost)servers["db2"]);
        await servers.OpenAsync(term: 1, primary, follower);
        var fork = (await LogOfAsync(follower)).Offset;
        await primary.InsertAsync();
        await follower.Adapter.SealAsync();
        var log = await LogOfAsync(follower);
        var timeline = await follower.Node.QueryAsync<long>(
            "SELECT (remote_lsn - '0/0')::bigint & 65535 FROM pg_replication_origin_status",
            Token
        );

        await File.WriteAllTextAsync(
            Path.Combine(follower.Node.DataFolder, "pg_wal", $"{timeline + 1:X8}.history"),
            $"{timeline}\t0/{fork:X}\tno recovery target specified\n",
            Token
        );

        Assert.True(log.Offset > fork);
        Assert.Equal(log, await LogOfAsync(follower));
    }

    // MariaDB cannot keep this: it writes no marker behind two waiting commit groups.
    [Theory, Engines("MySql", "PostgreSql")]
    public async Task Commits_whose_acknowledgments_a_renewal_has_cut_off_succeed_in_the_new_term(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 2);
        var (primary, follower) = (servers["db1"], servers["db2"]);
        await servers.OpenAsync(term: 1, primary, follower);
        follower.Server.Hang();

        // Each forms a commit group of its own, which waits in the follower's socket.
        List<Task<bool>> commits = [];
        for (var group = 0; group < 3; group++)
        {
            commits.Add(primary.TryInsertAsync());
            await Task.Delay(300, Token);
        }

        var record = await servers.LeadAsync(term: 2, primary);
        follower.Server.Resume();
        await Task.Delay(500, Token);
        await FollowAsync(follower, record);

        await UntilReplicatedAsync(primary, record);
        Assert.DoesNotContain(false, await Task.WhenAll(commits).WaitAsync(Patience, Token));
    }

    [Theory, Engines("MariaDb", "MySql")]
    public async Task A_follower_whose_relay_log_is_torn_applies_what_is_whole_and_joins_again(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 2);
        var (primary, follower) = (servers["db1"], (MySqlHost)servers["db2"]);
        var record = await servers.OpenAsync(term: 1, primary, follower);
        await primary.InsertAsync();
        await UntilAsync(async () => (await follower.ReadIdsAsync()).Count == 1);
        await using var block = await follower.BlockApplierAsync();
        long[] ids = [await primary.InsertAsync(), await primary.InsertAsync()];
        await follower.KillAsync();
        follower.TearRelayLog();
        await follower.StartAsync();
        await follower.EndAdapterAsync();

        await UntilAsync(async () =>
            await follower.Adapter.LookAsync(Servers.Enrolled(acted: 1))
                is { Role: ServerRole.Inert, Log: not null, Backlog: null }
        );

        Assert.Contains(ids[0], await follower.ReadIdsAsync());
        Assert.DoesNotContain(ids[1], await follower.ReadIdsAsync());
        await follower.Adapter.FollowAsync(record, ReplicaRoute.Direct);
        await UntilAsync(async () => (await follower.ReadIdsAsync()).IsSupersetOf(ids));
    }

    [Theory, Engines("PostgreSql")]
    public async Task A_follower_that_panics_on_a_partial_record_follows_after_a_restart(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 3);
        var hosts = servers.Hosts.Cast<PostgreSqlHost>().ToList();
        var (primary, successor, follower) = (hosts[0], hosts[1], hosts[2]);
        await servers.OpenAsync(term: 1, primary, successor, follower);
        await primary.DieAtEndOfSegmentAsync(successor, follower);
        var record = await servers.LeadAsync(term: 2, successor);
        Assert.Null(SkippedSegment.FindTimeline(follower.Node.DataFolder));

        await FollowAsync(follower, record);

        await UntilAsync(async () => !await successor.Adapter.IsReplicatedAsync(record) && follower.ProcessId is null);
        Assert.NotNull(SkippedSegment.FindTimeline(follower.Node.DataFolder));
        await follower.StartAsync();
        await FollowAsync(follower, record);
        await UntilReplicatedAsync(successor, record);
        Assert.Null(SkippedSegment.FindTimeline(follower.Node.DataFolder));
    }

    [Theory, Engines("MariaDb", "MySql")]
    public async Task A_follower_with_writes_of_its_own_reports_no_position(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 3);
        var (primary, overtaken, ahead) = (servers["db1"], (MySqlHost)servers["db2"], (MySqlHost)servers["db3"]);
        await servers.OpenAsync(term: 1, primary, overtaken, ahead);
        await UntilAsync(async () => await LogOfAsync(ahead) == await LogOfAsync(primary));
        await UntilAsync(async () => await LogOfAsync(overtaken) == await LogOfAsync(primary));
        await ahead.Adapter.SealAsync();

        foreach (var follower in new[] { overtaken, ahead })
        {
            var unlock = follower.Database.Flavor.IsMariaDb ? "" : "SET GLOBAL super_read_only = OFF; ";
            await follower.Database.ExecuteAsync(unlock + "CREATE DATABASE mistake", Token);
        }

        await primary.InsertAsync();
        await primary.InsertAsync();
        await overtaken.Adapter.SealAsync();
        foreach (var follower in new[] { overtaken, ahead })
        {
            await UntilAsync(async () =>
                await follower.Adapter.LookAsync(Servers.Enrolled(acted: 1)) == new ServerLook(ServerRole.Forked)
            );
            await follower.CrashAndStartAsync();
            await follower.EndAdapterAsync();
            await UntilAsync(async () =>
                await follower.Adapter.LookAsync(Servers.Enrolled(acted: 1)) == new ServerLook(ServerRole.Forked)
            );
        }
    }

    [Theory, Engines("MariaDb", "MySql")]
    public async Task A_follower_learns_that_its_source_has_purged_what_it_needs(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 3);
        var (primary, current, behind) = ((MySqlHost)servers["db1"], servers["db2"], servers["db3"]);
        var record = await servers.OpenAsync(term: 1, primary, current);
        await primary.InsertAsync();
        await primary.Database.ExecuteAsync("FLUSH BINARY LOGS", Token);
        await UntilAsync(async () =>
        {
            await primary.InsertAsync();
            var files = await primary.Database.QueryRowsAsync("SHOW BINARY LOGS", Token);
            await primary.Database.ExecuteAsync($"PURGE BINARY LOGS TO '{files[^1]["Log_name"]}'", Token);
            return files.Count == 1;
        });

        await FollowAsync(behind, record);

        await UntilAsync(async () => (await LookAsync(behind)).Role == ServerRole.Inert);
        await behind.Adapter.SealAsync();
        await LookAsync(behind);
        Assert.False((await behind.Adapter.AskSourceAsync(record))!.CanBeFollowed);
    }

    [Theory, Engines("MariaDb", "MySql")]
    public async Task A_half_received_transaction_does_not_hold_up_the_next_term(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 2);
        var (primary, follower) = ((MySqlHost)servers["db1"], servers["db2"]);
        await servers.OpenAsync(term: 1, primary, follower);
        await primary.Database.ExecuteAsync("CREATE TABLE ham4db_demo.large (part MEDIUMTEXT)", Token);
        await UntilAsync(async () => await LogOfAsync(follower) == await LogOfAsync(primary));
        var before = await LogOfAsync(follower);

        // The sockets hold only the beginning of this transaction.
        follower.Server.Hang();
        var digits = "(SELECT 1 UNION SELECT 2 UNION SELECT 3 UNION SELECT 4 UNION SELECT 5 UNION SELECT 6)";
        var commit = primary.Database.ExecuteAsync(
            $"INSERT INTO ham4db_demo.large SELECT REPEAT('x', 15000) FROM {digits} a, {digits} b, {digits} c, {digits} d",
            Token
        );
        await UntilAsync(async () => await LogOfAsync(primary) > before);
        await Task.Delay(1000, Token);
        await primary.KillAsync();
        await Assert.ThrowsAnyAsync<DbException>(() => commit);
        follower.Server.Resume();
        await Task.Delay(1000, Token);
        await follower.Adapter.SealAsync();

        Assert.Equal(before, await LogOfAsync(follower));

        // The first attempt may restart the server, and fail.
        await Record.ExceptionAsync(() => servers.LeadAsync(term: 2, follower));
        await servers.LeadAsync(term: 3, follower).WaitAsync(Patience / 2, Token);
    }

    [Theory, Engines("MariaDb", "MySql")]
    public async Task A_seal_leaves_a_server_alone_that_starts_after_a_crash(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 2);
        var primary = servers["db1"];
        await servers.OpenAsync(term: 1, primary, servers["db2"]);
        await LookAsync(primary);

        foreach (var isAgentNew in new[] { false, true })
        {
            await primary.KillAsync();
            await (isAgentNew ? primary.EndAdapterAsync() : Task.CompletedTask);
            var adapter = primary.Adapter;
            var starting = primary.StartAsync();
            await UntilAsync(() => Task.FromResult(primary.ProcessId is not null));
            var process = primary.ProcessId;

            await adapter.SealAsync();

            await starting;
            Assert.Equal(process, primary.ProcessId);
        }
    }

    [Theory, Engines("MariaDb", "MySql")]
    public async Task A_running_link_is_foreign_until_the_agent_has_finished_it(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 2);
        var follower = servers["db2"];
        var record = await servers.OpenAsync(term: 1, servers["db1"], follower);
        var begun = Enrolled(acted: 1) with { Duty = Duty.Follow, Records = [record] };

        var unfinished = await follower.Adapter.LookAsync(begun);
        var finished = await follower.Adapter.LookAsync(begun with { Process = unfinished.Process });

        Assert.Equal((ServerRole.Following, true), (unfinished.Role, unfinished.HasForeignLink));
        Assert.Equal((ServerRole.Following, false), (finished.Role, finished.HasForeignLink));
    }

    [Theory, Engines("MariaDb", "MySql")]
    public async Task A_follower_is_linked_without_a_restart_while_it_applies_a_long_statement(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 2);
        var (primary, follower) = ((MySqlHost)servers["db1"], (MySqlHost)servers["db2"]);
        var record = await servers.OpenAsync(term: 1, primary, follower);
        await primary.Database.ExecuteAsync("CREATE TABLE ham4db_demo.slow (n INT)", Token);

        // Logged as a statement, it takes its time only on the read-only server.
        await primary.Database.ExecuteAsync(
            "SET SESSION binlog_format = STATEMENT; INSERT INTO ham4db_demo.slow VALUES (SLEEP(6 * @@global.read_only))",
            Token
        );
        await UntilAsync(async () => await CountAsync("information_schema.processlist WHERE state = 'User sleep'") > 0);
        var process = follower.ProcessId;
        await follower.Adapter.SealAsync();

        await FollowAsync(follower, record);

        await primary.InsertAsync();
        await UntilAsync(async () => (await LookAsync(follower)).Backlog is null);
        Assert.Equal(await primary.ReadIdsAsync(), await follower.ReadIdsAsync());
        Assert.Equal((1, process), (await CountAsync("ham4db_demo.slow"), follower.ProcessId));

        Task<long> CountAsync(string rows) => follower.Database.QueryAsync<long>($"SELECT COUNT(*) FROM {rows}", Token);
    }

    [Theory, Engines("MariaDb")]
    public async Task A_follower_can_be_linked_while_a_dump_replaces_its_table_of_positions(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 2);
        var (primary, follower) = ((MySqlHost)servers["db1"], servers["db2"]);
        await servers.OpenAsync(term: 1, primary, follower);
        var create = await primary.Database.QueryAsync<string>("SHOW CREATE TABLE mysql.gtid_slave_pos", Token);
        await primary.Database.ExecuteAsync("DROP TABLE mysql.gtid_slave_pos", Token);
        await LookAsync(follower);
        await servers.OpenAsync(term: 2, primary, follower);

        // A commit between the two statements stops the applier.
        await ((MySqlHost)follower).Database.ExecuteAsync(
            "SET sql_log_bin = 0; DROP TABLE mysql.gtid_slave_pos",
            Token
        );
        await primary.InsertAsync();
        await servers.OpenAsync(term: 3, primary, follower);

        await primary.Database.ExecuteAsync($"USE mysql; {create}", Token);
        var id = await primary.InsertAsync();
        await UntilAsync(async () => (await follower.ReadIdsAsync()).Contains(id));
    }

    [Theory, Engines("PostgreSql")]
    public async Task A_promotion_that_died_before_its_marker_adds_nothing_to_the_log(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 3);
        var (primary, died, other) = (servers["db1"], (PostgreSqlHost)servers["db2"], servers["db3"]);
        await servers.OpenAsync(term: 1, primary, died, other);
        await primary.Adapter.SealAsync();
        await Task.WhenAll(died.Adapter.SealAsync(), other.Adapter.SealAsync());
        var before = await LogOfAsync(died);

        await died.Node.ExecuteAsync("SELECT pg_promote(); CHECKPOINT", Token);
        await died.CrashAndStartAsync();

        var look = await LookAsync(died);
        Assert.Equal((ServerRole.Inert, before), (look.Role, look.Log));

        // Both promotions choose timeline 2 at the same place, with different WAL.
        var record = await servers.LeadAsync(term: 3, other);
        Assert.False((await died.Adapter.AskSourceAsync(record))!.CanBeFollowed);
    }

    [Theory, Engines("PostgreSql")]
    public async Task A_former_primary_drops_its_slots_once(Engine engine)
    {
        const string Slots = "SELECT string_agg(slot_name, ' ' ORDER BY slot_name) FROM pg_replication_slots";
        await using var servers = await StartAsync(engine, count: 2);
        var (former, successor) = ((PostgreSqlHost)servers["db1"], servers["db2"]);
        await servers.OpenAsync(term: 1, former, successor);
        await former.Node.ExecuteAsync("SELECT pg_create_logical_replication_slot('reports', 'pgoutput')::text", Token);
        foreach (var name in new[] { "db2", "barman", "ham4db_kept_barman" })
        {
            await former.Node.ExecuteAsync($"SELECT pg_create_physical_replication_slot('{name}', true)::text", Token);
        }

        await former.Adapter.SealAsync();
        var end = await LogOfAsync(former);
        await UntilAsync(async () => await LogOfAsync(successor) >= end);
        await successor.Adapter.SealAsync();
        var record = await servers.LeadAsync(term: 2, successor);
        await FollowAsync(former, record);
        Assert.Equal("barman ham4db_kept_barman", await former.Node.QueryAsync<string>(Slots, Token));

        await former.Node.ExecuteAsync("SELECT pg_create_physical_replication_slot('cascade')::text", Token);
        await FollowAsync(former, record);
        Assert.Equal("barman cascade ham4db_kept_barman", await former.Node.QueryAsync<string>(Slots, Token));
    }

    [Theory, Engines("PostgreSql")]
    public async Task A_first_term_includes_the_wal_of_a_promotion_without_elections(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 3);
        var (former, primary, standby) = (
            servers["db1"],
            (PostgreSqlHost)servers["db2"],
            (PostgreSqlHost)servers["db3"]
        );
        await servers.OpenAsync(term: 1, former, primary, standby);
        var id = await former.InsertAsync();
        await UntilAsync(async () => (await primary.ReadIdsAsync()).Contains(id));
        await standby.Adapter.SealAsync();
        await former.Adapter.SealAsync();
        await primary.Adapter.SealAsync();

        // The marker of term 1 still names the earlier timeline.
        await primary.Node.ExecuteAsync("SELECT pg_promote(); SET synchronous_commit = local; CHECKPOINT", Token);
        await standby.Adapter.FollowAsync(servers.Record(term: 1, primary), ReplicaRoute.Direct);
        var end = await primary.Node.QueryAsync<string>("SELECT pg_current_wal_flush_lsn()::text", Token);
        await UntilAsync(() => standby.Node.QueryAsync<bool>($"SELECT pg_last_wal_replay_lsn() >= '{end}'", Token));
        var first = servers.Record(term: 1, primary) with { Charter = new(2, Guid.NewGuid()) };
        await standby.Adapter.EnrollAsync(Enrolled(acted: 1) with { Records = [first] });
        await standby.Adapter.SealAsync();

        var log = await LogOfAsync(standby);
        var flushed = await standby.Node.QueryAsync<decimal>("SELECT pg_last_wal_replay_lsn() - '0/0'", Token);
        Assert.Equal(new(1, (long)flushed), log);

        var renewal = servers.Record(term: 3, primary) with { History = [Position.EndOf(1)] };
        await primary.Adapter.LeadAsync(renewal);
        Assert.True((await standby.Adapter.AskSourceAsync(renewal))!.CanBeFollowed);

        // A promotion after the elections have begun still needs its marker.
        await standby.Node.ExecuteAsync("SELECT pg_promote(); CHECKPOINT", Token);
        await standby.CrashAndStartAsync();
        Assert.Equal(log, await LogOfAsync(standby));
    }

    [Theory, Engines("PostgreSql")]
    public async Task A_primary_ends_the_link_of_a_silent_standby_before_its_own_timeout(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 2);
        var (primary, standby) = ((PostgreSqlHost)servers["db1"], (PostgreSqlHost)servers["db2"]);
        await primary.Node.ExecuteAsync("ALTER SYSTEM SET wal_sender_timeout = '1h'", Token);
        await servers.OpenAsync(term: 1, primary, standby);

        standby.Node.Hang();
        try
        {
            await UntilAsync(() =>
                primary.Node.QueryAsync<bool>("SELECT count(*) = 0 FROM pg_stat_replication", Token)
            );
        }
        finally
        {
            standby.Node.Resume();
        }

        Assert.True(await primary.TryInsertAsync());
    }

    [Theory, Engines("PostgreSql")]
    public async Task A_primary_that_is_started_without_its_service_commits_nothing(Engine engine)
    {
        await using var servers = await StartAsync(engine, count: 2);
        var (primary, follower) = ((PostgreSqlHost)servers["db1"], servers["db2"]);
        await servers.OpenAsync(term: 1, primary, follower);

        await primary.KillAsync();
        await primary.Node.StartAsync(Token);

        await AssertUnconfirmedAsync(primary.TryInsertAsync());
        Assert.Equal(new(ServerRole.Forked), await primary.Adapter.LookAsync(Servers.Enrolled(acted: 1)));
    }
}
