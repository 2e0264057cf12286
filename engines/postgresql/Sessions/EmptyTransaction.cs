namespace Ham4Db.Engines.PostgreSql.Sessions;

/// <summary>The only transaction that Ham4Db commits. It changes nothing, and must not be taken for a lost one.</summary>
internal static class EmptyTransaction
{
    private const string Message = "SELECT pg_logical_emit_message(true, 'ham4db', '')::text";

    /// <summary>
    /// The statements between BEGIN and COMMIT. The agent recognizes the message in the WAL. Over SQL, the mark is that
    /// the three transaction IDs after its own are aborted.
    /// </summary>
    public static readonly IReadOnlyList<string> Body =
    [
        "SAVEPOINT a",
        "SAVEPOINT b",
        "SAVEPOINT c",
        Message,
        "ROLLBACK TO a",
        "RELEASE a",
        Message,
    ];
}
