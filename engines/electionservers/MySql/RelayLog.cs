using System.Globalization;
using Ham4Db.Core.Gtid;
using MySqlConnector;

namespace Ham4Db.ElectionServers.MySql;

/// <summary>
/// Keeps what a replica has acknowledged but not applied. A relay log survives the crash of a server that starts inert,
/// as long as its host does not reboot.
/// </summary>
internal sealed class RelayLog(KeptSession session, Vocabulary words, GtidPositions positions)
{
    private const int PageSize = 10_000;

    private GtidSet? _scanned;

    public void Forget() => _scanned = null;

    /// <summary>Returns the complete transactions that the channel has received, and starts an applier that is owed them.</summary>
    public async Task<GtidSet> KeepAsync(Row channel, bool isReceiving, GtidSet applied)
    {
        var mayStart =
            !isReceiving
            && channel[$"{words.Replica}_SQL_Running"] == "No"
            && (!channel.IsOn("Last_SQL_Errno") || PositionTable.HasStopped(channel));
        var received = positions.Parse(channel[words.IsMariaDb ? "Gtid_IO_Pos" : "Retrieved_Gtid_Set"]);
        if (!words.IsMariaDb)
        {
            if (mayStart && !applied.Contains(received))
            {
                await session.ExecuteAsync($"START {words.Replica} SQL_THREAD");
            }

            return received;
        }

        // After a restart MariaDB has forgotten what it received, and starting with GTIDs would delete the relay log.
        var isForgotten = received.IsEmpty && _scanned is null && !isReceiving;
        if (isForgotten || (mayStart && !applied.Contains(_scanned ?? received)))
        {
            (_scanned, var resumeAt) = await ScanAsync(channel, applied);
            if (mayStart && resumeAt is not null)
            {
                await session.ExecuteAsync(PositionTable.Create);
                await session.ExecuteAsync(
                    $"CHANGE MASTER TO MASTER_USE_GTID = no, {resumeAt}; START SLAVE SQL_THREAD"
                );
            }
        }

        return _scanned ?? received;
    }

    private static string NextFile(string file)
    {
        var dot = file.LastIndexOf('.');
        return $"{file[..dot]}.{long.Parse(file[(dot + 1)..], CultureInfo.InvariantCulture) + 1:D6}";
    }

    // A statement outside a transaction ends with its own query, and any other with its commit.
    private static bool EndsTransaction(Row entry, bool isStandalone) =>
        entry["Event_type"] is "Xid" or "XA_prepare"
        || (
            entry["Event_type"] is ("Query" or "Query_compressed")
            && (isStandalone || entry["Info"] is ("COMMIT" or "ROLLBACK"))
        );

    private async Task<(GtidSet Received, string? ResumeAt)> ScanAsync(Row channel, GtidSet applied)
    {
        var received = positions.Parse("");
        string? resumeAt = null;
        (GtidSet Gtid, bool IsStandalone)? open = null;
        await foreach (var entry in ReadAsync(channel["Relay_Log_File"]))
        {
            if (entry["Event_type"] == "Gtid")
            {
                // For example "BEGIN GTID 0-1-7 cid=5", or "GTID 0-1-8" for a statement outside a transaction.
                var info = entry["Info"];
                var gtid = positions.Parse(
                    info[(info.LastIndexOf("GTID ", StringComparison.Ordinal) + 5)..].Split(' ')[0]
                );
                open = (gtid, info.StartsWith("GTID", StringComparison.Ordinal));
                if (!applied.Contains(gtid))
                {
                    var file = MySqlHelper.EscapeString(entry["Log_name"]);
                    resumeAt ??= $"RELAY_LOG_FILE = '{file}', RELAY_LOG_POS = {entry["Pos"]}";
                }
            }
            else if (open is var (gtid, isStandalone) && EndsTransaction(entry, isStandalone))
            {
                received = received.Union(gtid);
                open = null;
            }
        }

        return (received, applied.Contains(received) ? null : resumeAt);
    }

    private async IAsyncEnumerable<Row> ReadAsync(string file)
    {
        // The stored position can be stale after a crash, so the file is read from its start.
        var position = 4L;
        while (file.Length > 0)
        {
            var page = await TryReadAsync(file, position, PageSize + 1);
            foreach (var entry in page?.Take(PageSize) ?? await ReadUndamagedAsync(file, position))
            {
                yield return entry;
            }

            (file, position) = page switch
            {
                null => ("", 0),
                { Count: > PageSize } => (file, page[^1].Number("Pos")!.Value),
                _ => (NextFile(file), 4),
            };
        }
    }

    // A power failure can tear an event, and the server then returns none of those before it.
    private async Task<List<Row>> ReadUndamagedAsync(string file, long position)
    {
        List<Row> readable = [];
        for (var tooMany = PageSize + 1; tooMany - readable.Count > 1; )
        {
            var count = (readable.Count + tooMany) / 2;
            if (await TryReadAsync(file, position, count) is { } page && page.Count == count)
            {
                readable = page;
            }
            else
            {
                tooMany = count;
            }
        }

        return readable;
    }

    /// <returns>Null if the file is missing or damaged.</returns>
    private async Task<List<Row>?> TryReadAsync(string file, long position, int count)
    {
        try
        {
            var name = MySqlHelper.EscapeString(file);
            return await session.QueryAsync($"SHOW RELAYLOG EVENTS IN '{name}' FROM {position} LIMIT {count}");
        }
        catch (MySqlException e) when (e.ErrorCode == MySqlErrorCode.ErrorWhenExecutingCommand)
        {
            return null;
        }
    }
}
