using System.Data.Common;
using Ham4Db.Topologies;

namespace Ham4Db.Managers.Tests.Protection;

/// <summary>The only manager hangs while a switchover has stopped writes, and the primary's agent ends the write stop.</summary>
internal sealed class AbandonedSwitchover(WatchedCluster cluster, IDatabaseServer primary, IDatabaseServer candidate)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>A table lock holds up read-only mode until the manager hangs.</summary>
    public async Task RunOnMySqlAsync()
    {
        await using var client = await primary.ConnectAsync(Token);
        await QueryAsync(client, "CREATE DATABASE held; CREATE TABLE held.t (id INT PRIMARY KEY)");
        await QueryAsync(client, "LOCK TABLES held.t WRITE");
        const string Waiting = "SELECT id FROM information_schema.processlist WHERE info LIKE 'SET GLOBAL %read_only%'";
        await RunAsync(
            isStopping: async () => await QueryAsync(client, Waiting) is not null,
            release: () => QueryAsync(client, "UNLOCK TABLES"),
            commit: "INSERT INTO held.t VALUES (1)"
        );
    }

    private static async Task<object?> QueryAsync(DbConnection connection, string sql)
    {
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        return await command.ExecuteScalarAsync(Token);
    }

    private static async Task<bool> IsWritableAsync(IDatabaseServer server)
    {
        try
        {
            await using var connection = await server.ConnectAsync(Token);
            return await server.IsWritableAsync(connection);
        }
        catch (DbException)
        {
            return false;
        }
    }

    private async Task RunAsync(Func<Task<bool>> isStopping, Func<Task> release, string commit)
    {
        var address = $"{candidate.Host}:{candidate.Port}";
        var switching = cluster.Manager.RunAsync("switchover", address, "--to", address, "--budget", "10s");
        await cluster.WaitAsync("the write stop", async () => switching.IsCompleted || await isStopping());
        Assert.False(switching.IsCompleted, $"{switching.Exception}");
        cluster.Manager.Signal("STOP");
        try
        {
            await release();
            await cluster.WaitAsync("read-only mode", async () => !await IsWritableAsync(primary));
            await cluster.WaitAsync("the agent's undo", () => IsWritableAsync(primary));
            await using var connection = await primary.ConnectAsync(Token);
            await QueryAsync(connection, commit);
        }
        finally
        {
            cluster.Manager.Signal("CONT");
        }

        var failure = await Assert.ThrowsAsync<TopologyException>(() => switching);
        Assert.Contains("accepts writes again", failure.Message, StringComparison.Ordinal);
        await cluster.CheckUntilAsync();
        Assert.True(await IsWritableAsync(primary));
        Assert.False(await IsWritableAsync(candidate));
    }
}
