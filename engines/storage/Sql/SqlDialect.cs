using System.Data.Common;

namespace Ham4Db.Storage;

/// <summary>What MySQL and PostgreSQL say in different words.</summary>
internal abstract class SqlDialect
{
    /// <summary>How long a session waits for another's lock, and how long one may keep it and say nothing: one whose machine is gone would else hold it for hours.</summary>
    protected const int LockSeconds = 3;

    /// <summary>What to look at when a server cannot be reached.</summary>
    public const string Reach = "check that it runs, listens on this address and may be reached from here";

    /// <summary>How long an attempt to connect takes at most.</summary>
    protected const int ConnectSeconds = 2;

    /// <summary>How long a connection that a burst of reads has opened stays in the pool.</summary>
    protected const int SpareSeconds = 20;

    /// <summary>Whether the server refuses writes: "0" or "off" if it takes them.</summary>
    public abstract string ReadOnly { get; }

    /// <summary>Precedes each read in the same packet. Its first column is <see cref="ReadOnly"/>.</summary>
    public virtual string BeforeRead => $"SELECT {ReadOnly}; ";

    /// <summary>Begins a transaction that waits for locks, and reads what others committed before it got them.</summary>
    public abstract SqlText Begin(bool isLogged);

    /// <summary>Ends it.</summary>
    public abstract SqlText AddCommit(SqlText sql, bool isLogged);

    /// <summary>Undoes it.</summary>
    public abstract SqlText Rollback(bool isLogged);

    /// <summary>Ends the query of the store's state, so that it excludes other writers.</summary>
    public virtual string StateLock(bool isLogged) => " FOR UPDATE";

    /// <summary>Makes an insert replace these columns of a row that exists.</summary>
    public abstract string OrReplace(params string[] columns);

    /// <summary>Creates the table of <see cref="UnloggedRows"/>. It is harmless where it was run before.</summary>
    public abstract string CreateUnloggedTable { get; }

    /// <summary>Whether this account can write that table without the replication log.</summary>
    public virtual Task<bool> CanWriteUnloggedAsync(DbConnection connection) => Task.FromResult(true);

    /// <summary>What an insert of the state does when another process was quicker.</summary>
    public abstract string OrLeaveState { get; }

    /// <summary>The statements that lead from each format to the next, each harmless where it was run before.</summary>
    public abstract IReadOnlyList<string> Formats { get; }

    /// <summary>Connections to one server, each with the settings that the store needs.</summary>
    /// <param name="address">The account and the encryption.</param>
    /// <param name="host">The server.</param>
    /// <param name="connections">Most connections at once.</param>
    public abstract DbDataSource Connect(StoreAddress address, StoreHost host, int connections);

    /// <summary>Makes the schema that the address names.</summary>
    public abstract Task MakeSchemaAsync(StoreAddress address, StoreHost host, CancellationToken ct);

    /// <summary>A query that returns a row only on the marked server.</summary>
    public abstract SqlText FindMark(ServerMark mark);

    /// <summary>Why a server that answers cannot be used; null if it can.</summary>
    public virtual Task<string?> ObjectionAsync(DbConnection connection, CancellationToken ct) =>
        Task.FromResult<string?>(null);

    /// <summary>Whether the statements of a transaction have to go to a server one by one.</summary>
    public virtual Task<bool> IsOneByOneAsync(DbConnection connection) => Task.FromResult(false);

    /// <summary>The condition for rows after one, in the order of partition and row, in the form that uses the primary key.</summary>
    public abstract void After(SqlText sql, string partition, string row);

    /// <summary>The condition for any of several rows, in the form that every version finds by the primary key.</summary>
    public virtual SqlText Any(SqlText sql, IReadOnlyCollection<SqlKey> keys) =>
        sql.Join(keys, " OR ", key =>
            sql.Add("(table_name = ")
                .Value(key.Table)
                .Add(" AND partition_key = ")
                .Value(key.PartitionKey)
                .Add(" AND row_key = ")
                .Value(key.RowKey)
                .Add(")")
        );

    /// <summary>What an error means.</summary>
    public SqlFault FaultOf(Exception error) =>
        error switch
        {
            ReadOnlyServerException => SqlFault.ReadOnly,
            // A driver refuses a value, such as text that cannot be encoded.
            ArgumentException or InvalidDataException or InvalidCastException => SqlFault.Statement,
            _ => FaultOfServer(error),
        };

    /// <summary>What to do about an error; null where its own message must do.</summary>
    /// <param name="error">The error.</param>
    /// <param name="address">The account that met it.</param>
    public abstract string? Advice(Exception error, StoreAddress address);

    /// <summary>What an error of the driver means.</summary>
    protected abstract SqlFault FaultOfServer(Exception error);

    /// <summary>Whether <see cref="ReadOnly"/> says that the server takes writes.</summary>
    public static bool IsOff(object? value) => value?.ToString() is "0" or "OFF" or "off" or "False";
}
