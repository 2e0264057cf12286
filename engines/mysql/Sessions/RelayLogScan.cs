using System.Globalization;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Core.PseudoGtid;
using Ham4Db.Engines.MySql.Probing;
using MySqlConnector;

namespace Ham4Db.Engines.MySql.Sessions;

/// <summary>Reads a relay log from the applier's position onward.</summary>
internal static class RelayLogScan
{
    private const int PageSize = 10_000;
    private const int CommandFailed = 1220;

    /// <summary>
    /// Reads to the end of the log, unless a complete transaction is found first: then it stops after at most
    /// <paramref name="furtherEvents"/> more events. A log that cannot be read yields an incomplete result.
    /// </summary>
    public static async Task<RelayTail> ReadAsync(
        IInstanceSession session,
        BinlogCoordinates start,
        int furtherEvents,
        CancellationToken cancellationToken
    )
    {
        var tail = new RelayTail();
        tail.IsComplete = await VisitAsync(session, start, Take, cancellationToken);
        return tail;

        bool Take(LogEvent next)
        {
            tail.Add(next);
            furtherEvents -= tail.HasWhole ? 1 : 0;
            return furtherEvents >= 0;
        }
    }

    /// <summary>
    /// The MariaDB GTID position of the complete transactions in the log; null if none of the log can be read. The
    /// scan ends at an event that a crash left incomplete, because no applier could get past that either.
    /// </summary>
    public static async Task<string?> ReadReceivedAsync(
        IInstanceSession session,
        BinlogCoordinates start,
        CancellationToken cancellationToken
    )
    {
        string? received = null;
        var gtid = "";
        var transaction = new RelayTail();
        var isComplete = await VisitAsync(session, start, Take, cancellationToken);
        return isComplete ? received ?? "" : received;

        bool Take(LogEvent next)
        {
            received ??= "";
            if (next.Type == "Gtid")
            {
                // The server shows "BEGIN GTID 0-1-7 cid=5", or "GTID 0-1-7" for a single statement.
                gtid = next.Info.Split(' ').SkipWhile(word => word != "GTID").ElementAtOrDefault(1) ?? "";
                transaction = new RelayTail();
            }

            transaction.Add(next);
            if (transaction.HasWhole && gtid.Length > 0)
            {
                received = MariaDbGtid.Union(received, gtid);
                gtid = "";
            }

            return true;
        }
    }

    /// <returns>Whether the end of the log was reached before <paramref name="take"/> returned false.</returns>
    private static async Task<bool> VisitAsync(
        IInstanceSession session,
        BinlogCoordinates start,
        Func<LogEvent, bool> take,
        CancellationToken cancellationToken
    )
    {
        var reader = new LogReader(new SessionLog(session, LogKind.Relay), PageSize);
        var from = start;
        try
        {
            while (true)
            {
                await foreach (var next in reader.InFileAsync(from, cancellationToken))
                {
                    var wantsMore = take(next);
                    if (!wantsMore)
                    {
                        return false;
                    }
                }

                from = NextFile(from);
            }
        }
        catch (InstanceOperationException exception)
        {
            return from != start && IsMissingFile(exception);
        }
    }

    // Files are numbered without gaps, and one that a crash ended does not name the next.
    private static BinlogCoordinates NextFile(BinlogCoordinates at)
    {
        var stem = at.File[..(at.File.LastIndexOf('.') + 1)];
        return new(string.Create(CultureInfo.InvariantCulture, $"{stem}{at.FileNumber + 1:D6}"), 0);
    }

    // A damaged file has the same error number. The reason is not translated.
    private static bool IsMissingFile(InstanceOperationException exception) =>
        exception.InnerException is MySqlException { Number: CommandFailed } error
        && error.Message.Contains("Could not find target log", StringComparison.Ordinal);
}
