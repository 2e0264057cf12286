using System.Data;
using System.Data.Common;

namespace Ham4Db.Storage;

/// <summary>
/// Applies writes on one connection: it takes the lock of the store's state and reads the rows in one round trip, and
/// writes and commits in a second.
/// </summary>
internal sealed class SqlTransaction(SqlDialect dialect, SqlServer server, DbConnection connection, TimeProvider time)
{
    /// <summary>Commits writes that all ask for the same replication.</summary>
    public async Task<SqlCommit> CommitAsync(
        List<(PendingWrite Call, IReadOnlyList<EncodedWrite> Group)> part,
        CommitFence fence
    )
    {
        var keys = part.SelectMany(item => item.Group.Select(write => SqlKey.Of(item.Call.Table, write)))
            .Distinct()
            .ToList();
        var replication = server.WritesUnlogged ? part[0].Call.Replication : RowReplication.Full;
        SqlCommit? commit = null;
        if (replication != RowReplication.Full)
        {
            // A new row has no version to hide, so it is logged.
            await RunAsync(keys, isLogged: false, locked =>
                keys.TrueForAll(locked.LoggedETags.ContainsKey)
                    ? Pass(Decide(locked).HideRows(locked, sweeps: !server.IsSwept))
                    : null
            );
        }

        if (commit is null)
        {
            await RunAsync(keys, isLogged: true, locked => Pass(Decide(locked).WriteRows(locked)));
        }
        else if (replication == RowReplication.FeedOnly)
        {
            await RunAsync([], isLogged: true, commit.TellChanges);
        }

        return commit!;

        SqlCommit Decide(LockedRows locked)
        {
            commit = new SqlCommit(dialect, time, locked.ETags);
            part.ForEach(item => commit.Add(item.Call, item.Group));
            return commit;
        }

        SqlText? Pass(SqlText? changes) => changes is not null && fence.Pass() ? changes : null;
    }

    private async Task RunAsync(List<SqlKey> keys, bool isLogged, Func<LockedRows, SqlText?> decide)
    {
        try
        {
            var changes = decide(await LockAsync(keys, isLogged));
            var sql = changes is null ? dialect.Rollback(isLogged) : dialect.AddCommit(changes, isLogged);
            await sql.RunAsync(connection, server.IsOneByOne);
            server.IsSwept |= !isLogged && changes is not null;
        }
        catch (Exception) when (connection.State == ConnectionState.Open)
        {
            // The connection is used again.
            await dialect.Rollback(isLogged).RunAsync(connection, server.IsOneByOne);
            throw;
        }
    }

    private async Task<LockedRows> LockAsync(List<SqlKey> keys, bool isLogged)
    {
        var sql = dialect
            .Begin(isLogged)
            .Then($"SELECT position, {dialect.ReadOnly} FROM ham4db_state WHERE id = 1{dialect.StateLock(isLogged)}")
            .Then("SELECT coalesce(min(position), 0) FROM ham4db_change");
        if (keys.Count > 0)
        {
            sql.Then(
                $"SELECT table_name, partition_key, row_key, {UnloggedRows.ETag}, etag FROM {UnloggedRows.Joined} WHERE "
            );
            dialect.Any(sql, keys);
        }

        var locked = new LockedRows();
        await sql.RunAsync(
            connection,
            server.IsOneByOne,
            locked.ReadStateAsync,
            locked.ReadOldestAsync,
            locked.ReadRowsAsync
        );
        return locked;
    }
}
