using System.Globalization;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Core.PseudoGtid;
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
        var reader = new LogReader(new SessionLog(session, LogKind.Relay), PageSize);
        var tail = new RelayTail();
        var from = start;
        try
        {
            while (true)
            {
                await foreach (var next in reader.InFileAsync(from, cancellationToken))
                {
                    tail.Add(next);
                    furtherEvents -= tail.HasWhole ? 1 : 0;
                    if (furtherEvents < 0)
                    {
                        return tail;
                    }
                }

                from = NextFile(from);
            }
        }
        catch (InstanceOperationException exception)
        {
            tail.IsComplete = from != start && IsMissingFile(exception);
            return tail;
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
