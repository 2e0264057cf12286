using Microsoft.Data.Sqlite;

namespace Ham4Db.Storage;

/// <summary>Applies the calls of a <see cref="WriteQueue"/> to the file, and acknowledges them after the commit.</summary>
internal sealed class SqliteWriter : IDisposable
{
    private readonly SqliteFile file;
    private readonly SqliteConnection connection;
    private readonly SqliteRowWriter rows;
    private readonly SqliteStatement begin;
    private readonly SqliteStatement commit;
    private readonly SqliteStatement rollback;
    private readonly SqliteStatement groupBegin;
    private readonly SqliteStatement groupEnd;
    private readonly SqliteStatement groupUndo;
    private readonly WriteQueue queue;

    public SqliteWriter(SqliteFile file, TimeProvider time)
    {
        this.file = file;
        connection = file.OpenForWriting();
        rows = new(connection, time);
        begin = new(connection, "BEGIN IMMEDIATE");
        commit = new(connection, "COMMIT");
        rollback = new(connection, "ROLLBACK");
        groupBegin = new(connection, "SAVEPOINT rows");
        groupEnd = new(connection, "RELEASE rows");
        groupUndo = new(connection, "ROLLBACK TO rows");
        queue = new($"'{file.Path}'", Commit);
    }

    /// <summary>Queues writes; the task ends once they are on disk or refused.</summary>
    public Task<string> Write(string table, IReadOnlyList<IReadOnlyList<EncodedWrite>> groups, CancellationToken ct) =>
        queue.Add(table, groups, ct).Completion;

    /// <summary>Finishes what is queued, then closes the connection.</summary>
    public void Dispose()
    {
        queue.Dispose();
        rows.Dispose();
        foreach (
            var statement in (ReadOnlySpan<SqliteStatement>)[begin, commit, rollback, groupBegin, groupEnd, groupUndo]
        )
        {
            statement.Dispose();
        }
        connection.Dispose();
    }

    private void Commit(List<PendingWrite> calls)
    {
        try
        {
            begin.Run();
            calls.ForEach(Apply);
            commit.Run();
        }
        catch (Exception e)
        {
            // Whatever it was, the callers must hear of it and the thread must go on.
            RollBack();
            var error = e is SqliteException reason ? file.Unavailable(reason) : e;
            calls.ForEach(call => call.Failed(error));
            return;
        }

        calls.ForEach(call => call.Committed());
    }

    private void Apply(PendingWrite call)
    {
        foreach (var group in call.Groups)
        {
            groupBegin.Run();
            try
            {
                foreach (var write in group)
                {
                    call.Applied(rows.Apply(call.Table, write));
                }
            }
            catch (RowConflictException e)
            {
                groupUndo.Run();
                groupEnd.Run();
                call.Refused(e);
                return;
            }

            groupEnd.Run();
        }
    }

    private void RollBack()
    {
        try
        {
            rollback.Run();
        }
        catch (SqliteException)
        {
            // BEGIN had failed, or SQLite has rolled back by itself, as it does on a full disk.
        }
    }
}
