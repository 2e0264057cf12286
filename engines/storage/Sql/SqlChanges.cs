using System.Data.Common;

namespace Ham4Db.Storage;

/// <summary>Reads the log of changes, which every transaction that writes adds to while it holds the lock of the store's state.</summary>
internal sealed class SqlChanges
{
    private readonly SqlReader reader;
    private readonly SharedAnswer<long> position;

    public SqlChanges(SqlReader reader)
    {
        this.reader = reader;
        position = new(() =>
            reader.ReadAsync(
                new("SELECT position FROM ham4db_state WHERE id = 1"),
                (_, data, _) => NumberAsync(data),
                CancellationToken.None
            )
        );
    }

    /// <summary>The position of the latest change; those who ask at the same time share one question.</summary>
    public async ValueTask<long> PositionAsync(CancellationToken ct) => await position.AskAsync().WaitAsync(ct);

    /// <summary>Changes after a position; null where they are not kept.</summary>
    public async ValueTask<IReadOnlyList<RowChange>?> ReadAsync(long after, int limit, CancellationToken ct)
    {
        var sql = new SqlText(
            "SELECT position FROM ham4db_state WHERE id = 1; SELECT position, table_name, partition_key, row_key FROM ham4db_change WHERE position > "
        )
            .Value(after)
            .Add(" ORDER BY position LIMIT ")
            .Value(limit);
        return await reader.ReadAsync(sql, (server, data, go) => ReadAsync(server, data, after, go), ct);
    }

    private static async Task<IReadOnlyList<RowChange>?> ReadAsync(
        SqlServer server,
        DbDataReader data,
        long after,
        Action go
    )
    {
        var latest = await NumberAsync(data);
        var changes = new List<RowChange>();
        await data.NextResultAsync();
        // Positions have no gaps: where one is missing, what was there is not kept, or another server went on in place of one that is lost.
        for (; await data.ReadAsync() && data.GetInt64(0) == after + changes.Count + 1; go())
        {
            changes.Add(
                new(
                    data.GetInt64(0),
                    data.GetString(1),
                    KeyCodec.Decode(data.GetString(2)),
                    KeyCodec.Decode(data.GetString(3))
                )
            );
        }
        return after >= server.Origin && (changes.Count > 0 || latest == after) ? changes : null;
    }

    private static async Task<long> NumberAsync(DbDataReader data) =>
        await data.ReadAsync()
            ? data.GetInt64(0)
            : throw new InvalidDataException("The store's table ham4db_state has no row: something else removed it.");
}
