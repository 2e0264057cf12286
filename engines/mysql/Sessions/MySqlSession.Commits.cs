using System.Globalization;
using Ham4Db.Core.Ports;

namespace Ham4Db.Engines.MySql.Sessions;

/// <content>MariaDB commits that wait for a semi-synchronous acknowledgment.</content>
internal sealed partial class MySqlSession
{
    private const int UnknownQuery = 1957;

    private const string LongestWaiting = $"""
        SELECT QUERY_ID FROM information_schema.PROCESSLIST
        WHERE {ClientConnections.AwaitsAcknowledgment} AND TIME >= 1 ORDER BY TIME_MS DESC LIMIT 1
        """;

    /// <inheritdoc/>
    public async Task<WaitingCommit?> FindWaitingCommitAsync(CancellationToken cancellationToken)
    {
        var waiting = await RunAsync("reading the process list", LongestWaiting, cancellationToken);
        if (!long.TryParse(waiting.Scalar, CultureInfo.InvariantCulture, out var queryId))
        {
            return null;
        }

        // The position is read second, so that it includes the commit. SHOW MASTER STATUS would wait behind the commit.
        var logged = await RunAsync("reading the GTID position", "SELECT @@global.gtid_binlog_pos", cancellationToken);
        return logged.Scalar is { Length: > 0 } position ? new WaitingCommit(queryId, position) : null;
    }

    /// <inheritdoc/>
    public async Task<bool> ReleaseCommitAsync(WaitingCommit commit, CancellationToken cancellationToken)
    {
        var kill = string.Create(CultureInfo.InvariantCulture, $"KILL QUERY ID {commit.QueryId}");
        var killed = await connection.QueryAsync(kill, options.OperationTimeout, cancellationToken);
        return killed.Error switch
        {
            null => true,
            { Number: UnknownQuery } => false,
            { } error => throw Refused("releasing a commit", error),
        };
    }
}
