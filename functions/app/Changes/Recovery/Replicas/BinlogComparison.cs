using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// Compares a primary's binary logs with how far its replicas have read them. A restart closes the current file, so a
/// file that is too short proves a loss without GTIDs, and also after the lost GTIDs were used again.
/// </summary>
public static class BinlogComparison
{
    /// <summary>Finds the positions that lie beyond the primary's binary logs.</summary>
    /// <param name="engine">The primary's engine.</param>
    /// <param name="primary">The primary.</param>
    /// <param name="positions">Positions that were observed before this call.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The positions; null if the primary does not list its logs.</returns>
    public static async Task<IReadOnlyList<BinlogCoordinates>?> FindMissingAsync(
        IDatabaseEngine engine,
        InstanceKey primary,
        IEnumerable<BinlogCoordinates> positions,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await using var session = await engine.OpenUncheckedAsync(
                primary,
                FailoverTimeouts.Probe,
                cancellationToken
            );
            var logs = await session.Binlog.ReadBinaryLogsAsync(cancellationToken);
            return logs.Count == 0 ? null : [.. positions.Where(position => IsBeyond(logs, position))];
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            return null;
        }
    }

    // A file that was deleted by hand is listed with size 0. Under a new base name the numbers start again.
    private static bool IsBeyond(IReadOnlyList<BinaryLog> logs, BinlogCoordinates position)
    {
        if (logs.FirstOrDefault(log => log.File == position.File) is { } same)
        {
            return same.SizeBytes > 0 && position.Position > same.SizeBytes;
        }

        var newest = new BinlogCoordinates(logs[^1].File, 0);
        return position.FileNumber > newest.FileNumber
            && Path.GetFileNameWithoutExtension(position.File) == Path.GetFileNameWithoutExtension(newest.File);
    }
}
