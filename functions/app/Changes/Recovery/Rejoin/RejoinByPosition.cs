using Ham4Db.Core.Ports;
using Ham4Db.Core.PseudoGtid;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// Where a demoted primary goes on in the log of its successor when there are no GTIDs. Its own log says whether it has anything that the successor
/// never got: what follows in it the place up to which the successor has executed it.
/// </summary>
public sealed class RejoinByPosition(BinlogPositionMap place, PseudoGtidMatching matching)
{
    /// <summary>Finds the position.</summary>
    /// <param name="uid">The recovery that demoted it.</param>
    /// <param name="old">The demoted primary, which is read-only.</param>
    /// <param name="primary">The cluster's primary.</param>
    /// <param name="hasRestarted">Whether it has started since it was the primary.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <returns>The position, and whether what it wrote itself and has lost may follow there; or what it has alone, in words and, if that is proven, as an amount of transactions.</returns>
    public async Task<(BinlogCoordinates? Position, bool MayLackOwn, string OwnLog, string Lost)> FindAsync(
        string uid,
        IUncheckedSession old,
        InstanceKey primary,
        bool hasRestarted,
        CancellationToken cancellationToken
    )
    {
        var known = await place.FindAsync(uid, old.Key, cancellationToken);
        var snapshot = await old.ProbeAsync(cancellationToken);

        // If it has followed an earlier successor, the changes after the known position are not its own.
        if (
            known is not null
            && (known.Second == primary || !snapshot.IsReplica)
            && (!hasRestarted || await BeganAnotherLogAsync(old, known.FirstPosition, cancellationToken))
            && await CountOwnAsync(old, known.FirstPosition, int.MaxValue, cancellationToken) is { } own
        )
        {
            if (own > 0)
            {
                var range = $"from {known.FirstPosition} to {snapshot.BinlogPosition}";
                return (null, false, $"{own} changes in its binary log {range}", Amount(own));
            }

            if (known.Second == primary)
            {
                return (known.SecondPosition, false, "", "");
            }
        }

        // Matching cannot see the rows in an event, so it would take this server's own writes for the successor's.
        var written = hasRestarted ? await CountSinceStartAsync(old, int.MaxValue, cancellationToken) : null;
        if (written is > 0)
        {
            var lost = $"At least {Amount(written.Value)}";
            return (null, false, $"{written} changes that it logged after its restart", lost);
        }

        // The role has moved again since, or its log is shorter than what the successor received of it.
        try
        {
            if (!snapshot.IsReplica && await FindChangeAfterRestartAsync(old, cancellationToken) is { } first)
            {
                // An earlier file could also stem from a restart before the failover, which proves no loss.
                var lost = first.FileNumber > known?.FirstPosition.FileNumber ? $"At least {Amount(1)}" : "";
                return (null, false, $"changes that it logged after a restart, starting at {first}", lost);
            }

            return ((await matching.MatchAsync(old, primary, cancellationToken)).Position, true, "", "");
        }
        catch (InstanceOperationException exception)
        {
            return (
                null,
                false,
                $"the transactions are unknown, because neither GTID nor Pseudo-GTID identifies its position: {exception.Message.TrimEnd('.')}",
                ""
            );
        }
    }

    private static string Amount(int count) => count == 1 ? "1 transaction" : $"{count} transactions";

    /// <summary>
    /// Counts the transactions in the newest log of a restarted server, up to a limit. That log began at the restart or
    /// later, when the successor no longer replicated from this server.
    /// </summary>
    public async Task<int?> CountSinceStartAsync(IUncheckedSession old, int limit, CancellationToken cancellationToken)
    {
        var snapshot = await old.ProbeAsync(cancellationToken);
        return snapshot is { IsReplica: false, BinlogPosition: { IsEmpty: false } end }
            ? await CountOwnAsync(old, new BinlogCoordinates(end.File, 0), limit, cancellationToken)
            : null;
    }

    /// <summary>
    /// Finds the first change that follows a restart in the part of the log that matching would compare. A file that does
    /// not end with a Rotate event was the last one of a server process.
    /// </summary>
    /// <exception cref="InstanceOperationException">The log cannot be read.</exception>
    private async Task<BinlogCoordinates?> FindChangeAfterRestartAsync(
        IUncheckedSession old,
        CancellationToken cancellationToken
    )
    {
        if (await matching.FindLastAsync(old.Key, cancellationToken) is not { Event: var previous })
        {
            return null;
        }

        var log = new LogReader(new SessionLog(old, LogKind.Binary), matching.ChunkSize);
        var hasRestarted = false;
        await foreach (var read in log.FromAsync(previous.At, cancellationToken))
        {
            hasRestarted |= read.At.File != previous.At.File && previous.Type != "Rotate";
            if (hasRestarted && EventComparison.IsShared(read))
            {
                return read.At;
            }

            previous = read;
        }

        return null;
    }

    // Every start begins a new log. Has this one the same number, then the server came back from a copy older than the one that was known, and writes other things under the same names.
    private static async Task<bool> BeganAnotherLogAsync(
        IUncheckedSession old,
        BinlogCoordinates known,
        CancellationToken cancellationToken
    ) =>
        await old.Binlog.ListLogFilesAsync(LogKind.Binary, cancellationToken) is [.., var newest]
        && new BinlogCoordinates(newest, 0).FileNumber > known.FileNumber;

    /// <summary>How many changes follow a place in an instance's binary log; null when the log does not reach that far.</summary>
    private async Task<int?> CountOwnAsync(
        IUncheckedSession old,
        BinlogCoordinates from,
        int limit,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var count = 0;
            await foreach (
                var read in new LogReader(new SessionLog(old, LogKind.Binary), matching.ChunkSize).FromAsync(
                    from,
                    cancellationToken
                )
            )
            {
                if (
                    EventComparison.IsShared(read)
                    && EventComparison.MayEndTransaction(read)
                    && !matching.IsEntry(read)
                )
                {
                    count++;
                }

                if (count == limit)
                {
                    break;
                }
            }
            return count;
        }
        catch (InstanceOperationException)
        {
            return null;
        }
    }
}
