using System.Globalization;
using Ham4Db.Core.Model;
using Npgsql;

namespace Ham4Db.Engines.PostgreSql.Sessions;

/// <content>Proves by transaction status that a former primary has commits of its own. SQL cannot read its WAL.</content>
internal sealed partial class PostgreSqlSession
{
    // How many IDs are examined on each side of the fork. Finding nothing there proves nothing.
    private const int XidWindow = 20_000;

    /// <inheritdoc/>
    public async Task<bool> HasOwnCommitsAsync(
        InstanceKey successor,
        long firstOwnXid,
        CancellationToken cancellationToken
    )
    {
        var rows = await AskAsync(Commits(firstOwnXid - XidWindow, firstOwnXid + XidWindow), cancellationToken);
        var committed = rows.Select(row => long.Parse(row[0]!, CultureInfo.InvariantCulture)).ToList();
        if (committed.Exists(xid => xid >= firstOwnXid))
        {
            return true;
        }

        // A transaction that was open at the fork is aborted on the successor.
        using var there = await opener.OpenAsync(successor, options.ConnectTimeout, cancellationToken);
        try
        {
            var question =
                $"SELECT xid::text FROM ({Statuses(firstOwnXid - XidWindow, firstOwnXid)}) s WHERE status = 'aborted'";
            var aborted = await there.AskAsync(question, options.OperationTimeout, cancellationToken);
            return aborted.Select(row => row[0]).Intersect(rows.Select(row => row[0])).Any();
        }
        catch (PostgresException exception)
        {
            throw Refused(exception);
        }
    }

    // The first three IDs of every epoch are reserved.
    private static string Statuses(long first, long last) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"""
            SELECT xid, pg_xact_status(xid::text::xid8) status
            FROM generate_series({Math.Max(
                0,
                first
            )}, least({last}, pg_snapshot_xmax(pg_current_snapshot())::text::bigint - 1)) xid
            WHERE xid % 4294967296 >= 3
            """
        );

    // The mark of an EmptyTransaction excludes its commit.
    private static string Commits(long first, long last) =>
        $"""
            SELECT xid::text FROM (
              SELECT xid, status, count(*) FILTER (WHERE status = 'aborted') OVER (ORDER BY xid ROWS BETWEEN 1 FOLLOWING AND 3 FOLLOWING) marks
              FROM ({Statuses(first, last)}) s) marked
            WHERE status = 'committed' AND marks < 3
            """;
}
