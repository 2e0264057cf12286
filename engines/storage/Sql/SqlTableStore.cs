using System.Runtime.CompilerServices;

namespace Ham4Db.Storage;

/// <summary>
/// Tables on MySQL, MariaDB or PostgreSQL, which several processes share. Of several servers the one that takes writes is used. Writes of one process that arrive together
/// are committed together. No call waits for longer than about five seconds.
/// </summary>
public sealed class SqlTableStore : ITableStore, IChangeFeed, ITableCatalogue, IServerStore, IAsyncDisposable
{
    private readonly SqlDialect dialect;
    private readonly SqlServers servers;
    private readonly SqlReader reader;
    private readonly SqlChanges changes;
    private readonly SqlWriter writer;
    private volatile bool closed;

    /// <summary>Connects; makes the tables, and the schema where the account may, if they are missing.</summary>
    /// <param name="address">Where it is.</param>
    /// <param name="time">The clock from which ETags take their order; null for the system's.</param>
    /// <exception cref="StoreUnavailableException">No server can be reached and written to, or it holds tables of a newer version.</exception>
    public SqlTableStore(StoreAddress address, TimeProvider? time = null)
    {
        ArgumentNullException.ThrowIfNull(address);
        time ??= TimeProvider.System;
        dialect = address.IsPostgreSql ? new PostgreSqlDialect() : new MySqlDialect();
        servers = new(dialect, address, time);
        Task.Run(servers.OpenAsync).GetAwaiter().GetResult();
        reader = new(servers, dialect);
        changes = new(reader);
        writer = new(servers, dialect, $"on {address.Product} at {string.Join(", ", address.Hosts)}", time);
    }

    /// <inheritdoc/>
    public bool IsImmediate => true;

    /// <inheritdoc/>
    public async Task<StoredRow?> GetAsync(string table, string partitionKey, string rowKey, CancellationToken ct)
    {
        ObjectDisposedException.ThrowIf(closed, this);
        StoreRules.CheckTable(table);
        var key = new SqlKey(
            SqlKey.TableName(table),
            StoreRules.EncodeKey(partitionKey, nameof(partitionKey)),
            StoreRules.EncodeKey(rowKey, nameof(rowKey))
        );
        return await reader.ReadAsync(
            dialect.Any(
                new($"SELECT {UnloggedRows.Json}, {UnloggedRows.ETag} FROM {UnloggedRows.Joined} WHERE "),
                [key]
            ),
            async (_, data, _) =>
                await data.ReadAsync()
                    ? new StoredRow(partitionKey, rowKey, data.GetString(0), data.GetString(1))
                    : null,
            ct
        );
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<StoredRow> QueryAsync(string table, RowRange range, CancellationToken ct)
    {
        ObjectDisposedException.ThrowIf(closed, this);
        StoreRules.CheckTable(table);
        return ReadAsync(new(reader, dialect, SqlKey.TableName(table), StoreRules.Encode(range)), ct);
    }

    /// <inheritdoc/>
    public Task<string> WriteAsync(string table, RowWrite write, CancellationToken ct)
    {
        StoreRules.CheckTable(table);
        return writer.WriteAsync(
            table,
            [
                [StoreRules.Encode(write)],
            ],
            ct
        );
    }

    /// <inheritdoc/>
    public Task WriteBatchAsync(string table, IReadOnlyList<RowWrite> writes, CancellationToken ct)
    {
        StoreRules.CheckTable(table);
        var groups = StoreRules.Group(writes);
        return groups.Count == 0 ? Task.CompletedTask : writer.WriteAsync(table, groups, ct);
    }

    /// <inheritdoc/>
    public ValueTask<long> GetPositionAsync(CancellationToken ct)
    {
        ObjectDisposedException.ThrowIf(closed, this);
        return changes.PositionAsync(ct);
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<RowChange>?> ReadAsync(long after, int limit, CancellationToken ct)
    {
        ObjectDisposedException.ThrowIf(closed, this);
        return changes.ReadAsync(after, limit, ct);
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> GetTablesAsync(CancellationToken ct)
    {
        ObjectDisposedException.ThrowIf(closed, this);
        return await reader.ReadAsync(
            new("SELECT DISTINCT table_name FROM ham4db_row ORDER BY table_name"),
            async (_, data, go) =>
            {
                var tables = new List<string>();
                for (; await data.ReadAsync(); go())
                {
                    tables.Add(data.GetString(0));
                }
                return tables;
            },
            ct
        );
    }

    /// <inheritdoc/>
    public Task<bool> IsOnAsync(ServerMark mark, CancellationToken ct)
    {
        ObjectDisposedException.ThrowIf(closed, this);
        return reader.ReadAsync(dialect.FindMark(mark), (_, data, _) => data.ReadAsync(), ct);
    }

    /// <summary>Finishes the writes that wait, then closes the connections.</summary>
    public async ValueTask DisposeAsync()
    {
        closed = true;
        await Task.Run(writer.Dispose);
        await servers.DisposeAsync();
    }

    private static async IAsyncEnumerable<StoredRow> ReadAsync(
        SqlRangeReader rows,
        [EnumeratorCancellation] CancellationToken ct
    )
    {
        List<StoredRow> page;
        do
        {
            page = await rows.NextPageAsync(ct);
            foreach (var row in page)
            {
                yield return row;
            }
        } while (page.Count > 0);
    }
}
