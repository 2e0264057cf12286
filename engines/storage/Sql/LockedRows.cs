using System.Data.Common;

namespace Ham4Db.Storage;

/// <summary>What a transaction reads once it holds the lock of the store's state.</summary>
internal sealed class LockedRows
{
    /// <summary>The position of the latest change.</summary>
    public long Position { get; private set; }

    /// <summary>The position of the oldest change that is kept.</summary>
    public long Oldest { get; private set; }

    /// <summary>The versions that readers see.</summary>
    public Dictionary<SqlKey, string> ETags { get; } = [];

    /// <summary>The versions that the replicas have.</summary>
    public Dictionary<SqlKey, string> LoggedETags { get; } = [];

    public async Task ReadStateAsync(DbDataReader state)
    {
        if (!await state.ReadAsync())
        {
            throw new InvalidDataException("The store's table ham4db_state has no row: something else removed it.");
        }
        if (!SqlDialect.IsOff(state.GetValue(1)))
        {
            throw new ReadOnlyServerException();
        }
        Position = state.GetInt64(0);
    }

    public async Task ReadOldestAsync(DbDataReader first) => Oldest = await first.ReadAsync() ? first.GetInt64(0) : 0;

    public async Task ReadRowsAsync(DbDataReader rows)
    {
        while (await rows.ReadAsync())
        {
            var key = new SqlKey(rows.GetString(0), rows.GetString(1), rows.GetString(2));
            ETags[key] = rows.GetString(3);
            LoggedETags[key] = rows.GetString(4);
        }
    }
}
