namespace Ham4Db.Storage;

/// <summary>
/// The statements for <c>ham4db_unlogged</c>, whose contents differ between a primary and its replicas. Each of its rows
/// hides one version of a row of <c>ham4db_row</c>. A logged write therefore ends its effect without touching this table,
/// which would stop a MySQL replica that lacks the row.
/// </summary>
internal static class UnloggedRows
{
    /// <summary>The rows as they are now. Their key columns and <c>etag</c> are those of <c>ham4db_row</c>.</summary>
    public const string Joined = "ham4db_row LEFT JOIN ham4db_unlogged USING (table_name, partition_key, row_key)";

    public const string ETag = "CASE WHEN hidden_etag = etag THEN later_etag ELSE etag END";

    public const string Json = "CASE WHEN hidden_etag = etag THEN later_json ELSE json END";

    /// <summary>Removes the rows that hide nothing.</summary>
    public const string Sweep = """
        DELETE FROM ham4db_unlogged WHERE NOT EXISTS (SELECT 1 FROM ham4db_row
            WHERE ham4db_row.table_name = ham4db_unlogged.table_name AND ham4db_row.partition_key = ham4db_unlogged.partition_key
            AND ham4db_row.row_key = ham4db_unlogged.row_key AND etag = hidden_etag)
        """;
}
