using System.Data.Common;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Managers.Tests.Protection;

/// <summary>A replica is away until its primary has removed the log that it needs, and returns without an operator.</summary>
internal sealed class OutrunReplica(WatchedCluster cluster)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async Task RunAsync(PostgreSqlNode primary, PostgreSqlNode replica)
    {
        await replica.StopAsync(Token);
        await primary.ExecuteAsync("ALTER SYSTEM SET wal_keep_size = 0", Token);
        await primary.ExecuteAsync("SELECT pg_reload_conf()", Token);
        await primary.ExecuteAsync("CREATE TABLE missed (id int)", Token);
        for (var segment = 0; segment < 3; segment++)
        {
            await primary.ExecuteAsync("INSERT INTO missed VALUES (1); SELECT pg_switch_wal()", Token);
            await primary.ExecuteAsync("CHECKPOINT", Token);
        }

        await primary.ExecuteAsync("ALTER SYSTEM RESET wal_keep_size", Token);
        await primary.ExecuteAsync("SELECT pg_reload_conf()", Token);
        await replica.StartAsync(Token);
        await AssertRebuiltAsync(replica, "SELECT 1 FROM missed");
    }

    public async Task RunAsync(DatabaseServer primary, DatabaseServer replica)
    {
        await replica.StopAsync(Token);
        await primary.ExecuteAsync("CREATE DATABASE missed; CREATE TABLE missed.t (id INT PRIMARY KEY)", Token);
        await primary.ExecuteAsync("FLUSH BINARY LOGS", Token);

        // MariaDB keeps a file until its transactions are flushed, and the other replica has left it.
        await cluster.WaitAsync("the purge", async () =>
        {
            await primary.ExecuteAsync("PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 DAY", Token);
            return await CountRowsAsync(primary, "SHOW BINARY LOGS") == 1;
        });
        await replica.RestartAsync(cancellationToken: Token);
        await AssertRebuiltAsync(replica, "SELECT COUNT(*) FROM missed.t");
    }

    private static async Task<int> CountRowsAsync(IDatabaseServer server, string sql)
    {
        try
        {
            await using var connection = await server.ConnectAsync(Token);
            await using var command = connection.CreateCommand();
            command.CommandText = sql;
            await using var reader = await command.ExecuteReaderAsync(Token);
            var count = 0;
            while (await reader.ReadAsync(Token))
            {
                count++;
            }

            return count;
        }
        catch (DbException)
        {
            return 0;
        }
    }

    private async Task AssertRebuiltAsync(IDatabaseServer replica, string query)
    {
        await cluster.WaitAsync("the missed table", async () => await CountRowsAsync(replica, query) > 0);
        await cluster.CheckUntilAsync();
        var rebuilds = await cluster.Manager.RunAsync("rebuilds", $"{replica.Host}:{replica.Port}");
        Assert.Contains($"{replica.Host}:{replica.Port}", rebuilds, StringComparison.Ordinal);
    }
}
