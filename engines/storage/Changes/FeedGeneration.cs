namespace Ham4Db.Storage;

/// <summary>
/// Lets a store switch between change feeds. Positions keep rising, and a reader of an earlier feed is told to read
/// everything again. Generation 0 leaves the positions as they are, so that they are the same for all managers.
/// </summary>
internal readonly record struct FeedGeneration(long Number)
{
    private const int PositionBits = 44;

    private long Offset => Number << PositionBits;

    public async ValueTask<long> GetPositionAsync(IChangeFeed feed, CancellationToken ct) =>
        Offset + await feed.GetPositionAsync(ct);

    public async ValueTask<IReadOnlyList<RowChange>?> ReadAsync(
        IChangeFeed feed,
        long after,
        int limit,
        CancellationToken ct
    )
    {
        if (after >> PositionBits != Number)
        {
            return null;
        }
        var offset = Offset;
        var changes = await feed.ReadAsync(after - offset, limit, ct);
        return offset == 0
            ? changes
            : changes?.Select(change => change with { Position = offset + change.Position }).ToList();
    }
}
