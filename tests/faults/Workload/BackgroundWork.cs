using System.Data.Common;
using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Reporting;
using Ham4Db.Faults.Tests.Servers;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Workload;

/// <summary>The traits that are under way when the first fault strikes: an apply backlog, a backup, a long write.</summary>
internal sealed class BackgroundWork(Round round, LabFleet fleet, Clients clients, Story story)
{
    private const int BackupSeconds = 8;
    private const int LongWriteSeconds = 12;
    private readonly List<Task> _running = [];

    private string Bulk => fleet.Schema + LabFleet.BulkTable;

    /// <summary>Completes when all of it has ended.</summary>
    public Task Completion => Task.WhenAll(_running);

    public async Task StartAsync()
    {
        var isPostgreSql = round.Engine == LabEngine.PostgreSql;
        var primary = fleet.Servers[0];
        if (round.Has(Trait.TableLock))
        {
            var table = $"{fleet.Schema}locked";
            await primary.ExecuteAsync($"CREATE TABLE {table} (id int PRIMARY KEY)");
            var locking = isPostgreSql
                ? $"BEGIN; LOCK TABLE {table}; SELECT pg_sleep({LongWriteSeconds}); COMMIT"
                : $"LOCK TABLES {table} WRITE; DO SLEEP({LongWriteSeconds}); UNLOCK TABLES";
            Start("a table lock", primary, locking);
        }
        if (round.Has(Trait.PrivilegedWriter))
        {
            _running.Add(WriteHeartbeatAsync(primary));
        }
        if (round.Has(Trait.BackupLock))
        {
            var backup = isPostgreSql
                ? $"SELECT pg_backup_start('lab', true); SELECT pg_sleep({BackupSeconds})"
                : $"FLUSH TABLES WITH READ LOCK; DO SLEEP({BackupSeconds})";
            Start("a backup", fleet.Servers[1], backup);
            await Task.Delay(200);
        }
        if (round.LocksReplicas)
        {
            foreach (var replica in fleet.Servers.Skip(1))
            {
                Start("a backup", replica, "FLUSH TABLES WITH READ LOCK; DO SLEEP(19)");
            }

            await Task.Delay(500);
        }
        if (round.Has(Trait.ApplyBacklog))
        {
            await StartBacklogAsync(isPostgreSql);
        }
        if (round.Has(Trait.LongWrite))
        {
            var sleep = isPostgreSql ? $"pg_sleep({LongWriteSeconds})::text" : $"SLEEP({LongWriteSeconds})";
            Start("a long write", primary, $"INSERT INTO {Bulk} VALUES (-2, {sleep})", asClient: true);
        }
        if (
            round.Traits.Any(trait =>
                trait is Trait.ApplyBacklog or Trait.LongWrite or Trait.TableLock or Trait.PrivilegedWriter
            )
        )
        {
            await Task.Delay(500);
        }
    }

    // Its rows are judged like those of any client.
    private async Task WriteHeartbeatAsync(LabServer server)
    {
        var end = RunClock.Now + TimeSpan.FromSeconds(BackupSeconds);
        var pause = TimeSpan.FromMilliseconds(200);
        while (RunClock.Now < end)
        {
            try
            {
                await using var connection = await server.ConnectAsync();
                while (RunClock.Now < end)
                {
                    var (id, table, sentAt) = (clients.NextId(), LabFleet.Tables[0], RunClock.Now);
                    await using var command = connection.CreateCommand();
                    command.CommandText = $"INSERT INTO {fleet.Schema}{table} VALUES ({id}, 0, 'heartbeat')";
                    await command.ExecuteNonQueryAsync();
                    clients.Record(new Acknowledged(id, table, server.Host, sentAt, RunClock.Now));
                    await Task.Delay(pause);
                }
            }
            catch (Exception exception) when (exception is DbException or IOException or InvalidOperationException)
            {
                await Task.Delay(pause);
            }
        }
    }

    private async Task StartBacklogAsync(bool isPostgreSql)
    {
        story.Tell($"the replicas stop applying for {round.BacklogSeconds} s");
        if (!isPostgreSql)
        {
            // Logged as a statement, it takes its time on the replicas only.
            var sleep = $"SLEEP(IF(@@global.report_host = '{fleet.Servers[0].Host}', 0, {round.BacklogSeconds}))";
            await fleet
                .Servers[0]
                .ExecuteAsync($"SET SESSION binlog_format=STATEMENT; INSERT INTO {Bulk} VALUES (-1, {sleep})");
            _running.Add(Task.Delay(TimeSpan.FromSeconds(round.BacklogSeconds)));
            return;
        }
        foreach (var standby in fleet.Servers.Skip(1))
        {
            await standby.ExecuteAsync("SELECT pg_wal_replay_pause()");
            _running.Add(ResumeReplayAsync(standby));
        }
    }

    private async Task ResumeReplayAsync(LabServer standby)
    {
        await Task.Delay(TimeSpan.FromSeconds(round.BacklogSeconds));
        await RunAsync(
            "resuming the replay",
            standby,
            "SELECT pg_wal_replay_resume() WHERE pg_is_in_recovery()",
            asClient: false
        );
    }

    private void Start(string what, LabServer server, string sql, bool asClient = false)
    {
        story.Tell($"{what} begins on {server.Name}");
        _running.Add(RunAsync(what, server, sql, asClient));
    }

    private async Task RunAsync(string what, LabServer server, string sql, bool asClient)
    {
        try
        {
            await using var connection = asClient ? server.NewClient(server.Host) : await server.ConnectAsync();
            if (asClient)
            {
                await connection.OpenAsync();
            }
            await using var command = connection.CreateCommand();
            command.CommandText = sql;
            command.CommandTimeout = 20;
            await command.ExecuteNonQueryAsync();
        }
        catch (Exception exception) when (exception is DbException or IOException or InvalidOperationException)
        {
            // Faults and the manager end sessions.
            story.Tell($"{what} on {server.Name} failed: {exception.Message}");
        }
    }
}
