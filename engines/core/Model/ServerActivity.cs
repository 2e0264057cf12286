namespace Ham4Db.Core.Model;

/// <summary>What the clients of a server are doing.</summary>
/// <param name="Clients">Its client connections, without those of replication and of the manager.</param>
/// <param name="Unstoppable">The writers that no SQL statement can stop, as noun phrases.</param>
public sealed record ServerActivity(IReadOnlyList<ClientActivity> Clients, IReadOnlyList<string> Unstoppable);

/// <summary>One client connection. The text of its statement is left out, because it can contain secrets.</summary>
/// <param name="Id">The connection ID or process ID.</param>
/// <param name="Account">Its account and host.</param>
public sealed record ClientActivity(long Id, string Account)
{
    /// <summary>Identifies its open transaction if that has changed rows; otherwise empty.</summary>
    public string WriteTransaction { get; init; } = "";

    /// <summary>How long its transaction has been open.</summary>
    public TimeSpan TransactionAge { get; init; }

    /// <summary>How long its current statement has been running.</summary>
    public TimeSpan StatementAge { get; init; }

    /// <summary>Its current statement changes data.</summary>
    public bool IsWriting { get; init; }

    /// <summary>The number of rows that a rollback would have to undo; 0 where a rollback is immediate.</summary>
    public long RowsToUndo { get; init; }

    /// <summary>It runs DDL or writes to a nontransactional table, so what killing it would cost is unknown.</summary>
    public bool IsIrreversible { get; init; }

    /// <summary>It holds an explicit table lock.</summary>
    public bool HoldsTableLock { get; init; }

    /// <summary>Its account can write on a read-only server; null if that is unknown.</summary>
    public bool? IgnoresReadOnly { get; init; } = false;

    /// <summary>A pessimistic estimate of its rollback: InnoDB undoes rows one at a time, with every index.</summary>
    public TimeSpan RollbackTime => TimeSpan.FromSeconds(RowsToUndo / 20_000.0);
}
