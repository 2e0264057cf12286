using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>A table of records that contain their own keys.</summary>
/// <typeparam name="T">The record.</typeparam>
/// <param name="store">The tables.</param>
/// <param name="name">The table.</param>
/// <param name="keyOf">The row of a record.</param>
/// <param name="partitionOf">The partition of a record; null if the table has only one.</param>
public sealed class KeyedTable<T>(
    ITableStore store,
    string name,
    Func<T, string> keyOf,
    Func<T, string>? partitionOf = null
) : TypedTable<T>(store, name)
    where T : class
{
    /// <summary>Creates or replaces the row of a record.</summary>
    public Task SaveAsync(T value, CancellationToken cancellationToken) =>
        UpsertAsync(partitionOf?.Invoke(value) ?? Name, keyOf(value), value, cancellationToken);
}
