namespace Ham4Db.Storage;

/// <summary>Reads a range page by page, each of which is one question: a reader that is slow keeps nothing open.</summary>
internal sealed class SqlRangeReader(SqlReader reader, SqlDialect dialect, string table, EncodedRange range)
{
    private const int FirstRows = 100;
    private const int MostRows = 1000;
    private const int PageLength = 2_000_000;

    private int left = range.Limit ?? int.MaxValue;
    private int rows = FirstRows;
    private (string PartitionKey, string RowKey)? last;

    /// <summary>The next rows in order; empty at the end.</summary>
    public async Task<List<StoredRow>> NextPageAsync(CancellationToken ct)
    {
        if (left == 0)
        {
            return [];
        }
        var asked = Math.Min(left, rows);
        var found = await reader.ReadAsync(
            Describe(asked),
            async (_, data, go) =>
            {
                var page = new List<(string PartitionKey, string RowKey, string ETag, string Json)>();
                for (; await data.ReadAsync(); go())
                {
                    page.Add((data.GetString(0), data.GetString(1), data.GetString(2), data.GetString(3)));
                }
                return page;
            },
            ct
        );
        // A short page is the last one.
        left = found.Count < asked ? 0 : left - found.Count;
        if (found.Count == 0)
        {
            return [];
        }
        last = (found[^1].PartitionKey, found[^1].RowKey);
        rows = Math.Clamp(PageLength / ((found.Sum(row => row.Json.Length) / found.Count) + 1), 1, MostRows);
        return found.ConvertAll(row => new StoredRow(
            KeyCodec.Decode(row.PartitionKey),
            KeyCodec.Decode(row.RowKey),
            row.Json,
            row.ETag
        ));
    }

    private SqlText Describe(int limit)
    {
        var sql = new SqlText(
            $"SELECT partition_key, row_key, {UnloggedRows.ETag}, {UnloggedRows.Json} FROM {UnloggedRows.Joined} WHERE table_name = "
        ).Value(table);
        Add("partition_key = ", range.PartitionKey);
        Add("partition_key < ", range.ToPartitionKey);
        Add("row_key < ", range.ToRowKey);
        if (last is not var (partition, row))
        {
            Add("partition_key >= ", range.FromPartitionKey);
            Add("row_key >= ", range.FromRowKey);
        }
        else if (range.PartitionKey is null)
        {
            dialect.After(sql.Add(" AND "), partition, row);
        }
        else
        {
            Add("row_key > ", row);
        }

        return sql.Add(" ORDER BY table_name, partition_key, row_key LIMIT ").Value(limit);

        void Add(string condition, string? value)
        {
            if (value is not null)
            {
                sql.Add(" AND " + condition).Value(value);
            }
        }
    }
}
