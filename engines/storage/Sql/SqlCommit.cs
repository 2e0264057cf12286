namespace Ham4Db.Storage;

/// <summary>
/// What one transaction does. Everybody who writes holds the lock of the store's state from the time at which he reads rows until his commit, and so it can be decided here
/// what each write comes to; the server is told the outcome alone.
/// </summary>
internal sealed class SqlCommit(SqlDialect dialect, TimeProvider time, Dictionary<SqlKey, string> etags)
{
    private const long Kept = 65_536;
    private const long TrimEvery = 1024;

    // What each row is to be: null for a delete. The order is that of the last changes.
    private readonly Dictionary<SqlKey, (string ETag, string Json)?> rows = [];
    private readonly List<SqlKey> changes = [];
    private readonly List<(PendingWrite Call, string? ETag, RowConflictException? Conflict)> outcomes = [];
    private readonly HashSet<PendingWrite> refused = [];

    /// <summary>Adds one group, as a whole or not at all; nothing after a group of the same call that was refused.</summary>
    public void Add(PendingWrite call, IReadOnlyList<EncodedWrite> group)
    {
        if (call.IsRefused || refused.Contains(call))
        {
            return;
        }
        var conflict = group
            .Select(write => ConflictOf(call.Table, write))
            .FirstOrDefault(reason => reason is not null);
        if (conflict is not null)
        {
            refused.Add(call);
            outcomes.Add((call, null, conflict));
            return;
        }

        // No row comes twice in a call, so that none of a group depends on another.
        foreach (var write in group)
        {
            outcomes.Add((call, Apply(call.Table, write), null));
        }
    }

    /// <summary>The statements that change the rows and the change feed; null where nothing changes.</summary>
    public SqlText? WriteRows(LockedRows locked)
    {
        if (changes.Count == 0)
        {
            return null;
        }
        var sql = new SqlText();
        if (rows.Values.Any(row => row is not null))
        {
            sql.Add("INSERT INTO ham4db_row (table_name, partition_key, row_key, etag, json) VALUES ");
            AddValues(sql, key => key.AddTo(sql)).Add($" {dialect.OrReplace("etag", "json")}").Then();
        }

        var deleted = rows.Where(row => row.Value is null).Select(row => row.Key).ToList();
        if (deleted.Count > 0)
        {
            dialect.Any(sql.Add("DELETE FROM ham4db_row WHERE "), deleted).Then();
        }

        return AddChanges(sql, locked);
    }

    /// <summary>The statements that put the new contents into <see cref="UnloggedRows"/>; null where nothing changes.</summary>
    public SqlText? HideRows(LockedRows locked, bool sweeps)
    {
        if (changes.Count == 0)
        {
            return null;
        }
        var sql = sweeps ? new SqlText(UnloggedRows.Sweep).Then() : new SqlText();
        sql.Add(
            "INSERT INTO ham4db_unlogged (table_name, partition_key, row_key, hidden_etag, later_etag, later_json) VALUES "
        );
        return AddValues(sql, key => key.AddTo(sql).Add(", ").Value(locked.LoggedETags[key]))
            .Add($" {dialect.OrReplace("hidden_etag", "later_etag", "later_json")}");
    }

    /// <summary>The statements that only add to the change feed; null where nothing has changed.</summary>
    public SqlText? TellChanges(LockedRows locked) => changes.Count == 0 ? null : AddChanges(new(), locked);

    /// <summary>Tells the calls what came of them; only after the commit.</summary>
    public void Tell()
    {
        foreach (var (call, etag, conflict) in outcomes)
        {
            if (conflict is not null)
            {
                call.Refused(conflict);
            }
            else
            {
                call.Applied(etag!);
            }
        }
    }

    private SqlText AddValues(SqlText sql, Action<SqlKey> addFirstColumns) =>
        sql.Join(rows.Where(row => row.Value is not null), ", ", row =>
        {
            var (etag, json) = row.Value!.Value;
            sql.Add("(");
            addFirstColumns(row.Key);
            sql.Add(", ").Value(etag).Add(", ").Value(json).Add(")");
        });

    private SqlText AddChanges(SqlText sql, LockedRows locked)
    {
        var next = locked.Position;
        sql.Add("INSERT INTO ham4db_change (position, table_name, partition_key, row_key) VALUES ")
            .Join(changes, ", ", key => key.AddTo(sql.Add("(").Value(++next).Add(", ")).Add(")"));
        if (next / TrimEvery != locked.Position / TrimEvery)
        {
            sql.Then("DELETE FROM ham4db_change WHERE position <= ")
                .Value(Math.Min(next - Kept, locked.Oldest + (4 * TrimEvery)));
        }
        return sql.Then("UPDATE ham4db_state SET position = ").Value(next).Add(" WHERE id = 1");
    }

    private RowConflictException? ConflictOf(string table, EncodedWrite write)
    {
        var etag = etags.GetValueOrDefault(SqlKey.Of(table, write));
        return (write.Kind, write.IfMatch, etag) switch
        {
            (WriteKind.Insert, _, not null) => write.Conflict(table, ConflictReason.AlreadyExists),
            (WriteKind.Replace, _, null) or (WriteKind.Delete, not null, null) => write.Conflict(
                table,
                ConflictReason.Missing
            ),
            (WriteKind.Replace or WriteKind.Delete, { } match, _) when match != etag => write.Conflict(
                table,
                ConflictReason.Changed
            ),
            _ => null,
        };
    }

    private string Apply(string table, EncodedWrite write)
    {
        var key = SqlKey.Of(table, write);
        if (write.Kind == WriteKind.Delete)
        {
            // Of a row that is not there, nothing changes.
            if (!etags.Remove(key))
            {
                return "";
            }
            Change(key, null);
            return "";
        }

        var etag = Guid.CreateVersion7(time.GetUtcNow()).ToString("N");
        etags[key] = etag;
        Change(key, (etag, write.Json!));
        return etag;
    }

    private void Change(SqlKey key, (string ETag, string Json)? row)
    {
        if (!rows.TryAdd(key, row))
        {
            rows[key] = row;
            changes.Remove(key);
        }

        changes.Add(key);
    }
}
