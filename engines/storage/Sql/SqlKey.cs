namespace Ham4Db.Storage;

/// <summary>What a row is found by, as it is stored.</summary>
internal readonly record struct SqlKey(string Table, string PartitionKey, string RowKey)
{
    /// <summary>Names of tables differ by more than case, as in Azure Tables.</summary>
    public static string TableName(string table) => table.ToLowerInvariant();

    public static SqlKey Of(string table, EncodedWrite write) =>
        new(TableName(table), write.PartitionKey, write.RowKey);

    public SqlText AddTo(SqlText sql) => sql.Value(Table).Add(", ").Value(PartitionKey).Add(", ").Value(RowKey);
}
