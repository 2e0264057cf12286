using System.Text.RegularExpressions;
using Ham4Db.Core.Model;
using Ham4Db.Engines.MySql.Connections;
using Ham4Db.Engines.MySql.Probing;

namespace Ham4Db.Engines.MySql.Sessions;

/// <summary>Reads what the clients of a server are doing. It needs only the PROCESS privilege, and uses more if it has them.</summary>
internal static partial class ClientActivities
{
    // InnoDB reports trx_started in the time zone of the system.
    private const string List = $"""
        SELECT ID, USER, HOST, COMMAND, TIME, STATE, LEFT(INFO, 1000), trx_id, trx_rows_modified,
          TIMESTAMPDIFF(SECOND, trx_started, CONVERT_TZ(UTC_TIMESTAMP(), '+00:00', 'SYSTEM'))
        FROM information_schema.PROCESSLIST LEFT JOIN information_schema.INNODB_TRX ON trx_mysql_thread_id = ID
        WHERE {ClientConnections.IsClient}
        """;

    private const string TableLocks = """
        SELECT PROCESSLIST_ID FROM performance_schema.metadata_locks JOIN performance_schema.threads ON THREAD_ID = OWNER_THREAD_ID
        WHERE LOCK_STATUS = 'GRANTED' AND LOCK_TYPE = 'SHARED_NO_READ_WRITE'
        """;

    /// <summary>Lists the clients.</summary>
    /// <exception cref="MySqlConnector.MySqlException">The server refuses.</exception>
    public static async Task<IReadOnlyList<ClientActivity>> ReadAsync(
        ServerConnection connection,
        ReadOnlyExemptions exemptions,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var table = (await connection.ExecuteAsync(List, timeout, cancellationToken)).Tables[0];
        var locks = await connection.QueryAsync(TableLocks, timeout, cancellationToken);
        var holders = locks
            .Tables.SelectMany(t => Enumerable.Range(0, t.Count).Select(row => t.At(row, 0)))
            .ToHashSet();
        return [.. Enumerable.Range(0, table.Count).Select(Read)];

        ClientActivity Read(int row)
        {
            string Text(int column) => table.At(row, column) ?? "";
            long Number(int column) => Math.Max(0, ServerValues.ParseNumber(Text(column)) ?? 0);

            var isRunning = Text(3) != "Sleep";
            var holdsLock = holders.Contains(Text(0));
            var statement = WriteStatement().Match(Text(6));
            var hasChangedRows = Number(8) > 0;
            var isWriting =
                isRunning && (statement.Success || hasChangedRows) && !QueuedOrCommitting().IsMatch(Text(5));

            // A write that InnoDB has no record of may be changing another engine's table.
            var isNontransactional = !hasChangedRows && !Text(5).StartsWith("Waiting for", StringComparison.Ordinal);
            return new(Number(0), FailureClassifier.Clean($"{Text(1)}@{Text(2)}"))
            {
                StatementAge = TimeSpan.FromSeconds(isRunning || holdsLock ? Number(4) : 0),
                IsWriting = isWriting,
                IsIrreversible = isWriting && (statement.Groups["ddl"].Success || isNontransactional),
                WriteTransaction = hasChangedRows ? Text(7) : "",
                RowsToUndo = Number(8),
                TransactionAge = TimeSpan.FromSeconds(Number(9)),
                HoldsTableLock = holdsLock,
                IgnoresReadOnly = exemptions.Includes(Text(1)),
            };
        }
    }

    [GeneratedRegex(
        @"^(?>\s|/\*.*?\*/|(--|#)[^\n]*\n)*(INSERT|UPDATE|DELETE|REPLACE|LOAD|(?<ddl>ALTER|CREATE|DROP|TRUNCATE|RENAME|OPTIMIZE|REPAIR))\b",
        RegexOptions.IgnoreCase | RegexOptions.Singleline | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex WriteStatement();

    [GeneratedRegex(
        "semi-sync|^commit$|handler commit|query end|Waiting for (global read|backup|commit) lock",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex QueuedOrCommitting();
}
